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
// Longer than 600 lines: a turn is one machine, whose states are the thread's.
//
// With a chooser (--thread-schedule) the order is another one for each seed: thread_order.cc, late_threads.cc.
//
// Left out: preemption without a chooser. A thread that computes without calls runs until it makes one; endless_loop.cc
// and the watchdog see to those that never do.
#include "sim/host/threads/scheduler.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/calls/call_filter.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/call_table.h"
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
#include "sim/host/code/bytecode_counter.h"
#include "sim/host/code/counter_fault.h"
#include "sim/host/code/image.h"
#include "sim/host/code/vdso_page.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/threads/endless_loop.h"
#include "sim/host/threads/late_threads.h"
#include "sim/host/threads/pause_watch.h"
#include "sim/host/threads/thread_lives.h"
#include "sim/host/threads/thread_order.h"
#include "sim/host/threads/watchdog.h"
#include "sim/host/threads/yielders.h"
#include "sim/host/tracee/deadlines.h"
#include "sim/host/tracee/place.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

// Calls after which a thread gives way to runnable peers: one that never blocks may be waiting for what they do.
// Only those of the call digest count, so that clock reads that make no call change nothing.
constexpr uint64_t kCallsATurn = 64;
constexpr uint64_t kCallsATurnWithPauses = 1024;
// Virtual time between two looks at the output of a node that never blocks.
constexpr int64_t kBetweenLooks = 1'000'000;
// How far L moves in the turn of a thread that reads clocks and makes no other call: it, too, may be waiting for what
// runnable peers do. Go's collector waits so where there are several processors.
constexpr int64_t kLongestTurn = 200'000;

// What a thread's turn ended with.
enum class Turn : uint8_t {
  kHeld,
  kYielded,
  kPreempted,
  kLate,     // runnable, and in no queue until its pause ends
  kDied,
  kCutOff,   // still runnable: the node's time is up
  kStuck,
};

class Runner {
 public:
  Runner(NodeState& node, Watchdog& watchdog)
      : node_(node), watchdog_(watchdog), patience_(node.config->step_wall_limit.ns()), start_(node.now()) {}

  bool Run();

 private:
  Turn RunThread(Thread& thread);
  Turn RunUntilTurnEnds(Thread& thread);
  std::optional<Turn> RunToStop(Thread& thread, int* status);
  bool PrepareCall(Thread& thread);
  bool EndWait(Thread& thread);
  bool Continue(Thread& thread);
  void ServeWriter(pid_t process, pid_t tid);
  bool HasCompany(const Thread& thread) const;
  bool LookAt(Thread& thread, std::optional<RunTime>* time, int* status);
  bool WaitFor(pid_t tid, int* status);
  bool WaitForExec(Thread& thread, int* status);
  // Each returns how the turn has ended; nothing if the thread goes on.
  std::optional<Turn> OnStop(Thread& thread, int status);
  std::optional<Turn> OnStep(Thread& thread);
  std::optional<Turn> OnBytecode(Thread& thread);
  std::optional<Turn> OnCall(Thread& thread);
  std::optional<Turn> Apply(Thread& thread, const Outcome& outcome, const CallRow& row);
  std::optional<Turn> OnBirth(Thread& thread, int event);
  void OnCallExit(Thread& thread);
  void OnSignal(Thread& thread, int signal);
  bool ProbeHeld();
  bool IsStep(const Thread& thread, int status) const;
  void LogCall(const Thread& thread, uint32_t call, uint64_t outcome) {
    if (node_.call_log.size() < node_.config->keep_calls) {
      node_.call_log.push_back({node_.now(), thread.ordinal, call, outcome});
    }
  }
  bool WaitForOutside();
  bool IsOnlyTraced(Thread& thread, const CallRow* row);
  // Which calls stop for what the node is and what its faults need.
  FilterOptions Filter() const {
    const DiskUse& use = node_.config->disk_use;
    return {.virtual_pids = !node_.pid_namespace,
            .file_changes = use.changes,
            .file_reads = use.reads,
            .owners = node_.spec->command.has_value(),
            .published = node_.config->PublishesPortsTo(*node_.spec)};
  }
  bool SeesAll() const { return node_.trace != nullptr && node_.trace->sees_all(); }
  // The watchdog's questions, asked only now and then: is the step to be given up?
  bool IsWallTimeUp(pid_t process, pid_t thread) {
    const volatile int* interrupted = node_.config->interrupted;
    return patience_.IsOver(process, thread) || (interrupted != nullptr && *interrupted != 0 && patience_.IsTried());
  }
  bool IsGivenUp(const Thread& thread);
  bool IsOver() const { return node_.death.has_value() || node_.stuck.has_value(); }
  bool IsOverOutputLimit() const { return node_.out.bytes().size() > node_.spec->limits.output_bytes; }
  bool TimeIsUp();
  void StartWithTheWoken();
  bool MadeRoom();
  // Whether no other thread could run now.
  bool IsAlone() const {
    return node_.run_queue.empty() && !node_.probe_needed && NextDeadline(node_) > node_.now();
  }
  bool IsStepped(const Thread& thread) const {
    const bool is_watched = node_.watch != nullptr && node_.watch->wants_steps();
    return steps_left_ > 0 || !thread.lateness.planned.empty() || is_watched;
  }
  bool HasMadeItsCalls();
  void BeginTurn() {
    node_.clock.turn_end = node_.now() + kLongestTurn;
    node_.SetClockRate();
  }

