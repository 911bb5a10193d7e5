// Locks of files, and FIFOs that wait for their other side: held until the kernel would not block. fcntl(2), fifo(7).
#include "sim/host/calls/lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/files/paths.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

// A lock belongs to the open file, which our borrowed descriptor shares.
class FlockWait : public Wait {
 public:
  bool Ready(Call& call) override {
    const ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
    const bool is_ready = !file.valid() || flock(file.get(), static_cast<int>(call.args[1]) | LOCK_NB) == 0;
    call.node.awaits_lock |= !is_ready;
    return is_ready;
  }
};

Outcome OnFlock(Call& call) {
  if ((call.args[1] & (LOCK_NB | LOCK_UN)) != 0) {
    call.node.probe_needed = true;
    return Pass();
  }
  const ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  if (!file.valid()) return Pass();
  if (flock(file.get(), static_cast<int>(call.args[1]) | LOCK_NB) == 0) return Return(0);
  if (errno != EWOULDBLOCK) return Pass();
  call.node.awaits_lock = true;
  return Hold(call, std::make_unique<FlockWait>());
}

constexpr int64_t kEndOfFile = INT64_MAX;

struct LockRange {
  bool writes = false;
  int64_t first = 0;
  int64_t last = kEndOfFile;
};

// The range as offsets from the start; false if the kernel would say EINVAL.
bool RangeOf(const struct flock& lock, int fd, LockRange* range) {
  int64_t from = 0;
  struct stat status;
  if (lock.l_whence == SEEK_CUR) from = lseek(fd, 0, SEEK_CUR);
  if (lock.l_whence == SEEK_END) from = fstat(fd, &status) == 0 ? status.st_size : -1;
  if (from < 0 || __builtin_add_overflow(from, lock.l_start, &range->first)) return false;
  range->writes = lock.l_type == F_WRLCK;
  range->last = kEndOfFile;
  if (lock.l_len > 0 && __builtin_add_overflow(range->first, lock.l_len - 1, &range->last)) return false;
  if (lock.l_len < 0) {
    range->last = range->first - 1;
    range->first += lock.l_len;
  }
  return range->first >= 0;
}

// Whether another process's lock is in the way. F_GETLK would not do: it answers for us, to whom the waiting process's
// own locks are in the way too. /proc/locks says whose each one is: proc(5).
bool IsLockedByOther(const Process& process, int fd, const LockRange& wanted) {
  struct stat status;
  if (fstat(fd, &status) != 0) return false;
  FILE* file = std::fopen("/proc/locks", "re");
  if (file == nullptr) return false;
  char line[256];
  bool found = false;
  while (!found && std::fgets(line, sizeof line, file) != nullptr) {
    char kind[16], access[16], end[32];
    int pid;
    unsigned int device_major, device_minor;
    unsigned long inode;
    long long first;
    // Those that wait have an arrow in the second column, which is no kind.
    if (std::sscanf(line, "%*d: %15s %*s %15s %d %x:%x:%lu %lld %31s", kind, access, &pid, &device_major, &device_minor,
                    &inode, &first, end) != 8) {
      continue;
    }
    const bool records = std::strcmp(kind, "POSIX") == 0 || std::strcmp(kind, "OFDLCK") == 0;
    if (!records || inode != status.st_ino || makedev(device_major, device_minor) != status.st_dev) continue;
    if (pid == process.pid || (!wanted.writes && std::strcmp(access, "WRITE") != 0)) continue;
    const int64_t last = std::strcmp(end, "EOF") == 0 ? kEndOfFile : std::atoll(end);
    found = first <= wanted.last && last >= wanted.first;
  }
  std::fclose(file);
  return found;
}

// fcntl with F_SETLKW or F_OFD_SETLKW.
class RecordLockWait : public Wait {
 public:
  bool Ready(Call& call) override {
    const bool is_ready = IsFree(call);
    call.node.awaits_lock |= !is_ready;
    return is_ready;
  }

