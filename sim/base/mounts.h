// The mount points of this machine. Any thread.
#pragma once

#include <string>

namespace gyre {

// An overlay would hide such a mount, and a user namespace may not make one there.
bool HasMountBelow(const std::string& directory);

}  // namespace gyre
