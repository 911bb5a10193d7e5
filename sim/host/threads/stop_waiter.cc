#include "sim/host/threads/stop_waiter.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "absl/strings/str_cat.h"
#include "sim/base/probe.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/source/source_finder.h"
#include "sim/host/threads/thread_lives.h"
#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/place.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

// A command is held in an endless loop until its time limit, which reports where the loop is.
constexpr int64_t kLongerThanAnyRun = int64_t{365} * 24 * 3600 * kSecond;
constexpr size_t kMaxInstructionsOfSpin = 256;

// Names the instruction, and the innermost line of the program's own code.
void ReportCountingLoop(NodeState& node, Thread& thread, const char* what) {
  const bool is_first = node.leak.is_null();
  node.FindLeak("loop", what);
  if (!is_first || !thread.regs.Read(thread.tid)) return;
  SourceFinder finder(node.config->sources, ProjectOf(*node.spec));
  const std::string code = finder.CodeAt(*thread.process, thread.regs.instruction());
  std::string place = absl::StrCat(ThreadText(thread), code.empty() ? "" : " in ", code);
  const SourceLine line = finder.AnyLineOf(thread);
  const std::string own = absl::StrCat(line.file.substr(line.file.rfind('/') + 1), ":", line.number);
  if (!line.file.empty() && code.find(own) == std::string::npos) {
    absl::StrAppend(&place, ", called from ", line.function, line.function.empty() ? "" : " at ", own);
  }
  node.leak.Set("place", place);
}

}  // namespace

// Unblocks a thread that writes to a full output pipe, which is the only wait that can happen in the kernel, and keeps
// draining while the thread writes. No other code drains a pipe while a thread runs, because the amount of data in the
// pipe must not depend on wall time. Returns true if a pipe was full.
bool StopWaiter::DrainFullPipes(pid_t process, pid_t tid) {
  constexpr int kMaxDrains = 1000;  // then the caller checks the wall-time limit
  constexpr int kPolls = 100;
  constexpr useconds_t kPollMicroseconds = 20;
  int polls_left = 1;
  int drains = 0;
  for (; drains < kMaxDrains && polls_left > 0 && !limits_.IsOverOutputLimit(); --polls_left) {
    const bool is_full = node_.out.IsFull() || node_.err.IsFull();
    if (is_full && StatusField(process, tid, "State").starts_with('S')) {
      node_.out.DrainIfFull();
      node_.err.DrainIfFull();
      PROBE("scheduler: a full pipe is drained");
      ++drains;
      polls_left = kPolls;
    }
    siginfo_t info{};
    waitid(P_PID, static_cast<id_t>(tid), &info, WEXITED | WSTOPPED | WNOHANG | WNOWAIT | __WALL);
    if (info.si_pid != 0) break;
    if (polls_left > 1) usleep(kPollMicroseconds);
  }
  return drains > 0;
}

// Whether another thread could change the memory that this thread sees.
bool StopWaiter::SharesMemory(const Thread& thread) const {
  return std::any_of(node_.threads.begin(), node_.threads.end(), [&](const auto& other) {
    const bool sees = other->process->address_space == thread.process->address_space || thread.process->shares_memory;
    return sees && other.get() != &thread && other->state != ThreadState::kDead;
  });
}

// Checks at intervals whether a thread that makes no system call is spinning. Returns true if the wait is over: either
// the thread has stopped with `status`, or it is now held.
bool StopWaiter::CheckForSpinLoop(Thread& thread, bool writes_output, std::optional<RunTime>* time, int* status) {
  const bool is_command = node_.spec->command.has_value();
  const bool is_lone = !SharesMemory(thread);
  const int64_t limit = node_.config->step_wall_limit.ns();
  // Only a signal can end the loop of a lone thread. It may come from a timer, or from a process that wakes up.
  const bool is_timed = NextDeadline(node_) - node_.now() < limit;
  const bool may_be_signaled = is_timed || (is_command && (node_.live_threads > 1 || NextDeadline(node_) != kNever));
  if (!time->has_value()) time->emplace(thread, is_command && !is_lone, is_lone, is_lone && !may_be_signaled);
  // A server's endless loop only makes its clients time out. A command that nothing can interrupt is reported as stuck.
  if (is_lone && is_command && !may_be_signaled) return false;
  // A look would cut short a write to a full pipe.
  if (is_lone && (writes_output || thread.work.runs_on)) return false;
  const bool must_give_way = (!is_lone || is_timed) && (*time)->IsLongerThan(limit / 4) &&
                             limits_.IsOverWallLimit(thread.process->pid, thread.tid);
  if (!must_give_way && !(*time)->IsToBeLookedAt()) return false;
  const auto wait = [&](int* result) { return WaitOnceFor(thread.tid, result); };
  LoopSearch search{thread, node_.turns, wait, status};
  const Found found = LookForEndlessLoop(search, **time, must_give_way, breakpoint_);
  if (found == Found::kStop && IsAtLoopBreakpoint(thread.tid, *status)) {
    // The interruption may still be pending, and would end a single step.
    breakpoint_.Dismiss(thread);
    return false;
  }
  if (found == Found::kNothing || found == Found::kStop) return found == Found::kStop;
  if (found == Found::kCountingLoop) {
    const bool computes = !is_lone && thread.loop_code.size() > kMaxInstructionsOfSpin;
    ReportCountingLoop(node_, thread, is_lone ? "long-computation" : computes ? "timed-computation" : "counting-loop");
    // The run is leaky anyway. A program that calibrates its work against the clock can end now.
    if (computes && must_give_way) node_.clock.AddWork(limit / 4);
    // Each further turn is a new step. All of them together get the limit once more, to see timeouts expire.
    if (computes && (thread.process->work.preempted_time += (*time)->length()) > 2 * limit) {
      node_.stuck = "";
      return false;
    }
    limits_.RestartWallLimit();
  }
  HoldSpinner(thread, found, search.loop);
  return true;
}

