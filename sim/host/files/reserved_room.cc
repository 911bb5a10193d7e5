#include "sim/host/files/reserved_room.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr uint64_t kMinDeferredBytes = 1 << 20;  // smaller ranges are cheap to allocate immediately
constexpr size_t kMaxRanges = 16;

ScopedFd OpenAgain(int file, int flags) {
  return ScopedFd(open(absl::StrCat("/proc/self/fd/", file).c_str(), flags | O_CLOEXEC));
}

bool IsSameFile(const struct stat& file, const ReservedRange& range) {
  struct stat other{};
  return fstat(range.file.get(), &other) == 0 && other.st_ino == file.st_ino;
}

// Bytes of the range that are not yet reserved. REQUIRES: the file is on the volume.
uint64_t NewBytes(const NodeState& node, const struct stat& file, uint64_t from, uint64_t to) {
  uint64_t bytes = to - from;
  for (const ReservedRange& range : node.reserved) {
    if (range.from >= to || from >= range.to || !IsSameFile(file, range)) continue;
    bytes -= std::min(to, range.to) - std::max(from, range.from);
  }
  return bytes;
}

bool IsInUse(const NodeState& node, const struct stat& file) {
  for (const auto& process : node.processes) {
    if (!process->alive) continue;
    for (const int fd : OpenDescriptors(process->pid)) {
      struct stat status{};
      const std::string link = absl::StrCat("/proc/", process->pid, "/fd/", fd);
      if (stat(link.c_str(), &status) == 0 && status.st_ino == file.st_ino && status.st_dev == file.st_dev) return true;
    }
    for (const Mapping& mapping : ReadMappings(process->pid)) {
      if (mapping.inode == file.st_ino && mapping.device == file.st_dev) return true;
    }
  }
  return false;
}

// Forgets the ranges of files that were deleted, or truncated to before the range.
void DropStaleRanges(NodeState& node) {
  std::erase_if(node.reserved, [&](const ReservedRange& range) {
    struct stat status{};
    if (fstat(range.file.get(), &status) != 0 || static_cast<uint64_t>(status.st_size) <= range.from) return true;
    return status.st_nlink == 0 && !IsInUse(node, status);
  });
}

// Whether a quarter of the file's volume stays free after all ranges and `coming` more bytes. Data that was written
// into a range counts twice, which errs on the safe side.
bool HasSpareSpace(const NodeState& node, int file, uint64_t coming) {
  struct statfs volume{};
  if (fstatfs(file, &volume) != 0 || volume.f_type != TMPFS_MAGIC) return false;
  const auto block = static_cast<uint64_t>(volume.f_bsize);
  const uint64_t free = volume.f_bavail * block;
  uint64_t needed = volume.f_blocks * block / 4;
  for (const ReservedRange& range : node.reserved) needed += range.to - range.from;
  return needed <= free && coming <= free - needed;
}

// Allocates the part of the range that is still inside the file. Preserves the file's times.
void Allocate(const ReservedRange& range) {
  const ScopedFd file = OpenAgain(range.file.get(), O_WRONLY);
  struct stat status{};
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
  struct stat status{};
  const bool on_volume = fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_dev == node.volume_device;
  const bool is_large = to > from && to - from >= kMinDeferredBytes;
  if (is_large) DropStaleRanges(node);
  const bool may_wait = on_volume && is_large && node.reserved.size() < kMaxRanges;
  if (may_wait && HasSpareSpace(node, file, NewBytes(node, status, from, to))) return true;
  if (is_large) {
    AllocateReserved(node);
  } else {
    AllocateIfShort(node, kMinDeferredBytes);
  }
  return false;
}

void AllocateLater(NodeState& node, int file, uint64_t from, uint64_t to) {
  // A database reserves its log again at each start. The ranges of one file never overlap, so nothing counts twice.
  struct stat status{};
  fstat(file, &status);
  std::erase_if(node.reserved, [&](const ReservedRange& range) {
    if (range.from > to || from > range.to || !IsSameFile(status, range)) return false;
    from = std::min(from, range.from);
    to = std::max(to, range.to);
    return true;
  });
  node.reserved.push_back({OpenAgain(file, O_PATH), from, to});
}

void AllocateIfShort(NodeState& node, uint64_t coming) {
  if (!node.reserved.empty() && !HasSpareSpace(node, node.reserved.front().file.get(), coming)) AllocateReserved(node);
}

void AllocateReserved(NodeState& node) {
  DropStaleRanges(node);
  for (const ReservedRange& range : std::exchange(node.reserved, {})) Allocate(range);
}

}  // namespace gyre
