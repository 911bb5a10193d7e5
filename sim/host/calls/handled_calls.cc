// Most ptrace stops do not change which thread runs: a read, write or poll that does not block, a futex wake, setting a
// timer, or the loader's calls for a library. Such a stop costs ten times as much as the call. So these calls go
// through a fast path inside the program (arch/handler_code.cc), whose own system calls the seccomp filter allows.
//
// A run must be identical with and without the fast path. Before a thread runs, gyre writes limits to the shared state
// (arch/call_desk.h): how many calls, how many empty polls, and until which instant. The scheduler has no decision to
// make within these limits. The fast path stays within them, and records each call. At the next stop, gyre digests the
// records and wakes futex waiters in the original order. No other thread has run meanwhile, so the delay is not
// observable.
//
// The fast path is disabled wherever a call needs special handling. It is also disabled in the second run of a double
// check, which therefore tests all of this.
#include "sim/host/calls/handled_calls.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "sim/base/check.h"
#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/futex.h"
#include "sim/host/calls/sanitizer_output.h"
#include "sim/host/calls/shared_ports.h"
#include "sim/host/calls/stat.h"
#include "sim/host/calls/timer.h"
#include "sim/host/code/handler_planting.h"
#include "sim/host/disk/disk.h"
#include "sim/host/network/node_network.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/tracee/deadlines.h"

