// One thread of a node runs at a time, and none ever blocks in the kernel. That is all of the determinism:
//
// Every call that could block stops its thread before it is made (seccomp RET_TRACE). If the kernel would not
// block, the call passes; if it would, the thread is held in that stop until something makes it ready: a message on
// stdin, another thread's write or futex wake, a virtual deadline. So the order of everything that threads do to
// each other is the order in which we let them run, and that is first come, first served. When no thread is
// runnable and probing the held ones again finds nothing, the node is quiescent: nothing can happen in it until
// virtual time moves or a message comes.
//
// We wait for exactly the thread that runs. Others are in stops that were already reported, except in three cases,
// which are waited for where they arise: the first stop of a new thread or process (at its parent's clone event), the
// deaths of a process's other threads (at its exit), and the change of identity when a thread that is not the leader
// execs.
//
// A thread that makes one call after another and never blocks gives way to runnable peers now and then (kCallsATurn):
// what it waits for may be theirs to do.
//
// This file picks threads and runs their turns. call_dispatcher.h handles system calls, stop_waiter.h waits for ptrace
// stops, and step_limits.h decides when a step ends early.
//
// With a chooser (--thread-schedule) the order is another one for each seed: thread_order.cc, late_threads.cc.
//
// A thread that computes without calls is preempted when a count of its operations runs out (computation.h).
// endless_loop.cc and the watchdog see to loops in which nothing is counted.
#include "sim/host/threads/scheduler.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/base/probe.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/call_text.h"
#include "sim/host/calls/call_trace.h"
#include "sim/host/calls/closing.h"
#include "sim/host/calls/go_runtime.h"
#include "sim/host/calls/handled_calls.h"
#include "sim/host/calls/memory.h"
#include "sim/host/calls/pid_translation.h"
#include "sim/host/calls/readiness.h"
#include "sim/host/calls/signal.h"
#include "sim/host/calls/timer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/counter_fault.h"
#include "sim/host/code/handler_planting.h"
#include "sim/host/code/image.h"
#include "sim/host/code/jvm_model.h"
#include "sim/host/code/vdso_page.h"
#include "sim/host/compute/bytecode_counter.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/machine/drawn_machine.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/pauses/late_threads.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/pauses/pause_watch.h"
#include "sim/host/pauses/runner_start.h"
#include "sim/host/threads/call_dispatcher.h"
#include "sim/host/threads/code_watch.h"
#include "sim/host/threads/computation.h"
#include "sim/host/threads/step_limits.h"
#include "sim/host/threads/stop_waiter.h"
#include "sim/host/threads/thread_driver.h"
#include "sim/host/threads/thread_lives.h"
#include "sim/host/threads/thread_order.h"
#include "sim/host/threads/timed_loop.h"
#include "sim/host/threads/turn.h"
#include "sim/host/threads/yielders.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/place.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

// How far L moves in the turn of a thread that reads clocks and makes no other call: it, too, may be waiting for what
// runnable peers do. Go's collector waits so where there are several processors.
constexpr int64_t kLongestTurn = 200'000;

class Runner {
 public:
  Runner(NodeState& node, Watchdog& watchdog, const StartDelays& start_delays)
      : node_(node), limits_(node, watchdog), waiter_(node, watchdog, limits_), calls_(node, limits_, start_delays) {}

  bool Run();

 private:
  Turn RunThread(Thread& thread);
  Turn RunUntilTurnEnds(Thread& thread);
  std::optional<Turn> RunToStop(Thread& thread, int* status);
  int PrepareToContinue(Thread& thread, int signal);
  bool ResumeAndWait(Thread& thread, int request, int signal, int* status);
  bool FinishesPollFirst(Thread& thread);
  bool YieldsToWoken(Thread& thread, size_t runnable);
  std::optional<Turn> AfterStop(Thread& thread, int status);
  // Each returns how the turn has ended; nothing if the thread goes on.
  std::optional<Turn> OnStop(Thread& thread, int status);
  std::optional<Turn> OnStep(Thread& thread);
  std::optional<Turn> OnBytecode(Thread& thread);
  std::optional<Turn> OnBirth(Thread& thread, int event);
  void OnSignal(Thread& thread, int signal);
  bool ProbeHeld();
  bool IsStep(const Thread& thread, int status) const;
  void LogCall(const Thread& thread, uint32_t call, uint64_t outcome) {
    if (node_.call_log.size() < node_.config->keep_calls) {
      node_.call_log.push_back({node_.now(), thread.ordinal, call, outcome});
    }
  }
  bool WaitForOutside();
  bool IsOver() const { return node_.death.has_value() || node_.stuck.has_value(); }
  void StartWithTheWoken();
  bool MadeRoom();
  bool IsStepped(const Thread& thread) const {
    return steps_left_ > 0 || !thread.lateness.planned.empty() || thread.work.steps_to_fast_read > 0 ||
           thread.work.streak.probe_steps > 0;
  }
  void CountStop(Thread& thread) {
    ++node_.stops;
    thread.loop_steps = 0;
    thread.work.runs_on = false;
    if (node_.awaits_packets) AwaitPackets();
  }
  void BeginTurn() {
    node_.clock.turn_end = node_.now() + kLongestTurn;
    reads_before_turn_ = node_.clock.page->reads;
    node_.SetClockRate();
  }

