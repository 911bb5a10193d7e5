// Unpacks several images in one pass over their archive, because a compressed archive can only be read from its start.
// One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "tools/containers/images/image_archive.h"

namespace gyre {

struct WantedImage {
  const ArchivedImage* image = nullptr;  // borrowed
  std::string place = {};                // its directory in the store
};

// `read` reads the archive and passes each layer to its argument. `archive` is recorded as the source of the images.
// Keeps one file descriptor open per image. Errors are as for Unpacking::Finish.
absl::Status UnpackTogether(const std::string& store, const std::string& archive,
                            const std::vector<WantedImage>& images, absl::FunctionRef<absl::Status(UseLayer)> read);

}  // namespace gyre
