// Layer: what one layer of an image adds to those below it and what it takes away, unpacked into a directory of its
// own. So layers can be read in any order, as they lie in an archive, and be put one over the other when all are there
// (layer_stack.h). Plain values; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/images/byte_stream.h"
#include "tools/containers/images/file_facts.h"

namespace gyre {

// Paths are relative to the image's root: "usr/bin", and "" for the root itself.
struct Layer {
  std::string digest = {};  // of the uncompressed archive
  std::string root = {};    // absolute path of the directory with its files
  // All directories. They get their facts at the end, since what happens in them changes their times, and who is not
  // root must be able to write to them until then. Without facts: the layer has something in it and does not say what
  // it is.
  std::map<std::string, std::optional<FileFacts>> directories = {};
  std::vector<std::string> removed = {};                        // files and directories of lower layers
  std::vector<std::string> emptied = {};                        // directories that show nothing of lower layers
  std::vector<std::pair<std::string, std::string>> links = {};  // hard links: name, and a file of a lower layer
  uint64_t bytes = 0;                                           // of its files
  bool owners_kept = true;
};

// Takes a directory and all below it from `directories`.
template <typename Directories>
void ForgetDirectory(const std::string& path, Directories* directories) {
  directories->erase(path);
  directories->erase(directories->lower_bound(path + "/"),
                     directories->lower_bound(path + "0"));  // '0' comes after '/'
}

// Unpacks a layer, compressed or not, into the empty directory `root`. Device nodes are left out. Errors are clauses
// without a subject, or name a file of this machine.
absl::StatusOr<Layer> UnpackLayer(ByteStream& archive, const std::string& root);

}  // namespace gyre