  NodeState& node_;
  Watchdog& watchdog_;
  Patience patience_;
  SharedCounterFaults counter_faults_;
  const int64_t start_;
  uint64_t calls_of_turn_ = 0;
  bool only_closes_ = false;  // the running thread has stopped for our copies of descriptors alone
  int64_t steps_left_ = 0;  // single steps until the running thread is preempted; 0: it is not
};

// Makes room for a thread that is blocked by a full pipe of ours, the one thing that it can wait for in the kernel,
// and does so again while it goes on writing. A pipe is drained at no other time while a thread runs: how full it is
// must not follow from the wall clock.
void Runner::ServeWriter(pid_t process, pid_t tid) {
  constexpr int kMostDrains = 1000;  // then the step's time is looked at
  constexpr int kLooks = 100;
  constexpr useconds_t kBetween = 20;
  int looks_left = 1;
  for (int drains = 0; drains < kMostDrains && looks_left > 0 && !IsOverOutputLimit(); --looks_left) {
    const bool is_full = node_.out.IsFull() || node_.err.IsFull();
    if (is_full && StatusField(process, tid, "State").starts_with('S')) {
      node_.out.DrainIfFull();
      node_.err.DrainIfFull();
      ++drains;
      looks_left = kLooks;
    }
    siginfo_t news{};
    waitid(P_PID, static_cast<id_t>(tid), &news, WEXITED | WSTOPPED | WNOHANG | WNOWAIT | __WALL);
    if (news.si_pid != 0) return;
    if (looks_left > 1) usleep(kBetween);
  }
}

// Whether anybody else could change the memory that the thread sees.
bool Runner::HasCompany(const Thread& thread) const {
  return std::any_of(node_.threads.begin(), node_.threads.end(), [&](const auto& other) {
    const bool sees = other->process == thread.process || thread.process->shares_memory;
    return sees && other.get() != &thread && other->state != ThreadState::kDead;
  });
}

// Now and then looks what a thread does that makes no call for long. True if that ended its run: by a stop with
// `status`, or since it is held.
bool Runner::LookAt(Thread& thread, std::optional<RunTime>* time, int* status) {
  if (!time->has_value()) time->emplace(thread);
  if (!HasCompany(thread)) return false;
  const bool must_give_way = (*time)->IsLongerThan(node_.config->step_wall_limit.ns() / 4) &&
                             patience_.IsOver(thread.process->pid, thread.tid);
  if (!must_give_way && !(*time)->IsToBeLookedAt()) return false;
  switch (LookForEndlessLoop(thread, **time, node_.turns, must_give_way, status)) {
    case Found::kNothing:
      return false;
    case Found::kStop:
      return true;
    case Found::kCountingLoop:
      thread.regs.Read(thread.tid);
      node_.FindLeak("loop", "counting-loop", {}, &thread);
      patience_ = Patience(node_.config->step_wall_limit.ns());
      [[fallthrough]];
    case Found::kEndlessLoop:
      HoldInLoop(node_, thread);
      return true;
  }
  return false;
}

