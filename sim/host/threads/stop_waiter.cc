#include "sim/host/threads/stop_waiter.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "sim/host/threads/thread_lives.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/remote.h"

namespace gyre {

// Unblocks a thread that writes to a full output pipe, which is the only wait that can happen in the kernel, and keeps
// draining while the thread writes. No other code drains a pipe while a thread runs, because the amount of data in the
// pipe must not depend on wall time.
void StopWaiter::DrainFullPipes(pid_t process, pid_t tid) {
  constexpr int kMaxDrains = 1000;  // then the caller checks the wall-time limit
  constexpr int kPolls = 100;
  constexpr useconds_t kPollMicroseconds = 20;
  int polls_left = 1;
  for (int drains = 0; drains < kMaxDrains && polls_left > 0 && !limits_.IsOverOutputLimit(); --polls_left) {
    const bool is_full = node_.out.IsFull() || node_.err.IsFull();
    if (is_full && StatusField(process, tid, "State").starts_with('S')) {
      node_.out.DrainIfFull();
      node_.err.DrainIfFull();
      ++drains;
      polls_left = kPolls;
    }
    siginfo_t info{};
    waitid(P_PID, static_cast<id_t>(tid), &info, WEXITED | WSTOPPED | WNOHANG | WNOWAIT | __WALL);
    if (info.si_pid != 0) return;
    if (polls_left > 1) usleep(kPollMicroseconds);
  }
}

// Whether another thread could change the memory that this thread sees.
bool StopWaiter::SharesMemory(const Thread& thread) const {
  return std::any_of(node_.threads.begin(), node_.threads.end(), [&](const auto& other) {
    const bool sees = other->process == thread.process || thread.process->shares_memory;
    return sees && other.get() != &thread && other->state != ThreadState::kDead;
  });
}

// Checks at intervals whether a thread that makes no system call is spinning. Returns true if the wait is over: either
// the thread has stopped with `status`, or it is now held.
bool StopWaiter::CheckForSpinLoop(Thread& thread, std::optional<RunTime>* time, int* status) {
  if (!time->has_value()) time->emplace(thread, node_.spec->command.has_value());
  if (!SharesMemory(thread)) return false;
  const bool must_give_way = (*time)->IsLongerThan(node_.config->step_wall_limit.ns() / 4) &&
                             limits_.IsOverWallLimit(thread.process->pid, thread.tid);
  if (!must_give_way && !(*time)->IsToBeLookedAt()) return false;
  switch (LookForEndlessLoop(thread, **time, node_.turns, must_give_way, status)) {
    case Found::kNothing:
      return false;
    case Found::kStop:
      return true;
    case Found::kCountingLoop:
      thread.regs.Read(thread.tid);
      node_.FindLeak("loop", "counting-loop", {}, &thread);
      limits_.RestartWallLimit();
      [[fallthrough]];
    case Found::kEndlessLoop:
      HoldInLoop(node_, thread);
      return true;
  }
  return false;
}

bool StopWaiter::WaitFor(pid_t tid, int* status) {
  std::optional<RunTime> time;
  for (;;) {
    watchdog_.BeginWait();
    const pid_t got = waitpid(tid, status, __WALL);
    const int error = errno;
    watchdog_.EndWait();
    if (got == tid) return true;
    if (got < 0 && error != EINTR) return false;
    // The watchdog interrupted the wait. Either the thread has been running for a while, or it is a leader that a
    // signal killed, whose death is not reported until its siblings are reaped.
    const auto running = node_.by_tid.find(tid);
    const pid_t process = running == node_.by_tid.end() ? tid : running->second->process->pid;
    if (running != node_.by_tid.end()) ReapSiblings(node_, *running->second, WNOHANG);
    DrainFullPipes(process, tid);
    // Check this first: CheckForSpinLoop takes time, and makes a spinning thread yield if the time is up.
    const bool is_time_up = limits_.IsWallTimeUp(process, tid);
    if (running != node_.by_tid.end() && CheckForSpinLoop(*running->second, &time, status)) return true;
    if (limits_.IsOverOutputLimit() || is_time_up) {
      node_.stuck = "";
      return false;
    }
  }
}

bool StopWaiter::WaitForExec(Thread& thread, int* status) {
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