  NodeState& node_;
  StepLimits limits_;
  StopWaiter waiter_;
  CallDispatcher calls_;
  SharedCounterFaults counter_faults_;
  int64_t reads_before_turn_ = 0;
  int64_t steps_left_ = 0;  // single steps until the running thread is preempted; 0: it is not
};

// A single step that we asked for, and no trap of the program's own.
bool Runner::IsStep(const Thread& thread, int status) const {
  siginfo_t info;
  const bool may_step =
      node_.config->choose != nullptr || node_.lines != nullptr || thread.process->work.timed_loop.probes > 0;
  return may_step && WIFSTOPPED(status) && status >> 8 == SIGTRAP &&
         ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) == 0 &&
         IsSingleStep(info);
}

// A step is reported although no more are to be made: it was one over a call, or the thread saved its flags while it
// was stepped (PUSHF shows the trap flag) and restored them since. Left alone it would stop at each instruction.
void LeaveSingleStep(Thread& thread) {
  if (thread.regs.Read(thread.tid)) thread.regs.ClearTrapFlag();
}

bool IsPollCall(uint64_t nr) {
  return std::ranges::any_of(PollCalls(), [&](const CallRow& row) { return static_cast<uint64_t>(row.nr) == nr; });
}

// If no handler runs for a signal, the kernel would resume an interrupted poll or futex wait through restart_syscall,
// which waits in real time. This makes it repeat the call instead. A traced thread gets even the signals it ignores.
void RepeatInterruptedCall(Thread& thread) {
  constexpr int64_t kRestartIfNoHandler = -514;  // the kernel's ERESTARTNOHAND
  constexpr int64_t kRestartBlock = -516;        // and ERESTART_RESTARTBLOCK
  if (!thread.regs.Read(thread.tid) || thread.regs.result() != kRestartBlock) return;
  if (thread.regs.call() == SYS_poll || thread.regs.call() == SYS_futex) thread.regs.SetResult(kRestartIfNoHandler);
}

// Returns the ptrace request.
int Runner::PrepareToContinue(Thread& thread, int signal) {
  thread.is_signaled = false;
  if (thread.at_call && !node_.pid_namespace) {
    Call call = CallOf(node_, thread);
    TranslatePids(call);
  }
  DropCopiesBeforeRun(thread, signal);
  counter_faults_.Follow(thread);
  StopReadsOfTimedLoop(node_, thread);
  node_.clock.page->trapped_reads = thread.work.trapped_reads;
  const bool to_exit = thread.stops_at_exit || !thread.at_exit.empty();
  auto request = to_exit ? PTRACE_SYSCALL : IsStepped(thread) ? PTRACE_SINGLESTEP : PTRACE_CONT;
  if (request == PTRACE_CONT && node_.lines != nullptr && node_.lines->RequestExitStop(thread)) {
    request = PTRACE_SYSCALL;
  }
  const bool needs_stops = node_.lines != nullptr && node_.lines->NeedsEachCall(thread);
  if (request == PTRACE_CONT && !needs_stops && !IsChargeForCallsNear(node_, thread)) {
    OpenDesk(node_, thread, calls_.CallsLeftInTurn());
  }
  thread.stops_at_exit = false;
  thread.at_call = false;
  thread.regs.WriteChanges(thread.tid);  // fails if it has died: its death is reported next
  return request;
}