void StopWaiter::HoldSpinner(Thread& thread, Found found, const SpinLoop& loop) {
  thread.regs.Read(thread.tid);  // for reports of where the thread is
  if (SharesMemory(thread)) return HoldInLoop(node_, thread, loop);
  Deadline deadline;
  if (found != Found::kEndlessLoop) {
    deadline = node_.clock.DeadlineAfter(node_.config->step_wall_limit.ns());
  } else if (node_.spec->command.has_value()) {
    deadline = node_.clock.DeadlineAfter(kLongerThanAnyRun);
  }
  HoldUntilSignal(node_, thread, loop, deadline);
}

// A driver sets no such breakpoint, and uses the debug registers for its watchpoints.
bool StopWaiter::IsAtLoopBreakpoint(pid_t tid, int status) const {
  if (status >> 8 != SIGTRAP || node_.config->driver != nullptr) return false;
  const auto thread = node_.by_tid.find(tid);
  return thread != node_.by_tid.end() && LoopBreakpoint::IsHit(*thread->second, status);
}

// Returns true if the wait is over, as CheckForSpinLoop does.
bool StopWaiter::CheckAtLoopBreakpoint(Thread& thread, int* status) {
  const auto wait = [&](int* result) { return WaitOnceFor(thread.tid, result); };
  LoopSearch search{thread, node_.turns, wait, status};
  const Found found = breakpoint_.OnHit(search);
  if (found == Found::kEndlessLoop) HoldSpinner(thread, found, search.loop);
  return found != Found::kNothing;
}

pid_t StopWaiter::WaitOnceFor(pid_t tid, int* status) {
  watchdog_.BeginWait();
  const pid_t got = waitpid(tid, status, __WALL);
  const int error = errno;
  watchdog_.EndWait();
  if (got < 0 && error == EINTR) {
    // The watchdog interrupted the wait. Either the thread has been running for a while, or it is a leader that a
    // signal killed, whose death is not reported until its siblings are reaped.
    const auto running = node_.by_tid.find(tid);
    if (running != node_.by_tid.end()) ReapSiblings(node_, *running->second, WNOHANG);
  }
  errno = error;
  return got;
}

bool StopWaiter::WaitFor(pid_t tid, int* status) {
  const bool has_stopped = WaitForStopOrLoop(tid, status);
  breakpoint_.Remove();
  return has_stopped;
}

bool StopWaiter::WaitForStopOrLoop(pid_t tid, int* status) {
  std::optional<RunTime> time;
  bool writes_output = false;
  for (;;) {
    if (WaitOnceFor(tid, status) == tid) {
      if (!IsAtLoopBreakpoint(tid, *status) || CheckAtLoopBreakpoint(*node_.by_tid.at(tid), status)) return true;
      continue;
    }
    if (errno != EINTR) return false;
    const auto running = node_.by_tid.find(tid);
    const pid_t process = running == node_.by_tid.end() ? tid : running->second->process->pid;
    writes_output = DrainFullPipes(process, tid) || writes_output;
    // Check this first: CheckForSpinLoop takes time, and makes a spinning thread yield if the time is up.
    const bool is_time_up = limits_.IsWallTimeUp(process, tid);
    if (running != node_.by_tid.end() && CheckForSpinLoop(*running->second, writes_output, &time, status)) return true;
    if (limits_.IsOverOutputLimit() || is_time_up || node_.stuck.has_value()) {
      node_.stuck = "";
      return false;
    }
  }
}

bool StopWaiter::WaitForExec(Thread& thread, int* status) {
  PROBE("scheduler: a thread other than the leader execs");
  for (;;) {
    watchdog_.BeginWait();
    const pid_t got = waitpid(-1, status, __WALL);
    const int error = errno;
    watchdog_.EndWait();
    if (got < 0 && error != EINTR) return false;
    if (got == thread.tid) return true;
    if (got == thread.process->pid && WIFSTOPPED(*status) && *status >> 16 == PTRACE_EVENT_EXEC) return true;
    const auto other = node_.by_tid.find(got);
    if (got > 0 && other != node_.by_tid.end() && !WIFSTOPPED(*status)) MarkDead(node_, *other->second);
    if (got < 0 && limits_.IsWallTimeUp(thread.process->pid, thread.tid)) {
      node_.stuck = "";
      return false;
    }
  }
}

}  // namespace gyre