bool Runner::WaitFor(pid_t tid, int* status) {
  std::optional<RunTime> time;
  for (;;) {
    watchdog_.BeginWait();
    const pid_t got = waitpid(tid, status, __WALL);
    const int error = errno;
    watchdog_.EndWait();
    if (got == tid) return true;
    if (got < 0 && error != EINTR) return false;
    // Interrupted: the thread has been running for a while, or it is a leader that died of a signal and waits for
    // its siblings to be collected.
    const auto running = node_.by_tid.find(tid);
    const pid_t process = running == node_.by_tid.end() ? tid : running->second->process->pid;
    if (running != node_.by_tid.end()) ReapSiblings(node_, *running->second, WNOHANG);
    ServeWriter(process, tid);
    // Asked before the look, which makes a thread in a loop give way if the time is up, and takes time itself.
    const bool is_time_up = IsWallTimeUp(process, tid);
    if (running != node_.by_tid.end() && LookAt(*running->second, &time, status)) return true;
    if (IsOverOutputLimit() || is_time_up) {
      node_.stuck = "";
      return false;
    }
  }
}

// A thread that is not the leader execs: it stops as itself if that fails, else as the leader, after the deaths of
// all other threads of its process were reported.
bool Runner::WaitForExec(Thread& thread, int* status) {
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
    if (got < 0 && IsWallTimeUp(thread.process->pid, thread.tid)) {
      node_.stuck = "";
      return false;
    }
  }
}

