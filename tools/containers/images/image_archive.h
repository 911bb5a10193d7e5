// Reads image archives: the output of `docker save` and `podman save`, and OCI layouts. An archive can be a file
// (compressed or not), a directory or a pipe. Any thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/containers/images/byte_stream.h"

namespace gyre {

// The small files that describe images, by their names in the archive, and the links between its files: `docker save`
// writes equal layers once.
struct Descriptions {
  std::map<std::string, std::string> texts = {};
  std::map<std::string, std::string> links = {};
  std::set<std::string> too_large = {};  // JSON files that were skipped, such as a bill of materials
};

struct ArchivedImage {
  std::string digest = {};               // of the configuration
  std::string config = {};               // its text, which is JSON
  std::vector<std::string> names = {};   // as the archive has them: "postgres:17"; a tag alone begins with ":"
  std::vector<std::string> pins = {};    // registry digests: of its manifest, and of the indexes that list it
  std::vector<std::string> layers = {};  // files of the archive, the lowest first
};

// Calls `use` for each layer in an archive. `use` may consume the content. Metadata files go into `descriptions`.
// Errors are clauses without a subject, or name a file on this machine.
using UseLayer = absl::FunctionRef<absl::Status(const std::string& name, ByteStream& content)>;
absl::Status ReadArchive(ByteStream& archive, Descriptions* descriptions, UseLayer use);
// The same for an archive that is unpacked in a directory.
absl::Status ReadFolder(const std::string& path, Descriptions* descriptions, UseLayer use);

// The images for this machine's CPU architecture. Errors are clauses without a subject.
absl::StatusOr<std::vector<ArchivedImage>> ImagesIn(const Descriptions& descriptions);

}  // namespace gyre
