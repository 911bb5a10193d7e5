// The names of the images in a store, names.json: {"version": 1, "names": {"docker.io/library/postgres:17":
// "sha256:4c1a..."}}. An image's registry digests also count as names. Any thread.
#pragma once

#include <map>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace gyre {

using ImageNames = std::map<std::string, std::string>;  // full name or pin -> digest of the configuration
// Whether a name is a registry's digest.
inline bool IsPin(const std::string& name) { return name.starts_with("sha256:"); }

absl::StatusOr<ImageNames> ReadImageNames(const std::string& store);
// Calls `change` to modify the names, under a lock that excludes other processes.
absl::Status ChangeImageNames(const std::string& store, absl::FunctionRef<void(ImageNames*)> change);

}  // namespace gyre
