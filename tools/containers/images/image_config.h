// Parses an image's configuration, in the format of Docker and the OCI specification. Pure function, any thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/images/image.h"

namespace gyre {

// `text` is JSON. Errors are clauses without a subject.
absl::StatusOr<ImageConfig> ReadImageConfig(const std::string& text);

// Image::description. ReadImageConfig accepts it too.
std::string ImageDescription(const std::string& text);

// The digests of its layers, uncompressed, the lowest first.
absl::StatusOr<std::vector<std::string>> LayerDigests(const std::string& text);
// When the image was built, in seconds since 1970. 0 if the configuration does not say.
int64_t CreationTime(const std::string& text);

}  // namespace gyre
