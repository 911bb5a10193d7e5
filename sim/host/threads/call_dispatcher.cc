#include "sim/host/threads/call_dispatcher.h"

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "sim/base/check.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/call_table.h"
#include "sim/host/calls/call_text.h"
#include "sim/host/calls/call_trace.h"
#include "sim/host/calls/go_runtime.h"
#include "sim/host/calls/handled_calls.h"
#include "sim/host/calls/memory.h"
#include "sim/host/calls/sanitizer_output.h"
#include "sim/host/calls/signal.h"
#include "sim/host/calls/streams.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/machine/drawn_machine.h"
#include "sim/host/pauses/late_threads.h"
#include "sim/host/threads/code_watch.h"
#include "sim/host/threads/computation.h"
#include "sim/host/threads/slow_start.h"
#include "sim/host/threads/timed_loop.h"

namespace gyre {
namespace {

// After this many system calls a thread yields to runnable peers, because it may be polling for their work. Only calls
// in the call digest count, so it makes no difference whether a clock read needs a system call.
constexpr uint64_t kCallsATurn = 64;
constexpr uint64_t kCallsATurnWithPauses = 1024;

}  // namespace

uint64_t CallDispatcher::CallsLeftInTurn() const { return kCallsATurn - std::min(calls_of_turn_, kCallsATurn); }

// The options of the node's seccomp filter, which depend on the kind of node and on its faults.
FilterOptions CallDispatcher::Filter() const {
  const DiskUse& use = node_.config->disk_use;
  return {.virtual_pids = !node_.pid_namespace,
          .file_changes = use.changes,
          .file_reads = use.reads,
          .owners = node_.spec->command.has_value(),
          .is_container = node_.spec->container.has_value(),
          .published = node_.config->PublishesPortsTo(*node_.spec)};
}

bool CallDispatcher::StopsOnlyForWatch(const Call& call, const CallRow* row) const {
  return node_.config->watches_code_from.has_value() && row != nullptr && row->stops_for == StopsFor::kFileChanges &&
         !IsWatched(call.nr, call.args, Filter());
}

bool CallDispatcher::SeesAll() const { return node_.trace != nullptr && node_.trace->sees_all(); }

bool CallDispatcher::PrepareCall(Thread& thread) {
  if (thread.loop_steps > 0) {  // The thread was held in a spin loop, not in a system call.
    thread.wait.reset();
    thread.answer.reset();
  }
  if (thread.wait != nullptr && !EndWait(thread)) return false;
  if (!thread.answer.has_value()) return true;
  if (node_.trace != nullptr) node_.trace->End(node_, thread, *thread.answer, "answered");
  thread.regs.SkipCall(*thread.answer);
  thread.answer.reset();
  return true;
}

// The thread was ready when it was woken, but another thread may have consumed the event since. So the handler runs
// again, with the original deadline.
bool CallDispatcher::EndWait(Thread& thread) {
  const std::unique_ptr<Wait> waited = std::move(thread.wait);
  Call call = CallOf(node_, thread, waited.get());
  if (waited->interrupted && SettleInterrupt(call)) {
    if (!thread.answer.has_value() && SeesAll()) thread.stops_at_exit = true;
    return true;
  }
  const CallRow* row = FindCall(call.nr, call.args);
  CHECK(row != nullptr && row->handler != nullptr);
  const std::optional<Outcome> replaced = node_.machine == nullptr ? std::nullopt : node_.machine->BeforeRetry(call);
  Outcome outcome = replaced.has_value() ? *replaced : row->handler(call);
  if (outcome.kind == Outcome::Kind::kHold) {
    thread.wait->deadline = waited->deadline;
    thread.wait->of_real_time = waited->of_real_time;
    thread.wait->armed = waited->armed;
    thread.state = ThreadState::kHeld;
    InterruptIfSignaled(node_, thread);
    return false;
  }
  // The turn has only just begun, so the thread does not yield again.
  if (outcome.kind == Outcome::Kind::kYieldPass) outcome.kind = Outcome::Kind::kPass;
  if (outcome.kind == Outcome::Kind::kYieldReturn) outcome.kind = Outcome::Kind::kReturn;
  Apply(thread, outcome, *row);
  return true;
}

// The actions run in reverse order, so that each sees the call as it was when the action was added.
void CallDispatcher::OnCallExit(Thread& thread) {
  if (!thread.regs.Read(thread.tid)) return;
  Call call = CallOf(node_, thread);
  while (!thread.at_exit.empty()) {
    ExitAction action = std::move(thread.at_exit.back());
    thread.at_exit.pop_back();
    action(call);
  }
  if (node_.trace != nullptr) node_.trace->End(node_, thread, call.result(), "passed");
}

// Records the call in the trace. Returns true if the call stopped only for the trace, and so has no handler to run.
bool CallDispatcher::IsOnlyTraced(Thread& thread, const CallRow* row) {
  const Call call = CallOf(node_, thread);
  FilterOptions filter = Filter();
  filter.watched_writes = thread.process->watched_writes;
  const bool watched = IsWatched(call.nr, call.args, filter);
  node_.trace->Begin(node_, thread, watched);
  if (watched) return false;
  if (row == nullptr || row->rule == CallRule::kRefuse) {
    thread.answer = row == nullptr ? -ENOSYS : -row->error;
  } else {
    thread.stops_at_exit = true;
  }
  return true;
}

// Returns true if the write guard rejects the call, or if the call stopped only for the guard.
bool CallDispatcher::EndsAtGuard(Call& call) {
  if (node_.guard == nullptr || !IsGuarded(call.nr)) return false;
  if (const int error = node_.guard->Check(call); error != 0) {
    call.thread.regs.SkipCall(-error);
    return true;
  }
  return node_.trace == nullptr && node_.code == nullptr && !IsWatched(call.nr, call.args, Filter());
}

// Counts a call. Returns true if the thread must yield before making it.
bool CallDispatcher::HasMadeItsCalls() {
  const bool others_wait = !node_.run_queue.empty() || node_.probe_needed;
  if (!node_.config->PausesAnywhere()) return ++calls_of_turn_ > kCallsATurn && others_wait;
  // Pauses already reorder the threads. If a call count ended turns too, much earlier pauses would seem to matter.
  calls_of_turn_ = others_wait && node_.live_threads > 1 ? calls_of_turn_ + 1 : 0;
  return calls_of_turn_ > kCallsATurnWithPauses;
}

std::optional<Turn> CallDispatcher::OnCall(Thread& thread) {
  if (!thread.regs.Read(thread.tid)) return std::nullopt;
  const bool is_new_stop = !std::exchange(thread.at_call, true);  // otherwise the thread has yielded at this call
  thread.leaving = Leaving::kNot;
  Call call = CallOf(node_, thread);
  const CallRow* row = FindCall(call.nr, call.args);
  if (is_new_stop) WatchSanitizer(call);
  ConsiderDetour(call);
  only_closes_ = EndsAtGuard(call);
  if (only_closes_) return std::nullopt;
  // The action of SIGTRAP matters only to line_stops.h, so this stop must have no effect either.
  const bool is_for_lines = call.nr == SYS_rt_sigaction && call.args[0] == SIGTRAP;
  const bool is_for_copies = row != nullptr && row->stops_for == StopsFor::kCopies;
  only_closes_ = (is_for_copies || is_for_lines || IsUnwatchedOutput(call)) && !SeesAll();
  if (StopsOnlyForWatch(call, row)) {
    if (node_.code != nullptr) node_.code->BeforeCall(call);
    only_closes_ = true;
  }
  if (only_closes_) return std::nullopt;
  const bool is_absent = row == nullptr || row->rule == CallRule::kRefuse;
  if (is_absent && IsReported(call.nr)) node_.unsupported.insert(CallName(call.nr));
  if (node_.trace != nullptr && IsOnlyTraced(thread, row)) return std::nullopt;
  if (is_absent) {
    thread.regs.SkipCall(row == nullptr ? -ENOSYS : -row->error);
    only_closes_ = true;
    return std::nullopt;
  }
  if (node_.spec->limits.memory_bytes != 0 && IsMemoryCall(call.nr)) {
    call.AtExit(ReportRefusedMemory);
    // Only a failure matters, unless the call also maps code.
    if (!IsWatched(call.nr, call.args, Filter())) return std::nullopt;
  }
  CHECK(row != nullptr && row->handler != nullptr);
  if (IsWorkUsedUp(call)) return Apply(thread, ChargeWork(call), *row);
  if (CountWorkIfUseful(call) || (row->digested && (ChargeCalls(call) || HasMadeItsCalls()))) {
    thread.call_is_new = true;
    node_.run_queue.push_back(&thread);
    return Turn::kYielded;
  }
  return DelayOrHandle(call, *row);
}

std::optional<Turn> CallDispatcher::DelayOrHandle(Call& call, const CallRow& row) {
  Thread& thread = call.thread;
  DrawnMachine* const machine = node_.machine.get();
  if (machine != nullptr && machine->IsExtraStop(call)) {
    --node_.call_count;  // Apply counts it
  } else if (ChargeRealTime(call) ||
             (start_delays_ ? IsSlowAtStep(call, start_delays_) : IsLateForCall(node_, thread, row.digested)) ||
             (machine != nullptr && machine->DelaysCall(call))) {
    thread.call_is_new = true;
    return Turn::kLate;
  }
  ChargeTimedLoop(call);
  if (node_.code != nullptr) node_.code->BeforeCall(call);
  const std::optional<Outcome> replaced = machine == nullptr ? std::nullopt : machine->BeforeCall(call);
  return Apply(thread, replaced.has_value() ? *replaced : row.handler(call), row);
}

std::optional<Turn> CallDispatcher::Apply(Thread& thread, const Outcome& outcome, const CallRow& row) {
  ++node_.call_count;
  const bool returns = outcome.kind == Outcome::Kind::kReturn || outcome.kind == Outcome::Kind::kYieldReturn;
  if (row.digested) DigestCall(node_, thread, static_cast<uint32_t>(row.nr), outcome, node_.now());
  if (returns) thread.answer = outcome.value;
  switch (outcome.kind) {
    case Outcome::Kind::kReturn:
    case Outcome::Kind::kPassToExit:
      return std::nullopt;
    case Outcome::Kind::kHold:
      if (node_.trace != nullptr) node_.trace->Hold(node_, thread);
      thread.state = ThreadState::kHeld;
      thread.busy_polls = 0;
      if (!thread.wait->computes) thread.work = {};
      AlertMonitor(node_, thread);
      InterruptIfSignaled(node_, thread);
      return Turn::kHeld;
    case Outcome::Kind::kPass:
    case Outcome::Kind::kYieldPass:
      if (SeesAll()) thread.stops_at_exit = true;
      if (node_.trace != nullptr) node_.trace->Pass(node_, thread);
      if (outcome.kind == Outcome::Kind::kPass) return std::nullopt;
      if (thread.free_polls == 0) break;
      --thread.free_polls;
      return std::nullopt;
    case Outcome::Kind::kYieldReturn:
      break;
  }
  if (IsAlone(node_) && !thread.yielded && !thread.process->stopped && !limits_.TimeIsUp()) return std::nullopt;
  node_.run_queue.push_back(&thread);
  return limits_.TimeIsUp() ? Turn::kCutOff : Turn::kYielded;
}

}  // namespace gyre