bool Runner::ResumeAndWait(Thread& thread, int request, int signal, int* status) {
  const auto wait = [&](int* result) {
    if (thread.leaving == Leaving::kGroup) ReapSiblings(node_, thread, 0);
    const bool leaves_leader = thread.leaving == Leaving::kExec && thread.tid != thread.process->pid;
    return leaves_leader ? waiter_.WaitForExec(thread, result) : waiter_.WaitFor(thread.tid, result);
  };
  if (ThreadDriver* const driver = node_.config->driver) {
    // The driver's own stops keep each wait short, even in an endless loop.
    const auto wait_within_limit = [&](int* result) {
      return wait(result) && (!thread.traces_calls || !WIFSTOPPED(*result) || !limits_.IsGivenUp(thread));
    };
    const auto restart_limit = [&] { limits_.RestartWallLimit(); };
    return driver->Run({node_, thread, request, signal, wait_within_limit, restart_limit}, status);
  }
  waiter_.BeforeResume(thread, request);
  CHECK(ptrace(static_cast<__ptrace_request>(request), thread.tid, nullptr, int64_t{signal}) == 0 || errno == ESRCH);
  return wait(status);
}

// A poll in a busy loop takes time although it has a result, and so can end the turn. Another thread could then consume
// that result, and the poll would block in the kernel. Returns true if the turn ends only after the call.
bool Runner::FinishesPollFirst(Thread& thread) {
  const bool is_passed = thread.at_call && !thread.answer.has_value();
  if (!is_passed || thread.busy_polls <= VirtualClock::kPollsUntilBusy || !IsPollCall(thread.regs.call())) return false;
  if (!limits_.TimeIsUp() && NextSignal(node_) > node_.now()) return false;
  PROBE("scheduler: a poll finishes first");
  thread.stops_at_exit = true;
  return true;
}

// `runnable` is the length of the queue before this stop. A call that the kernel has yet to make is checked at its
// exit.
bool Runner::YieldsToWoken(Thread& thread, size_t runnable) {
  if (node_.machine == nullptr || !node_.machine->watches_wake_ups() || !node_.killed.empty()) return false;
  if (thread.at_call && !thread.answer.has_value()) {
    const bool may_wake = node_.probe_needed || thread.regs.call() == SYS_close;
    if (may_wake && thread.leaving == Leaving::kNot) thread.stops_at_exit = node_.probe_needed = true;
    return false;
  }
  if (node_.probe_needed) ProbeHeld();
  if (node_.run_queue.size() <= runnable || !node_.machine->RunsWokenFirst(thread)) return false;
  PROBE("scheduler: a woken thread runs first");
  node_.run_queue.push_back(&thread);
  return true;
}

Turn Runner::RunThread(Thread& thread) {
  calls_.ResetCallCount();
  thread.free_polls = FreePollsOf(node_, thread);
  ++node_.turns;
  ShowClock(node_, thread);
  ResetWorkCounter(node_);
  SetComputing(node_, thread, true);
  if (node_.lines != nullptr) node_.lines->BeginTurn(thread);
  if (IsLateForTurn(node_, thread)) return Turn::kLate;
  BeginTurn();
  if (thread.call_is_new) {
    thread.call_is_new = false;
    const size_t runnable = node_.run_queue.size();
    if (const std::optional<Turn> ended = calls_.OnCall(thread)) return *ended;
    if (YieldsToWoken(thread, runnable)) return Turn::kYielded;
    if (!FinishesPollFirst(thread) && limits_.TimeIsUp()) return Turn::kCutOff;
  }
  if (!calls_.PrepareCall(thread)) return Turn::kHeld;
  thread.yielded = false;
  steps_left_ = StepsUntilPreempted(node_, PreemptionPoint::kTurn);
  return RunUntilTurnEnds(thread);
}

// Lets the thread run until it stops, with `status` as of waitpid(2). If it does not, its turn has ended.
std::optional<Turn> Runner::RunToStop(Thread& thread, int* status) {
  const auto step = [&] {
    while (ResumeAndWait(thread, PTRACE_SINGLESTEP, 0, status) && IsLateInterruption(*status)) {
    }
  };
  if (node_.lines != nullptr && node_.lines->StepOver(thread, IsStepped(thread), step)) {
    return node_.stuck.has_value() ? std::optional(Turn::kStuck) : std::nullopt;
  }
  const int signal = std::exchange(thread.signal, 0);
  const bool has_stopped = ResumeAndWait(thread, PrepareToContinue(thread, signal), signal, status);
  thread.work.trapped_reads = node_.clock.page->trapped_reads;
  calls_.CountFastPathCalls(thread, CloseDesk(node_, thread));
  if (has_stopped) {
    if (thread.state == ThreadState::kHeld) return Turn::kHeld;
    return std::nullopt;
  }
  if (!node_.stuck.has_value()) {
    OnDeath(node_, thread, 0);
    return Turn::kDied;
  }
  *node_.stuck = ThreadText(thread);
  return Turn::kStuck;
}

