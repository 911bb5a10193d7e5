// Most stops of a server in Go change nothing in who runs: a read or write of a socket that does not block, an epoll
// without a time-out, a futex wake. Such a stop costs ten times the call. So the runtime's calls are led through a
// handler of ours inside the program (arch/x86_64/handler_code.cc), whose own calls the filter lets pass.
//
// The run must be the same with and without it. Before a thread runs, the desk (arch/call_desk.h) is told up to where
// no decision of the scheduler's can fall: how many calls, how many empty polls, until which instant. The handler keeps
// within that, and notes each call. At the next stop the notes are digested, and futex waiters are woken, in the order
// in which it would have happened. No other thread has run meanwhile, so nobody can tell.
//
// The desk stays closed wherever a call would take more than the plain way, and in the second run of a double check,
// which thereby tests all of this.
//
// Left out: programs that make their calls through a C library. Redis would gain a tenth.
#include "sim/host/calls/handled_calls.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "sim/host/arch/call_desk.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/futex.h"
#include "sim/host/network/node_network.h"
#include "sim/host/tracee/call.h"
#include "sim/host/tracee/deadlines.h"

namespace gyre {
namespace {

static_assert(offsetof(ClockPage, now) == 0 && sizeof(ClockPage) <= kDeskOffset);

CallDesk* DeskOf(const Process& process) {
  if (!process.has_handler) return nullptr;
  return reinterpret_cast<CallDesk*>(reinterpret_cast<char*>(process.clock_page.get()) + kDeskOffset);
}

// Whether each of the node's calls must be seen, or something must be done at each stop.
bool NeedsStops(const NodeState& node, const Process& process) {
  return node.config->differ || node.trace != nullptr || node.awaits_packets || node.reaches_outside ||
         node.kernel_signals || node.clock.may_be_cheap() || process.has_signalfd;
}

// False if they are too many, or one waits at several futexes.
bool ListWaiters(const NodeState& node, const Process& process, CallDesk* desk) {
  uint32_t count = 0;
  for (const FutexWait* wait : node.futex_queue) {
    const std::optional<FutexKey> key = OnlyKeyOf(*wait);
    if (!key.has_value()) return false;
    if (key->device != 0 || key->space != process.address_space) continue;
    if (count == CallDesk::kMostWaiters) return false;
    desk->waiters[count++] = key->address;
  }
  desk->waiter_count = count;
  return true;
}

Outcome TakeCall(NodeState& node, Thread& thread, const HandledCall& call) {
  if (call.nr == SYS_write) node.probe_needed = true;
  if (call.kind == HandledCall::Kind::kWake) {
    const FutexKey key{0, thread.process->address_space, call.address};
    return Return(WakeFutex(node, key, static_cast<int>(call.woken), UINT32_MAX));
  }
  if (call.nr == SYS_epoll_pwait) ++thread.busy_polls;
  if (call.kind != HandledCall::Kind::kEmptyPoll) return Pass();
  node.clock.CountEmptyPoll();
  if (thread.free_polls > 0) --thread.free_polls;
  return YieldAndPass();
}

}  // namespace

void OpenDesk(NodeState& node, Thread& thread, uint64_t digested_left) {
  const Process& process = *thread.process;
  CallDesk* desk = DeskOf(process);
  // A thread is left inside only if it had to give way by the wall clock, in a run that is leaky for it.
  if (desk == nullptr || desk->state != CallDesk::State::kClosed || NeedsStops(node, process)) return;
  desk->digested_left = static_cast<uint32_t>(std::min<uint64_t>(digested_left, CallDesk::kMostCalls));
  desk->empty_polls_left = static_cast<uint32_t>(std::min<uint64_t>(thread.free_polls, node.clock.PlainEmptyPolls()));
  desk->may_use_sockets = node.network == nullptr || node.network->lost.empty();
  desk->may_name_sockets = node.names_at_send;
  const bool may_get_busy = thread.busy_polls + CallDesk::kMostCalls >= VirtualClock::kPollsUntilBusy;
  desk->may_use_epoll = !process.polled_stdin && node.descriptor_timers.empty() && !may_get_busy;
  desk->may_wake = ListWaiters(node, process, desk);
  desk->tick = kTick;
  desk->empty_poll_cost = node.clock.EmptyPollCost();
  desk->look_at = std::min(node.clock.look_at, NextSignal(node));
  desk->turn_end = node.clock.turn_end;
  desk->call_count = 0;
  desk->state = CallDesk::State::kOpen;
}

uint64_t CloseDesk(NodeState& node, Thread& thread) {
  CallDesk* desk = DeskOf(*thread.process);
  if (desk == nullptr || desk->state == CallDesk::State::kClosed) return 0;
  if (desk->state == CallDesk::State::kOpen) desk->state = CallDesk::State::kClosed;
  const uint32_t count = std::min(std::exchange(desk->call_count, 0), CallDesk::kMostCalls);
  uint64_t digested = 0;
  for (uint32_t i = 0; i < count; ++i) {
    const HandledCall call = desk->calls[i];
    const Outcome outcome = TakeCall(node, thread, call);
    ++node.call_count;
    if (call.nr == SYS_read) continue;
    DigestCall(node, thread, call.nr, outcome, call.now);
    ++digested;
  }
  return digested;
}

}  // namespace gyre
