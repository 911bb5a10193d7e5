// Unpacks packs into the image store, once for each pack. One thread.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "sim/base/owned_directory.h"

namespace gyre {

// Whether the path is a file that begins like a pack.
bool IsPack(const std::string& path);

// A directory next to the unpacked packs, on the same file system.
absl::StatusOr<OwnedDirectory> CreatePackDirectory();

// Unpacks into an empty directory, and writes nothing outside it. Moves the process into a user namespace, so that the
// files of images get their owners. Errors are one sentence.
absl::Status UnpackInto(const std::string& path, const std::string& directory);

// Returns the directory of the unpacked pack. Its run is at kRunOfPack.
absl::StatusOr<std::string> OpenPack(const std::string& path);

}  // namespace gyre