Turn Runner::RunUntilTurnEnds(Thread& thread) {
  bool is_stepping = false;  // the last stop was the end of a step
  for (;;) {
    int status = 0;
    const bool is_atomic = is_stepping && StepAtomically(thread.tid, &status);
    if (!is_atomic) {
      if (const std::optional<Turn> ended = RunToStop(thread, &status)) return *ended;
      if (IsLateInterruption(status)) continue;
      const auto stop = node_.lines == nullptr ? LineStops::Stop::kOther : node_.lines->OnStop(thread, status);
      if (stop == LineStops::Stop::kPaused) {
        CountStop(thread);
        return Turn::kLate;
      }
      if (stop == LineStops::Stop::kHandled) continue;
    }
    is_stepping = is_atomic ? status == 0 : IsStep(thread, status);
    if (is_stepping) {
      if (!IsStepped(thread)) {
        LeaveSingleStep(thread);
        is_stepping = false;
        continue;
      }
      const std::optional<Turn> ended = OnStep(thread);
      if (!ended.has_value()) continue;
      ++node_.stops;  // the steps may have made a call that consumed what a woken thread waits for
      return *ended;
    }
    CountStop(thread);
    const bool is_bytecode = status >> 8 == SIGTRAP && IsAtBytecodeStop(thread);
    const int64_t before = node_.now();
    const size_t runnable = node_.run_queue.size();
    if (const std::optional<Turn> ended = is_bytecode ? OnBytecode(thread) : OnStop(thread, status)) return *ended;
    if (is_bytecode && node_.now() == before) continue;  // a stop for a look must change nothing
    const bool only_closes = calls_.TakeOnlyCloses();
    if (!is_bytecode && YieldsToWoken(thread, runnable)) return Turn::kYielded;
    if (only_closes) continue;
    if (const std::optional<Turn> ended = AfterStop(thread, status)) return *ended;
  }
}

std::optional<Turn> Runner::AfterStop(Thread& thread, int status) {
  // The kernel takes a killed process apart in real time. Nobody runs until that is done.
  if (!node_.killed.empty()) {
    node_.run_queue.push_front(&thread);
    return Turn::kYielded;
  }
  if (status >> 16 != 0) steps_left_ = StepsUntilPreempted(node_, PreemptionPoint::kCall);
  if (FinishesPollFirst(thread)) return std::nullopt;
  if (limits_.TimeIsUp()) return Turn::kCutOff;
  if (limits_.IsGivenUp(thread)) return Turn::kStuck;
  if (NextSignal(node_) <= node_.now() && FireDue(node_) && !(node_.run_queue.empty() && node_.killed.empty())) {
    node_.run_queue.push_back(&thread);
    return Turn::kYielded;
  }
  const bool was_emulated = status >> 8 == SIGILL && thread.signal == 0;
  // Only where its call was answered: one that is yet to be made may block once others have run.
  if (node_.now() >= node_.clock.turn_end && (thread.answer.has_value() || was_emulated)) {
    if (!was_emulated) CountTurnOfReads(node_, thread, node_.clock.page->reads - reads_before_turn_);
    if (PROBE_IF("scheduler: a turn of clock reads ends", !IsAlone(node_))) {
      node_.run_queue.push_back(&thread);
      return Turn::kYielded;
    }
    BeginTurn();
  }
  if (!calls_.PrepareCall(thread)) return Turn::kHeld;
  return std::nullopt;
}

std::optional<Turn> Runner::OnStep(Thread& thread) {
  CountProbeStep(node_, thread);
  if (thread.work.steps_to_fast_read > 0) --thread.work.steps_to_fast_read;
  if (!thread.lateness.planned.empty() && IsLateAfterStep(node_, thread)) return Turn::kLate;
  if (steps_left_ == 0 || --steps_left_ > 0) return std::nullopt;
  node_.run_queue.push_back(&thread);
  return Turn::kPreempted;
}

