// Pseudoterminals: pty(7). The kernel implements them, and gyre decides when data moves. One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include <optional>

#include "sim/host/tracee/call.h"

namespace gyre {

// Call it before the open of any character device.
void PrepareTerminalOpen(Call& call, const struct stat& device);

// These two return nullopt if `fd` is not a terminal, or if the read needs no special handling.
std::optional<Outcome> ReadTerminal(Call& call, int fd);
std::optional<Outcome> WriteTerminal(Call& call, int fd);
// Call it before any ioctl that the kernel is to make.
void PrepareTerminalControl(Call& call, int fd);
bool IsTerminal(Call& call, int fd);

}  // namespace gyre