// Decides on what a thread that gets its turn has to do with its call. False if it has to be held again.
bool Runner::PrepareCall(Thread& thread) {
  if (thread.loop_steps > 0) {  // It was held in a loop, at no call.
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

// Its wait was over when it was woken. Somebody may have taken what made it ready since then, so its handler decides
// again, with the deadline that it had.
bool Runner::EndWait(Thread& thread) {
  const std::unique_ptr<Wait> waited = std::move(thread.wait);
  Call call = CallOf(node_, thread, waited.get());
  if (waited->interrupted && SettleInterrupt(call)) {
    if (!thread.answer.has_value() && SeesAll()) thread.stops_at_exit = true;
    return true;
  }
  const CallRow* row = FindCall(call.nr, call.args);
  CHECK(row != nullptr && row->handler != nullptr);
  Outcome outcome = row->handler(call);
  if (outcome.kind == Outcome::Kind::kHold) {
    thread.wait->deadline = waited->deadline;
    thread.wait->of_real_time = waited->of_real_time;
    thread.wait->armed = waited->armed;
    thread.state = ThreadState::kHeld;
    return false;
  }
  // Its turn has just come: nobody goes before it once more.
  if (outcome.kind == Outcome::Kind::kYieldPass) outcome.kind = Outcome::Kind::kPass;
  if (outcome.kind == Outcome::Kind::kYieldReturn) outcome.kind = Outcome::Kind::kReturn;
  Apply(thread, outcome, *row);
  return true;
}

// A single step that we asked for, and no trap of the program's own.
bool Runner::IsStep(const Thread& thread, int status) const {
  siginfo_t info;
  return node_.config->choose != nullptr && WIFSTOPPED(status) && status >> 8 == SIGTRAP &&
         ptrace(PTRACE_GETSIGINFO, thread.tid, nullptr, &info) == 0 &&
         IsSingleStep(info);
}

// A step is reported although no more are to be made: it was one over a call, or the thread saved its flags while it
// was stepped (PUSHF shows the trap flag) and restored them since. Left alone it would stop at each instruction.
void LeaveSingleStep(Thread& thread) {
  if (thread.regs.Read(thread.tid)) thread.regs.ClearTrapFlag();
}

bool Runner::Continue(Thread& thread) {
  const int signal = thread.signal;
  thread.signal = 0;
  if (thread.at_call && !node_.pid_namespace) {
    Call call = CallOf(node_, thread);
    TranslatePids(call);
  }
  DropCopiesBeforeRun(thread, signal);
  counter_faults_.Follow(thread);
  const bool to_exit = thread.stops_at_exit || !thread.at_exit.empty();
  const auto request = to_exit ? PTRACE_SYSCALL : IsStepped(thread) ? PTRACE_SINGLESTEP : PTRACE_CONT;
  if (request == PTRACE_CONT) OpenDesk(node_, thread, kCallsATurn - std::min(calls_of_turn_, kCallsATurn));
  thread.stops_at_exit = false;
  thread.at_call = false;
  thread.regs.WriteChanges(thread.tid);  // fails if it has died: its death is reported next
  return ptrace(request, thread.tid, nullptr, reinterpret_cast<void*>(static_cast<long>(signal))) == 0 ||
         errno == ESRCH;
}

Turn Runner::RunThread(Thread& thread) {
  calls_of_turn_ = 0;
  thread.free_polls = FreePollsOf(node_, thread);
  ++node_.turns;
  ShowClock(node_, thread);
  if (IsLateForTurn(node_, thread)) return Turn::kLate;
  BeginTurn();
  if (thread.call_is_new) {
    thread.call_is_new = false;
    if (const std::optional<Turn> ended = OnCall(thread)) return *ended;
    if (TimeIsUp()) return Turn::kCutOff;
  }
  if (!PrepareCall(thread)) return Turn::kHeld;
  thread.yielded = false;
  steps_left_ = StepsUntilPreempted(node_, PreemptionPoint::kTurn);
  return RunUntilTurnEnds(thread);
}

// Lets the thread run until it stops, with `status` as of waitpid(2). If it does not, its turn has ended.
std::optional<Turn> Runner::RunToStop(Thread& thread, int* status) {
  CHECK(Continue(thread));
  if (thread.leaving == Leaving::kGroup) ReapSiblings(node_, thread, 0);
  const bool leaves_leader = thread.leaving == Leaving::kExec && thread.tid != thread.process->pid;
  const bool has_stopped = leaves_leader ? WaitForExec(thread, status) : WaitFor(thread.tid, status);
  calls_of_turn_ += CloseDesk(node_, thread);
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
    }
    is_stepping = is_atomic ? status == 0 : IsStep(thread, status);
    if (is_stepping) {
      if (!IsStepped(thread)) {
        LeaveSingleStep(thread);
        is_stepping = false;
        continue;
      }
      if (const std::optional<Turn> ended = OnStep(thread)) return *ended;
      continue;
    }
    ++node_.stops;
    thread.loop_steps = 0;
    if (node_.awaits_packets) AwaitPackets();
    const bool is_bytecode = status >> 8 == SIGTRAP && IsAtBytecodeStop(thread);
    const int64_t before = node_.now();
    if (const std::optional<Turn> ended = is_bytecode ? OnBytecode(thread) : OnStop(thread, status)) return *ended;
    if (is_bytecode && node_.now() == before) continue;  // a stop for a look must change nothing
    if (std::exchange(only_closes_, false)) continue;
    // The kernel takes a killed process apart in real time. Nobody runs until that is done.
    if (!node_.killed.empty()) {
      node_.run_queue.push_front(&thread);
      return Turn::kYielded;
    }
    if (status >> 16 != 0) steps_left_ = StepsUntilPreempted(node_, PreemptionPoint::kCall);
    if (TimeIsUp()) return Turn::kCutOff;
    if (IsGivenUp(thread)) return Turn::kStuck;
    if (NextSignal(node_) <= node_.now() && FireDue(node_) && !(node_.run_queue.empty() && node_.killed.empty())) {
      node_.run_queue.push_back(&thread);
      return Turn::kYielded;
    }
    // Only where its call was answered: one that is yet to be made may block once others have run.
    if (node_.now() >= node_.clock.turn_end && thread.answer.has_value()) {
      if (!IsAlone()) {
        node_.run_queue.push_back(&thread);
        return Turn::kYielded;
      }
      BeginTurn();
    }
    if (!PrepareCall(thread)) return Turn::kHeld;
  }
}

