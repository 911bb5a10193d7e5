// Unpacking: an image on its way into a store. Its layers come in any order into a folder that nobody else looks at and
// that goes if this does, also when the process is killed. One thread.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "sim/base/owned_directory.h"
#include "tools/containers/images/byte_stream.h"
#include "tools/containers/images/image_archive.h"
#include "tools/containers/images/image_folder.h"
#include "tools/containers/images/layer.h"

namespace gyre {

// How the names of folders begin that are not images yet, or no longer.
inline constexpr char kPartialImage[] = ".partial-";

class Unpacking {
 public:
  // `store` is an existing directory.
  static absl::StatusOr<Unpacking> Begin(const std::string& store);

  // Unpacks a layer, the file `name` of the archive.
  absl::Status Take(const std::string& name, ByteStream& content);
  // Puts the layers of `image` together, and makes it the folder `place`. One that another process has put there since
  // stays, unless it lacks owners and this one has them.
  // `archive` is noted as the file that it came from. Errors are clauses without a subject, or name a file of this
  // machine.
  absl::Status Finish(const ArchivedImage& image, const std::string& archive, const std::string& place);

 private:
  explicit Unpacking(OwnedDirectory directory) : directory_(std::move(directory)) {}
  absl::Status Stack(const ArchivedImage& image, ImageRecord* record);

  OwnedDirectory directory_;
  std::map<std::string, Layer> layers_;  // by their names in the archive
  uint32_t taken_ = 0;
};

}  // namespace gyre
