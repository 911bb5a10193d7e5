// What becomes of descriptors 0, 1 and 2. A read of 0 is taken for one of stdin, and writes to 1 and 2 do not stop,
// since they go to pipes that we drain. When such a number may come to be another file, a read of 0 asks what it is
// (DescriptorTable), and writes to that number stop from then on, by one more seccomp program (call_filter.h).
//
// A number that is taken only changes hands by dup2, dup3, or when it is closed, after which any call that makes a
// descriptor may take it. Closing comes by close, close_range and an exec. Tables of descriptors are shared by a
// clone with CLONE_FILES; but a seccomp program holds for the threads of one process, and so it is there before the
// clone.
#include "sim/host/calls/streams.h"

#include <linux/close_range.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_filter.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

constexpr int kLastStream = 2;
constexpr uint32_t kOutputs = 1 << 1 | 1 << 2;

// Has all threads of the process stop at writes to these descriptors: bit n for n.
void StopAtWrites(Call& call, uint32_t descriptors) {
  Process& process = *call.thread.process;
  const uint32_t added = descriptors & ~process.stopping_writes;
  if (added == 0) return;
  process.stopping_writes |= added;
  const std::vector<sock_filter> filter = MakeFilter({.watched_writes = added});
  const size_t size = filter.size() * sizeof(sock_filter);
  const BorrowedMemory memory(call.thread, sizeof(sock_fprog) + size);
  const uint64_t statements = memory.address() + sizeof(sock_fprog);
  const sock_fprog program{static_cast<unsigned short>(filter.size()), reinterpret_cast<sock_filter*>(statements)};
  const auto install = [&] {
    return InjectCall(call.thread, SYS_seccomp,
                      {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, memory.address()});
  };
  if (memory.address() != 0 && WriteValue(call.pid(), memory.address(), program) &&
      WriteMemory(call.pid(), statements, filter.data(), size)) {
    int64_t result = install();
    // Ordinary users of a container may add a filter only when they have given up setuid programs.
    if (result == -EACCES && InjectCall(call.thread, SYS_prctl, {PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0}) == 0) {
      result = install();
    }
    if (result == 0) return;
  }
  call.node.FindLeak("stdout", "moved-streams");
}

void WatchWrites(Call& call, uint32_t descriptors) {
  call.thread.process->watched_writes |= descriptors;
  StopAtWrites(call, descriptors);
}

// The descriptor, 0 to 2, may be another file after this call.
void Move(Call& call, int fd) {
  if (fd == 0) {
    call.thread.process->descriptors->stdin_moved = true;
  } else {
    WatchWrites(call, uint32_t{1} << fd);
  }
}

// Whether a write to the file needs no look at it: it is the node's output, or /dev/null.
bool TakesAllWrites(const Call& call, int fd) {
  constexpr unsigned kMemoryDevices = 1;
  const ScopedFd file = SeeDescriptor(*call.thread.process, fd);
  struct stat status;
  if (fstat(file.get(), &status) != 0) return false;
  if (S_ISFIFO(status.st_mode)) return IsOutput(call.node, status.st_ino);
  return S_ISCHR(status.st_mode) && major(status.st_rdev) == kMemoryDevices;
}

// We look at the descriptors of a process, not at those of one of its threads.
void NoteOwnTable(Call& call) {
  call.node.FindLeak("descriptors", "own-descriptors", {}, &call.thread);
}

Outcome OnClose(Call& call) {
  Move(call, static_cast<int>(call.args[0]));
  call.node.probe_needed = true;
  return Pass();
}

Outcome OnCloseRange(Call& call) {
  Process& process = *call.thread.process;
  if ((call.args[2] & CLOSE_RANGE_UNSHARE) != 0) {
    const auto& threads = call.node.threads;
    const bool alone = std::none_of(threads.begin(), threads.end(), [&](const auto& other) {
      return other.get() != &call.thread && other->process == &process && other->state != ThreadState::kDead;
    });
    if (!alone) NoteOwnTable(call);
    process.descriptors = std::make_shared<DescriptorTable>(*process.descriptors);
  }
  call.node.probe_needed = true;
  if ((call.args[2] & CLOSE_RANGE_CLOEXEC) != 0) return Pass();  // closed by the exec
  const auto first = static_cast<uint32_t>(call.args[0]), last = static_cast<uint32_t>(call.args[1]);
  for (uint32_t fd = first; fd <= std::min<uint32_t>(last, kLastStream); ++fd) Move(call, static_cast<int>(fd));
  return Pass();
}

Outcome OnDup(Call& call) {
  const int from = static_cast<int>(call.args[0]), to = static_cast<int>(call.args[1]);
  if (from != to && (to == 0 || !TakesAllWrites(call, from))) Move(call, to);
  return Pass();
}

}  // namespace

void StopAtOutput(Call& call) { StopAtWrites(call, kOutputs); }

bool IsUnwatchedOutput(const Call& call) {
  const auto fd = static_cast<uint32_t>(call.args[0]);
  if ((call.nr != SYS_write && call.nr != SYS_writev) || fd > kLastStream) return false;
  return ((kOutputs & ~call.thread.process->watched_writes) >> fd & 1) != 0;
}

void PrepareStreamsForExec(Call& call) {
  constexpr unsigned long kCloseOnExec = 02000000;  // as fdinfo shows it
  for (int fd = 0; fd <= kLastStream; ++fd) {
    const std::string flags = FieldOf(absl::StrCat("/proc/", call.pid(), "/fdinfo/", fd), "flags");
    if ((std::strtoul(flags.c_str(), nullptr, 8) & kCloseOnExec) != 0) Move(call, fd);
  }
}

void PrepareStreamsForClone(Call& call, uint64_t flags) {
  const bool shares = (flags & CLONE_FILES) != 0;
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  if (shares && !is_thread) WatchWrites(call, kOutputs);
  if (!shares && is_thread) NoteOwnTable(call);
}

namespace {

constexpr char kStreams[] = "stdin, stdout or stderr becomes another file";

}  // namespace

absl::Span<const CallRow> StreamsCalls() {
  static constexpr CallRow kRows[] = {
      TrapIf(SYS_close, "close", 0, ArgTest::kAtMost, 2, OnClose, kStreams),
      TrapIf(SYS_close_range, "close_range", 0, ArgTest::kAtMost, 2, OnCloseRange, kStreams),
      TrapIf(SYS_close_range, "close_range", 2, ArgTest::kHasBits, CLOSE_RANGE_UNSHARE, OnCloseRange,
             "a table of descriptors of its own"),
      TrapIf(SYS_dup2, "dup2", 1, ArgTest::kAtMost, 2, OnDup, kStreams),
      TrapIf(SYS_dup3, "dup3", 1, ArgTest::kAtMost, 2, OnDup, kStreams),
  };
  return kRows;
}

}  // namespace gyre
