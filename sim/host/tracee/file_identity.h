// Identifies a version of a file, for caches that outlive a run. Any thread.
#pragma once

#include <sys/stat.h>

#include <array>
#include <cstdint>
#include <ctime>

#include "sim/host/clock/virtual_clock.h"

namespace gyre {

using FileIdentity = std::array<int64_t, 5>;

// Each run sees the user's files through a new overlay, which has a new device number. That number is ignored for a
// file that is older than the first call. The nodes' own file systems have only newer files, and reuse inode numbers.
inline FileIdentity IdentityOf(const struct stat& status) {
  static const int64_t first_call = [] {
    timespec now{};
    clock_gettime(CLOCK_REALTIME_COARSE, &now);
    return FromTimespec(now);
  }();
  const int64_t changed = FromTimespec(status.st_ctim);
  return {changed < first_call ? 0 : static_cast<int64_t>(status.st_dev), static_cast<int64_t>(status.st_ino),
          status.st_size, FromTimespec(status.st_mtim), changed};
}

inline bool IsFromBeforeRuns(const FileIdentity& identity) { return identity[0] == 0; }

}  // namespace gyre