std::optional<Turn> Runner::OnStep(Thread& thread) {
  if (node_.watch != nullptr && node_.watch->wants_steps()) node_.watch->Stepped(thread);
  if (!thread.lateness.planned.empty() && IsLateAfterStep(node_, thread)) return Turn::kLate;
  if (steps_left_ == 0 || --steps_left_ > 0) return std::nullopt;
  node_.run_queue.push_back(&thread);
  return Turn::kPreempted;
}

// Python has run so many bytecodes that its time moves, or that a pause begins.
std::optional<Turn> Runner::OnBytecode(Thread& thread) {
  const int64_t before = node_.now();
  if (IsLateAtBytecode(node_, thread)) return Turn::kLate;
  if (node_.now() == before || IsAlone()) return std::nullopt;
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
      return OnCall(thread);
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK:
      return OnBirth(thread, status >> 16);
    case PTRACE_EVENT_EXEC:
      OnExec(node_, thread);
      return std::nullopt;
    case 0:
      if (signal == (SIGTRAP | 0x80)) {
        OnCallExit(thread);
      } else {
        OnSignal(thread, signal);
      }
      return std::nullopt;
    default:
      return std::nullopt;  // other events (group stops) need nothing but to go on
  }
}

// The kernel has made the call. The actions run in the opposite order, so that each finds the call as it was when the
// action was added.
void Runner::OnCallExit(Thread& thread) {
  if (!thread.regs.Read(thread.tid)) return;
  Call call = CallOf(node_, thread);
  while (!thread.at_exit.empty()) {
    ExitAction action = std::move(thread.at_exit.back());
    thread.at_exit.pop_back();
    action(call);
  }
  if (node_.trace != nullptr) node_.trace->End(node_, thread, call.result(), "passed");
}

// Reports the call to the trace. True if it stopped for that alone, and is made or refused as if it had not.
bool Runner::IsOnlyTraced(Thread& thread, const CallRow* row) {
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

// Counts a call. True if the thread is to give way before it.
bool Runner::HasMadeItsCalls() {
  const bool others_wait = !node_.run_queue.empty() || node_.probe_needed;
  if (node_.config->late == Duration()) return ++calls_of_turn_ > kCallsATurn && others_wait;
  // Here pauses change the order. A turn that ended by a count would make pauses long before seem to matter.
  calls_of_turn_ = others_wait && node_.live_threads > 1 ? calls_of_turn_ + 1 : 0;
  return calls_of_turn_ > kCallsATurnWithPauses;
}

std::optional<Turn> Runner::OnCall(Thread& thread) {
  if (!thread.regs.Read(thread.tid)) return std::nullopt;
  thread.at_call = true;
  thread.leaving = Leaving::kNot;
  Call call = CallOf(node_, thread);
  const CallRow* row = FindCall(call.nr, call.args);
  ConsiderDetour(call);
  only_closes_ = row != nullptr && row->stops_for == StopsFor::kCopies && !SeesAll();
  if (only_closes_) return std::nullopt;
  if (node_.trace != nullptr && IsOnlyTraced(thread, row)) return std::nullopt;
  if (node_.spec->limits.memory_bytes != 0 && IsMemoryCall(call.nr)) {
    call.AtExit(ReportRefusedMemory);
    // Only its failure is of interest, unless it also maps code.
    if (!IsWatched(call.nr, call.args, Filter())) return std::nullopt;
  }
  CHECK(row != nullptr && row->handler != nullptr);
  if (row->digested && HasMadeItsCalls()) {
    thread.call_is_new = true;
    node_.run_queue.push_back(&thread);
    return Turn::kYielded;
  }
  if (IsLateForCall(node_, thread)) {
    thread.call_is_new = true;
    return Turn::kLate;
  }
  return Apply(thread, row->handler(call), *row);
}

// Gives effect to what a handler has decided.
std::optional<Turn> Runner::Apply(Thread& thread, const Outcome& outcome, const CallRow& row) {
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
      AlertMonitor(node_, thread);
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
  if (IsAlone() && !thread.yielded && !thread.process->stopped && !TimeIsUp()) return std::nullopt;
  node_.run_queue.push_back(&thread);
  return TimeIsUp() ? Turn::kCutOff : Turn::kYielded;
}

std::optional<Turn> Runner::OnBirth(Thread& thread, int event) {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, thread.tid, nullptr, &message);
  const pid_t born = static_cast<pid_t>(message);
  int status;
  // Its first stop may have come before this event; either way it is waited for here, and only here.
  if (!WaitFor(born, &status) || !AddBorn(node_, thread, born, event)) return std::nullopt;
  return Turn::kHeld;
}

