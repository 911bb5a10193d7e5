// A view of this machine in which a copy takes the place of the user's checkout, and every other change is thrown away.
// One thread.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace gyre {

// The view has the unchanged machine below this directory, read-only.
inline constexpr char kMachineInView[] = "/dev/shm/gyre-machine";

// Moves this process into the view for the rest of its life. `scratch` gets the changes, and contains `copy`.
// `has_commands` says that nodes will want a private version of the home directory.
// REQUIRES: the process may create a mount namespace, and the paths are absolute and have no symbolic links.
absl::Status EnterMachineView(const std::string& scratch, const std::string& copy, const std::string& checkout,
                              bool has_commands);

}  // namespace gyre
