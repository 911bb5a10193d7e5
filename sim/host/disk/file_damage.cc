#include "sim/host/disk/file_damage.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

#include "sim/host/tracee/remote.h"

namespace gyre {

std::optional<Json> DamageFileBelow(int root, const std::string& path, const FileDamage& damage) {
  // The node controls these links, so they must not lead to a file of this machine.
  open_how how = {.flags = O_RDWR | O_CLOEXEC | O_NONBLOCK, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  const ScopedFd file(static_cast<int>(syscall(SYS_openat2, root, path.c_str(), &how, sizeof how)));
  struct stat status = {};
  if (!file.valid() || fstat(file.get(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_size == 0) {
    return std::nullopt;
  }
  const auto size = static_cast<uint64_t>(status.st_size);
  if (damage.truncated > 0) {
    const uint64_t left = size - std::min(size, damage.truncated);
    if (ftruncate(file.get(), static_cast<off_t>(left)) != 0) return std::nullopt;
    return Json::ObjectOf({{"what", "truncated"}, {"file", damage.path}, {"size", size}, {"left", left}});
  }
  const uint64_t bit = damage.bit % (size * 8);
  const auto offset = static_cast<off_t>(bit / 8);
  uint8_t byte = 0;
  if (pread(file.get(), &byte, 1, offset) != 1) return std::nullopt;
  byte ^= static_cast<uint8_t>(1U << (bit % 8));
  if (pwrite(file.get(), &byte, 1, offset) != 1) return std::nullopt;
  return Json::ObjectOf({{"what", "flipped-bit"}, {"bit", bit % 8}, {"byte", bit / 8}, {"file", damage.path}});
}

}  // namespace gyre