void Runner::OnSignal(Thread& thread, int signal) {
  const bool may_be_ours = signal == SIGILL || (signal == SIGSEGV && thread.counter_faults);
  if (may_be_ours && thread.regs.Read(thread.tid) && EmulateInstruction(node_, thread, signal)) {
    if (node_.trace != nullptr) node_.trace->Note(node_, thread, "--- an instruction that reads the machine ---");
    return;
  }
  if (node_.trace != nullptr) node_.trace->Note(node_, thread, absl::StrCat("--- ", SignalName(signal), " ---"));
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

// Whether the step ends here although a thread can run: its time is up, or a node that runs on and on has written
// something, which must not wait until it blocks, or has another thread that can run.
bool Runner::TimeIsUp() {
  if (node_.now() <= start_ || node_.now() < node_.clock.look_at) return false;
  node_.out.Drain();
  if (node_.out.has_line() || IsOverOutputLimit() || node_.now() >= node_.clock.until) return true;
  // Others that can run do so in the next step.
  if (!node_.run_queue.empty() || NextDeadline(node_) <= node_.now()) return true;
  patience_ = Patience(node_.config->step_wall_limit.ns());  // its time moves
  node_.clock.silent_until = node_.now();
  node_.clock.look_at = std::min(node_.clock.until, node_.now() + kBetweenLooks);
  node_.SetClockRate();
  return false;
}

// Collects the output of a node in which no thread can run. True if that may have made room for one that waits for it.
bool Runner::MadeRoom() {
  const auto [has_lines, has_log] = node_.err.IsInUse() ? node_.out.HaveBytes(node_.err) : std::pair(true, false);
  const bool was_full = has_lines && node_.out.WasFull(node_.out.Drain());
  const bool log_was_full = has_log && node_.err.WasFull(node_.err.Drain());
  return (was_full || log_was_full) && !IsOverOutputLimit() && ProbeHeld();
}

// A step may also take for ever because its threads make one call after another, each of them soon done, or because
// they are found ready again and again and never run.
bool Runner::IsGivenUp(const Thread& thread) {
  if (!watchdog_.TakeMoment() || !IsWallTimeUp(thread.process->pid, thread.tid)) return false;
  node_.stuck = ThreadText(thread);
  return true;
}

// What comes from outside comes by the wall clock. A node that waits for it is given a moment before it counts as
// quiescent. True if a thread can run.
bool Runner::WaitForOutside() {
  if (!node_.reaches_outside) return false;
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
    if (IsGivenUp(thread)) return false;
    const int64_t before = node_.now();
    const uint64_t calls_before = node_.call_count;
    const Turn turn = RunThread(thread);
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
    ForgetTheDead(node_);
    if (!node_.probe_needed) continue;
    TakeKernelSignals(node_);
    ProbeHeld();
  }
  return false;
}

}  // namespace

bool RunUntilQuiescent(NodeState& node, Watchdog& watchdog) {
  const bool cut_off = Runner(node, watchdog).Run();
  const bool is_quiescent = !cut_off && node.run_queue.empty() && !node.death.has_value() && !node.stuck.has_value();
  if (!is_quiescent) {
    node.out.Drain();
    node.err.Drain();
  }
  return cut_off;
}

}  // namespace gyre
