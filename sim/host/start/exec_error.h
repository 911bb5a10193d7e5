// Explains why a program cannot be executed.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace gyre {

// `error` is the errno of execve.
absl::Status CannotRun(const std::string& bin, int error);

}  // namespace gyre