namespace gyre {
namespace {

static_assert(offsetof(ClockPage, now) == 0 && offsetof(ClockPage, limit) == kClockLimitOffset);
static_assert(sizeof(ClockPage) <= kDeskOffset);

CallDesk* DeskOf(const Process& process) {
  if (!process.detours->has_handler) return nullptr;
  return reinterpret_cast<CallDesk*>(reinterpret_cast<char*>(process.clock_page.get()) + kDeskOffset);
}

// Whether each of the node's calls must be seen, or something must be done at each stop.
bool NeedsStops(const NodeState& node, const Process& process) {
  return node.config->differ || node.trace != nullptr || node.code != nullptr || node.awaits_packets ||
         node.reaches_outside || node.kernel_signals || process.has_signalfd || process.has_own_filter ||
         SharesDatagramPort(node);
}

// Whether the fast path may handle this call, judging by its arguments.
bool MayBeHandled(const Call& call) {
  const int fd = static_cast<int>(call.args[0]);
  switch (call.nr) {
    case SYS_read:
      return fd != 0 || call.thread.process->descriptors->stdin_moved;
    case SYS_close:
    case SYS_fstat:
      return fd > 2;
    case SYS_write:
      return fd > 2 && !IsWriteOfSanitizer(call);
    case SYS_newfstatat:
      return call.args[3] == AT_EMPTY_PATH ? fd > 2 : HasMachinesUsr(call.node, *call.thread.process);
    case SYS_epoll_pwait:
    case SYS_epoll_wait:
    case SYS_poll:
    case SYS_ppoll:
      return !call.thread.process->polled_stdin;
    case SYS_futex:
      return (call.args[1] & FUTEX_PRIVATE_FLAG) != 0;
    case SYS_getdents64:
    case SYS_readv:
    case SYS_timerfd_settime:
      return true;
    case SYS_epoll_ctl:
    case SYS_getsockopt:
    case SYS_ioctl:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_sendto:
    case SYS_setsockopt:
    case SYS_shutdown:
    case SYS_socket:
      return call.node.network != nullptr;
    case SYS_mmap:
      return call.args[2] == (PROT_READ | PROT_EXEC);
    case SYS_openat:
      return call.thread.searches > 0;
    default:
      return false;
  }
}

void ShowOpened(NodeState& node, const Process& process, const std::optional<struct stat>& status, OpenedFile* opened) {
  opened->fstat = OpenedFile::Fstat::kStop;
  opened->code_length = 0;
  if (!status.has_value()) return;
  opened->fstat = ForeseeFstat(node, process, *status, &opened->answer);
  opened->device = status->st_dev;
  opened->inode = status->st_ino;
  opened->read = status->st_atim;
  opened->changed = status->st_ctim;
  // With a memory limit, every mmap stops, even through the gate.
  if (node.spec->limits.memory_bytes != 0) return;
  if (node.lines != nullptr) return;  // new code may need breakpoints
  const auto code = node.plain_code.find({status->st_dev, status->st_ino});
  if (code == node.plain_code.end() || code->second.changed != FromTimespec(status->st_ctim)) return;
  opened->code_offset = code->second.offset;
  opened->code_length = code->second.length;
}

// Returns false if there are too many waiters, or a thread waits on several futexes.
bool ListWaiters(const NodeState& node, const Process& process, CallDesk* desk) {
  uint32_t count = 0;
  for (const FutexWait* wait : node.futex_queue) {
    const std::optional<FutexKey> key = OnlyKeyOf(*wait);
    if (!key.has_value()) return false;
    if (key->device != 0 || key->space != process.address_space) continue;
    if (count == CallDesk::kMaxWaiters) return false;
    desk->waiters[count++] = key->address;
  }
  desk->waiter_count = count;
  return true;
}

bool IsPoll(int nr) { return nr == SYS_epoll_pwait || nr == SYS_epoll_wait || nr == SYS_poll || nr == SYS_ppoll; }

void TakeTimer(NodeState& node, Thread& thread, const HandledCall& call) {
  const int64_t now = std::exchange(node.clock.page->now, call.now);
  SetTimerfd(node, *thread.process, call.number, static_cast<int64_t>(call.value),
             call.kind == HandledCall::Kind::kTimerSetAt);
  node.clock.page->now = now;
}

Outcome TakeCall(NodeState& node, Thread& thread, const HandledCall& call) {
  if (call.may_ready) node.probe_needed = true;
  if (call.kind == HandledCall::Kind::kMadeToExit) return PassToExit();
  if (call.kind == HandledCall::Kind::kAnswered) return Return(0);
  if (call.kind == HandledCall::Kind::kTimerSet || call.kind == HandledCall::Kind::kTimerSetAt) {
    TakeTimer(node, thread, call);
    return Return(0);
  }
  if (call.kind == HandledCall::Kind::kWake) {
    const FutexKey key{0, thread.process->address_space, call.value};
    return Return(WakeFutex(node, key, call.number, UINT32_MAX));
  }
  if (IsPoll(call.nr)) ++thread.busy_polls;
  if (call.kind != HandledCall::Kind::kEmptyPoll) return Pass();
  node.clock.CountEmptyPoll();
  if (thread.free_polls > 0) --thread.free_polls;
  return YieldAndPass();
}

}  // namespace

void ConsiderDetour(Call& call) {
  const Process& process = *call.thread.process;
  // If threads are preempted by instruction count, a detour's instructions would change the schedule.
  if (call.node.config->PreemptsAnywhere() || call.node.config->driver != nullptr || process.clock_page == nullptr)
    return;
  if (!process.has_own_filter && MayBeHandled(call)) CountNeedlessStop(call);
}

void OpenDesk(NodeState& node, Thread& thread, uint64_t digested_left) {
  CHECK(!thread.stops_at_exit && thread.at_exit.empty() && thread.lateness.planned.empty());
  const Process& process = *thread.process;
  const std::optional<struct stat> opened = std::exchange(thread.opened, std::nullopt);
  CallDesk* desk = DeskOf(process);
  // A thread is left inside the fast path only if it was preempted by the wall clock, which makes the run leaky.
  if (desk == nullptr || desk->state != CallDesk::State::kClosed || NeedsStops(node, process)) return;
  desk->digested_left = static_cast<uint32_t>(std::min<uint64_t>(digested_left, CallDesk::kMaxCalls));
  desk->empty_polls_left = static_cast<uint32_t>(std::min<uint64_t>(thread.free_polls, node.clock.PlainEmptyPolls()));
  desk->others_wait = !node.run_queue.empty() || node.probe_needed;
  desk->starts = node.clock.may_be_cheap();
  desk->may_use_sockets = node.network == nullptr || node.network->lost.empty();
  desk->has_network = node.network != nullptr && node.pid_namespace && !KernelDefersPackets();
  desk->may_name_sockets = node.names_at_send;
  const bool may_get_busy = thread.busy_polls + CallDesk::kMaxCalls >= VirtualClock::kPollsUntilBusy;
  desk->may_poll = !process.polled_stdin && !HasTimerfdsToShow(node) && !may_get_busy;
  desk->may_wake = ListWaiters(node, process, desk);
  desk->may_read_files = node.disk == nullptr || node.disk->fault() != DiskFault::kReadError;
  // Before Linux 6.10, the fast path's probe of a file would trigger an inotify event.
  desk->may_search = thread.searches > 0 && !process.changed_root && !node.has_inotify && !node.sees_removed_file &&
                     node.guard == nullptr;
  desk->may_list = node.private_files && !node.has_inotify && node.listings.empty();
  desk->has_machines_usr = HasMachinesUsr(node, process);
  desk->stdin_is_first = !process.descriptors->stdin_moved;
  desk->streams[0] = node.in.inode();
  desk->streams[1] = node.out.inode();
  desk->streams[2] = node.err.inode();
  desk->kept = process.descriptors->copies.first_kept();
  desk->timers = RestingTimerfds(node, process);
  ShowOpened(node, process, opened, &desk->opened);
  desk->tick = kTick;
  desk->empty_poll_cost = node.clock.EmptyPollCost();
  desk->look_at = std::min(node.clock.look_at, NextSignal(node));
  desk->turn_end = node.clock.turn_end;
  desk->call_count = 0;
  desk->state = CallDesk::State::kOpen;
}

uint64_t CloseDesk(NodeState& node, Thread& thread) {
  CallDesk* desk = DeskOf(*thread.process);
  node.seen_wait.reset();
  if (desk == nullptr || desk->state == CallDesk::State::kClosed) return 0;
  if (std::exchange(desk->futex_wait.has_value, false)) {
    node.seen_wait = {.stop = node.stops + 1, .turn = node.turns, .timeout = desk->futex_wait.timeout};
  }
  if (desk->state == CallDesk::State::kOpen) desk->state = CallDesk::State::kClosed;
  const uint32_t count = std::min(std::exchange(desk->call_count, 0), CallDesk::kMaxCalls);
  uint64_t digested = 0;
  for (uint32_t i = 0; i < count; ++i) {
    const HandledCall call = desk->calls[i];
    if (call.kind == HandledCall::Kind::kClosed) continue;
    const Outcome outcome = TakeCall(node, thread, call);
    ++node.call_count;
    if (call.nr == SYS_read || call.nr == SYS_readv) continue;
    DigestCall(node, thread, call.nr, outcome, call.now);
    ++digested;
  }
  return digested;
}

}  // namespace gyre
