// Downloads an image from its registry, with a program of this machine. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/images/image_store.h"

namespace gyre {

// Tries skopeo, Docker and Podman, which print their own progress, and adds the image to the store.
absl::StatusOr<Image> PullImage(const std::string& name, ImageStore* store);

}  // namespace gyre
