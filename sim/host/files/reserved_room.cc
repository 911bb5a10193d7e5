#include "sim/host/files/reserved_room.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gyre {
namespace {

constexpr uint64_t kFewestBytes = 1 << 20;  // of a range: smaller ones are soon allocated
constexpr size_t kMostRanges = 16;

ScopedFd OpenAgain(int file, int flags) {
  return ScopedFd(open(absl::StrCat("/proc/self/fd/", file).c_str(), flags | O_CLOEXEC));
}

// Whether a quarter of the file's volume stays free after all ranges and so many bytes more. What was written into a
// range counts twice, which errs on the safe side.
bool HasPlenty(const NodeState& node, int file, uint64_t coming) {
  struct statfs volume {};
  if (fstatfs(file, &volume) != 0 || volume.f_type != TMPFS_MAGIC) return false;
  const auto block = static_cast<uint64_t>(volume.f_bsize);
  const uint64_t free = volume.f_bavail * block;
  uint64_t needed = volume.f_blocks * block / 4;
  for (const ReservedRange& range : node.reserved) needed += range.to - range.from;
  return needed <= free && coming <= free - needed;
}

// As far as the file still reaches. Its times stay.
void Allocate(const ReservedRange& range) {
  const ScopedFd file = OpenAgain(range.file.get(), O_WRONLY);
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return;
  const auto from = static_cast<off_t>(range.from);
  const off_t to = std::min(static_cast<off_t>(range.to), status.st_size);
  if (to <= from) return;
  while (fallocate(file.get(), 0, from, to - from) != 0 && errno == EINTR) {
  }
  const timespec times[2] = {status.st_atim, status.st_mtim};
  futimens(file.get(), times);
}

}  // namespace

bool MayAllocateLater(NodeState& node, int file, uint64_t from, uint64_t to) {
  struct stat status {};
  const bool on_volume = fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_dev == node.volume_device;
  const bool is_large = to > from && to - from >= kFewestBytes;
  if (on_volume && is_large && node.reserved.size() < kMostRanges && HasPlenty(node, file, to - from)) return true;
  if (is_large) {
    AllocateReserved(node);
  } else {
    AllocateIfShort(node, kFewestBytes);
  }
  return false;
}

void AllocateLater(NodeState& node, int file, uint64_t from, uint64_t to) {
  node.reserved.push_back({OpenAgain(file, O_PATH), from, to});
}

void AllocateIfShort(NodeState& node, uint64_t coming) {
  if (!node.reserved.empty() && !HasPlenty(node, node.reserved.front().file.get(), coming)) AllocateReserved(node);
}

void AllocateReserved(NodeState& node) {
  for (const ReservedRange& range : std::exchange(node.reserved, {})) Allocate(range);
}

}  // namespace gyre