// Python has run so many bytecodes that its time moves, or that a pause begins.
std::optional<Turn> Runner::OnBytecode(Thread& thread) {
  const int64_t before = node_.now();
  if (IsLateAtBytecode(node_, thread)) return Turn::kLate;
  if (node_.now() == before || IsAlone(node_)) return std::nullopt;
  PROBE("scheduler: bytecodes end a turn");
  node_.run_queue.push_back(&thread);
  return Turn::kYielded;
}

std::optional<Turn> Runner::OnStop(Thread& thread, int status) {
  if (WIFEXITED(status) || WIFSIGNALED(status)) {
    OnDeath(node_, thread, status);
    return Turn::kDied;
  }
  const int signal = WSTOPSIG(status);
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP:
      return calls_.OnCall(thread);
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK:
      return OnBirth(thread, status >> 16);
    case PTRACE_EVENT_EXEC:
      OnExec(node_, thread);
      return std::nullopt;
    case 0:
      if (signal == (SIGTRAP | 0x80)) {
        calls_.OnCallExit(thread);
      } else {
        OnSignal(thread, signal);
      }
      if (!thread.process->stopped) return std::nullopt;
      node_.run_queue.push_back(&thread);
      return Turn::kYielded;
    default:
      return std::nullopt;  // other events (group stops) need nothing but to go on
  }
}

std::optional<Turn> Runner::OnBirth(Thread& thread, int event) {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, thread.tid, nullptr, &message);
  const pid_t born = static_cast<pid_t>(message);
  int status;
  // Its first stop may have come before this event; either way it is waited for here, and only here.
  if (!waiter_.WaitFor(born, &status) || !AddBorn(node_, thread, born, event)) return std::nullopt;
  return Turn::kHeld;
}

void Runner::OnSignal(Thread& thread, int signal) {
  if (signal == SIGSEGV && HandleGuardFault(node_, thread)) return;
  const bool may_be_ours = signal == SIGILL || (signal == SIGSEGV && thread.counter_faults);
  if (may_be_ours && thread.regs.Read(thread.tid) && EmulateInstruction(node_, thread, signal)) {
    if (node_.trace != nullptr) node_.trace->Note(node_, thread, "--- an instruction that reads the machine ---");
    return;
  }
  if (node_.trace != nullptr) node_.trace->Note(node_, thread, absl::StrCat("--- ", SignalName(signal), " ---"));
  RepeatInterruptedCall(thread);
  KeepInterruptedCode(thread);
  if (StopForJobControl(node_, thread, signal)) return;
  RecordIfCrash(node_, thread, signal);
  const bool leaves = thread.process->code_changes_unseen || thread.process->shares_memory;
  if (leaves && IsFatal(thread, signal)) PrepareEnd(node_, *thread.process);
  node_.calls.Add(uint64_t{thread.ordinal} << 16 | 0xff00u | static_cast<uint64_t>(signal));
  if (node_.config->keep_calls > 0) LogCall(thread, kSignalCall + static_cast<uint32_t>(signal), 0);
  siginfo_t info;
  const bool of_interest = !node_.signal_timers.empty() || !node_.pid_namespace;
  if (of_interest && ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) == 0 &&
      (SettleOverrun(node_, &info) || (!node_.pid_namespace && HideSender(node_, &info)))) {
    ptrace(PTRACE_SETSIGINFO, thread.tid, nullptr, &info);
  }
  thread.signal = signal;
}

// Makes held threads runnable whose wait is over. True if there were any.
bool Runner::ProbeHeld() {
  if (node_.probe_needed && node_.awaits_packets) AwaitPackets();
  if (node_.probe_needed) ++node_.changes;
  node_.probe_needed = false;
  AskForHeld(node_);
  bool any = false;
  for (const auto& thread : node_.threads) {
    if (thread->state != ThreadState::kHeld) continue;
    Call call = CallOf(node_, *thread, thread->wait.get());
    if (!thread->wait->Ready(call)) continue;
    thread->wait->found_ready_at = node_.stops;
    WakeToRetry(node_, *thread);
    any = true;
  }
  return any;
}

