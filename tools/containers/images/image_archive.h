// What archives of images hold: those of `docker save` and `podman save`, and OCI layouts, as one file however it is
// compressed, as a folder, or as they come through a pipe. Any thread.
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
  std::vector<std::string> pins = {};    // digests by which registries call it: of its manifest, of indexes with that
  std::vector<std::string> layers = {};  // files of the archive, the lowest first
};

// Calls `use` for each layer in an archive, which may take its content. What describes images goes into `descriptions`.
// Errors are clauses without a subject, or name a file of this machine.
using UseLayer = absl::FunctionRef<absl::Status(const std::string& name, ByteStream& content)>;
absl::Status ReadArchive(ByteStream& archive, Descriptions* descriptions, UseLayer use);
// The same for an archive that lies in a folder.
absl::Status ReadFolder(const std::string& path, Descriptions* descriptions, UseLayer use);

// The images for this machine's processor. Errors are clauses without a subject.
absl::StatusOr<std::vector<ArchivedImage>> ImagesIn(const Descriptions& descriptions);

}  // namespace gyre
