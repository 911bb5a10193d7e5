// Layer: the files that one image layer adds and removes, unpacked into its own directory. Layers can therefore be read
// in archive order, and stacked once all have been read (layer_stack.h). Plain values; one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/images/archive_reader.h"
#include "tools/containers/images/byte_stream.h"
#include "tools/containers/images/file_facts.h"

namespace gyre {

// Paths are relative to the image's root: "usr/bin", and "" for the root itself.
struct Layer {
  std::string digest = {};  // of the uncompressed archive
  std::string root = {};    // absolute path of the directory with its files
  // All directories. Their metadata is applied last, because changes inside a directory update its times, and a
  // non-root user needs write access until then. nullopt: the layer has files in the directory, but no entry for it.
  std::map<std::string, std::optional<FileFacts>> directories = {};
  std::vector<std::string> removed = {};                        // files and directories of lower layers
  std::vector<std::string> emptied = {};                        // opaque directories, which hide lower layers
  std::vector<std::pair<std::string, std::string>> links = {};  // hard links: name, and a file of a lower layer
  uint64_t bytes = 0;                                           // of its files
  bool owners_kept = true;
};

// Removes a directory and its descendants from `directories`.
template <typename Directories>
void ForgetDirectory(const std::string& path, Directories* directories) {
  directories->erase(path);
  directories->erase(directories->lower_bound(path + "/"),
                     directories->lower_bound(path + "0"));  // '0' comes after '/'
}

// Unpacks a layer, compressed or not, into the empty directory `root`. Device nodes are left out. Errors are clauses
// without a subject, or name a file of this machine. `check` may reject each entry before it is written.
absl::StatusOr<Layer> UnpackLayer(ByteStream& archive, const std::string& root,
                                  const std::function<absl::Status(const ArchiveEntry&)>& check = {});

}  // namespace gyre