// Collects the output of a node in which no thread can run. True if that may have made room for one that waits for it.
bool Runner::MadeRoom() {
  const bool logs = node_.err.IsInUse();
  const std::optional<bool> known = node_.out.HasBytesAfter(node_.turns);
  const auto [has_lines, has_log] = known  ? std::pair(*known, node_.err.HasBytesAfter(node_.turns).value_or(true))
                                    : logs ? node_.out.HaveBytes(node_.err)
                                           : std::pair(true, false);
  for (OutputPipe* pipe : {&node_.out, &node_.err}) pipe->NoteBytes(node_.turns, false);
  const bool was_full = has_lines && node_.out.WasFull(node_.out.Drain());
  const bool log_was_full = has_log && node_.err.WasFull(node_.err.Drain());
  return (was_full || log_was_full) && !limits_.IsOverOutputLimit() && ProbeHeld();
}

// What comes from outside comes by the wall clock. A node that waits for it is given a moment before it counts as
// quiescent. True if a thread can run.
bool Runner::WaitForOutside() {
  if (!node_.reaches_outside) return false;
  PROBE("scheduler: a wait for the outside");
  constexpr int kLooks = 100;
  for (int i = 0; i < kLooks; ++i) {
    usleep(1000);
    if (ProbeHeld()) return true;
  }
  return false;
}

// Threads that can still run since the last step have had their turn. Those that its end wakes, by a message or a
// deadline, go first.
void Runner::StartWithTheWoken() {
  if (node_.run_queue.empty()) return;
  std::deque<Thread*> before;
  before.swap(node_.run_queue);
  FireDue(node_);
  ReapKilled(node_);
  ProbeHeld();
  node_.run_queue.insert(node_.run_queue.end(), before.begin(), before.end());
}

bool Runner::Run() {
  StartWithTheWoken();
  // If all that runnable threads do is yield, they wait for time or a message: quiescent.
  size_t yields = 0;
  while (!IsOver()) {
    FireDue(node_);
    if (!node_.killed.empty()) {
      ReapKilled(node_);
      continue;
    }
    if (node_.run_queue.empty()) TakeKernelSignals(node_);
    if (node_.run_queue.empty()) {
      if (!ProbeHeld() && !MadeRoom() && !WaitForOutside()) return false;
      continue;
    }
    if (OnlyYieldersRun(node_, yields)) return false;
    PickNext(node_);
    Thread& thread = *node_.run_queue.front();
    node_.run_queue.pop_front();
    if (thread.state != ThreadState::kRunnable) continue;
    if (thread.process->stopped) {
      node_.parked.push_back(&thread);
      continue;
    }
    if (limits_.IsGivenUp(thread)) return false;
    const int64_t before = node_.now();
    const uint64_t calls_before = node_.call_count;
    node_.running = &thread;
    const Turn turn = RunThread(thread);
    node_.running = nullptr;
    UpdateComputing(node_, thread);
    if (node_.watch != nullptr) node_.watch->EndTurn(thread);
    const bool only_yielded = thread.yielded && node_.now() - before <= kTick && node_.call_count - calls_before <= 1;
    if (turn != Turn::kPreempted && turn != Turn::kLate) {
      yields = only_yielded ? yields + 1 : 0;
      NoteTurn(thread, only_yielded);
    }
    if (turn == Turn::kCutOff) {
      if (std::find(node_.run_queue.begin(), node_.run_queue.end(), &thread) == node_.run_queue.end()) {
        node_.run_queue.push_back(&thread);
      }
      return true;
    }
    ReapKilled(node_);
    if (node_.runner != nullptr && node_.runner->has_just_ended()) return true;
    // Counted work may have used up the step. It must end here, and not between the next thread's check that a call
    // cannot block and the call itself.
    const bool counts_work = node_.spec->command.has_value() || node_.config->PausesAnywhere();
    const bool took_time = ChargeShortTurn(node_, thread) || turn == Turn::kYielded || turn == Turn::kLate;
    if (counts_work && took_time && !IsOver() && limits_.TimeIsUp()) return true;
    ForgetTheDead(node_);
    if (!node_.probe_needed) continue;
    TakeKernelSignals(node_);
    ProbeHeld();
  }
  return false;
}

}  // namespace

bool RunUntilQuiescent(NodeState& node, Watchdog& watchdog, const StartDelays& start_delays) {
  const bool cut_off = Runner(node, watchdog, start_delays).Run();
  const bool is_quiescent = !cut_off && node.run_queue.empty() && !node.death.has_value() && !node.stuck.has_value();
  if (is_quiescent) {
    NoteRest(node);
  } else {
    node.out.Drain();
    node.err.Drain();
  }
  if (is_quiescent || node.out.has_line() || !node.err.bytes().empty()) node.last_progress.wall_time = 0;
  return cut_off;
}

}  // namespace gyre
