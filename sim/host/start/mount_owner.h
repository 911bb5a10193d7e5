// Gives the files of a bind mount to a user of the container. Only async-signal-safe calls.
#pragma once

#include "sim/host/tracee/file_state.h"

namespace gyre {

// Changes the owner of `directory`, the open root of an overlay, and of everything below it that the user could not use
// otherwise. A change of owner copies a file, so files that everyone can read wait for ApplyOwner (project_files.h).
void SetMountOwner(int directory, FileOwner owner, bool is_writable);

}  // namespace gyre
