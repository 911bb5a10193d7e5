// Opens a path as if a directory were the root. Allocates nothing, so a forked child may call it. Any thread.
#pragma once

#include <linux/openat2.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>

#include "sim/base/check.h"

namespace gyre {

// Returns a file descriptor, or -1 and errno. `resolve` has additional RESOLVE_ flags of openat2(2).
// REQUIRES: no O_NONBLOCK.
inline int OpenInRoot(int root, const char* path, uint64_t flags, uint64_t resolve = 0) {
  CHECK((flags & O_NONBLOCK) == 0);
  const open_how how{.flags = flags, .mode = 0, .resolve = RESOLVE_IN_ROOT | resolve};
  while (true) {
    const auto fd = static_cast<int>(syscall(SYS_openat2, root, path, &how, sizeof how));
    // Linux gives up at ".." if any process of the machine renames or mounts something meanwhile.
    if (fd >= 0 || errno != EAGAIN) return fd;
  }
}

}  // namespace gyre
