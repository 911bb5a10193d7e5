// Unpacking: an image that is being unpacked into a store. Its layers arrive in any order in a private directory. That
// directory is removed with this object, even if the process is killed. One thread.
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

// The name prefix of directories that are being unpacked or removed.
inline constexpr char kPartialImage[] = ".partial-";

class Unpacking {
 public:
  // `store` is an existing directory.
  static absl::StatusOr<Unpacking> Begin(const std::string& store);

  // Unpacks a layer, the file `name` of the archive.
  absl::Status Take(const std::string& name, ByteStream& content);
  // Stacks the layers of `image` and moves the result to the directory `place`. If another process has stored the image
  // meanwhile, that copy stays, unless only the new copy has the right owners. `archive` is recorded as the source.
  // Errors are clauses without a subject, or name a file on this machine.
  absl::Status Finish(const ArchivedImage& image, const std::string& archive, const std::string& place);

 private:
  explicit Unpacking(OwnedDirectory directory) : directory_(std::move(directory)) {}
  absl::Status Stack(const ArchivedImage& image, ImageRecord* record);

  OwnedDirectory directory_;
  std::map<std::string, Layer> layers_;  // by their names in the archive
  uint32_t taken_ = 0;
};

}  // namespace gyre