 private:
  static bool IsFree(Call& call) {
    const Process& process = *call.thread.process;
    struct flock lock;
    const ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
    if (!file.valid() || !ReadValue(process.pid, call.args[2], &lock) || lock.l_type == F_UNLCK) return true;
    if (static_cast<int>(call.args[1]) == F_OFD_SETLKW) {
      // Such a lock belongs to the open file, which our borrowed descriptor shares.
      return fcntl(file.get(), F_OFD_GETLK, &lock) != 0 || lock.l_type == F_UNLCK;
    }
    LockRange range;
    return !RangeOf(lock, file.get(), &range) || !IsLockedByOther(process, file.get(), range);
  }
};

}  // namespace

Outcome WaitForRecordLock(Call& call) {
  call.node.probe_needed = true;  // an unlock, perhaps
  auto wait = std::make_unique<RecordLockWait>();
  return wait->Ready(call) ? Pass() : Hold(call, std::move(wait));
}

namespace {

std::string LinkTo(const ScopedFd& fd) { return absl::StrCat("/proc/self/fd/", fd.get()); }

// Whether the FIFO is open for reading (or for writing) in some process.
bool HasReader(const ScopedFd& fifo) {
  return ScopedFd(open(LinkTo(fifo).c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)).valid();
}
bool HasWriter(const ScopedFd& fifo) {
  const ScopedFd reader(open(LinkTo(fifo).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  int waiting = 0;
  if (ioctl(reader.get(), FIONREAD, &waiting) == 0 && waiting > 0) return true;
  // An empty one shows it by its read: the end of the file when there is no writer.
  char byte;
  return read(reader.get(), &byte, 1) < 0 && errno == EAGAIN;
}

bool IsSameFile(const ScopedFd& a, const ScopedFd& b) {
  struct stat first, second;
  return fstat(a.get(), &first) == 0 && fstat(b.get(), &second) == 0 && first.st_dev == second.st_dev &&
         first.st_ino == second.st_ino;
}

// An open of a FIFO whose other side nobody has opened.
class FifoWait : public Wait {
 public:
  FifoWait(ScopedFd fifo, bool writes)
      : fifo_(std::move(fifo)), writes_(writes), name_(PathOfDescriptor(fifo_.get())) {}

  bool Ready(Call&) override { return writes_ ? HasReader(fifo_) : HasWriter(fifo_); }
  bool Awaits(const ScopedFd& fifo, uint64_t access) const {
    return (access == O_RDWR || (access == O_WRONLY) != writes_) && IsSameFile(fifo_, fifo);
  }
  // Whether the open would find this FIFO again, and so not block in another one.
  bool HasItsName() const { return PathOfDescriptor(fifo_.get()) == name_; }
  void AddHeldFiles(std::vector<ScopedFd*>* held) override { held->push_back(&fifo_); }

 private:
  ScopedFd fifo_;  // O_PATH
  const bool writes_;
  const std::string name_;
};

}  // namespace

// Of two that open the two sides both wait, so neither can be let into the kernel first. Who comes second finds the
// first one held. We then keep both sides open, and both opens are made before either thread goes on: each may remove
// the FIFO's name next.
Outcome OpenFifo(Call& call, ScopedFd fifo, uint64_t flags) {
  const uint64_t access = flags & O_ACCMODE;
  ScopedFd both_sides;
  for (const auto& other : call.node.threads) {
    auto* waiting = other->state == ThreadState::kHeld ? dynamic_cast<FifoWait*>(other->wait.get()) : nullptr;
    if (waiting == nullptr || !waiting->Awaits(fifo, access)) continue;
    if (!both_sides.valid()) both_sides = ScopedFd(open(LinkTo(fifo).c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
    call.node.probe_needed = true;
    if (!both_sides.valid() || !waiting->HasItsName()) continue;
    const Call held = CallOf(call.node, *other);
    WakeWith(call.node, *other, InjectCall(*other, held.nr, {held.args[0], held.args[1], held.args[2], held.args[3]}));
  }
  if (both_sides.valid()) return PassThen(call, [kept = std::move(both_sides)](Call&) {});
  if (access == O_RDWR || (flags & O_NONBLOCK) != 0) return Pass();
  if (access == O_WRONLY ? HasReader(fifo) : HasWriter(fifo)) return Pass();
  return Hold(call, std::make_unique<FifoWait>(std::move(fifo), access == O_WRONLY));
}

absl::Span<const CallRow> LockCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(flock, OnFlock, kMayBlock),
  };
  return kRows;
}

}  // namespace gyre
