// Signals within a node. The supervisor queues the real signal and decides who takes it: with all threads stopped,
// the kernel leaves a process's signal to whichever thread runs first, so the one that should take it runs first.
// A held thread is interrupted by letting its call reach the kernel, which finds the signal pending and returns
// EINTR or restarts, exactly as SA_RESTART and the call say; only sleeps are answered here, since their remaining
// time is virtual. signal(7). Another thread may take the signal before its turn comes, when their process was stopped
// or the seed chose that thread first. So the kernel is asked once more, or the call would block in it for ever.
#include "sim/host/calls/signal.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/closing.h"
#include "sim/host/calls/futex.h"
#include "sim/host/calls/process.h"
#include "sim/host/calls/timer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/jit_code.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/tracee/pending_signals.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

constexpr uint64_t Bit(int signal) { return uint64_t{1} << (signal - 1); }

// The signals that the thread blocks when it is in no call with a mask of its own.
uint64_t BlockedMask(const Thread& thread) {
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread.tid, sizeof mask, &mask);
  return mask;
}

bool IsIgnoredByDefault(int signal) {
  return signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT;
}

void Interrupt(NodeState& node, Thread& thread) {
  thread.is_signaled = thread.state == ThreadState::kRunnable;
  if (thread.is_signaled) return;  // takes it when its turn comes
  Wait& wait = *thread.wait;
  if (wait.on_signal != Wait::OnSignal::kInterrupted) return;
  if (wait.moved > 0) {
    thread.answer = static_cast<int64_t>(wait.moved);
    thread.wait.reset();
  } else {
    Call call = CallOf(node, thread, &wait);
    wait.interrupted = !wait.EndsBeforeSignal(call);
  }
  thread.state = ThreadState::kRunnable;
  node.run_queue.push_front(&thread);
}

}  // namespace

void InterruptIfSignaled(NodeState& node, Thread& thread) {
  if (thread.is_signaled) Interrupt(node, thread);
}

bool SettleInterrupt(Call& call) {
  Wait& wait = *call.waited;
  wait.interrupted = false;
  const uint64_t blocked = wait.mask.has_value() ? *wait.mask : BlockedMask(call.thread);
  const bool is_pending = (PendingOf(call.thread) & ~blocked) != 0;
  call.thread.answer = is_pending ? wait.Interrupted(call) : wait.SignalGone();
  return is_pending || call.thread.answer.has_value();
}

namespace {

bool IsDeliverable(const Thread& thread, int signal) {
  if (signal == SIGKILL || signal == SIGSTOP) return true;
  const bool has_own_mask = thread.state == ThreadState::kHeld && thread.wait->mask.has_value();
  if (((has_own_mask ? *thread.wait->mask : BlockedMask(thread)) & Bit(signal)) != 0) return false;
  if ((SignalSet(thread, "SigIgn") & Bit(signal)) != 0) return false;
  return !IsIgnoredByDefault(signal) || (SignalSet(thread, "SigCgt") & Bit(signal)) != 0;
}

}  // namespace

bool IsFatal(const Thread& thread, int signal) {
  const bool stops = signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
  const uint64_t handled = SignalSet(thread, "SigCgt") | SignalSet(thread, "SigIgn");
  return !stops && !IsIgnoredByDefault(signal) && (handled & Bit(signal)) == 0;
}

namespace {

// Whether no process of the group has a parent that could continue it: setpgid(2).
bool IsInOrphanedGroup(const NodeState& node, const Process& process) {
  const pid_t group = getpgid(process.pid), session = getsid(process.pid);
  return std::none_of(node.processes.begin(), node.processes.end(), [&](const auto& member) {
    const Process* parent = member->parent;
    return member->alive && parent != nullptr && parent->alive && getpgid(member->pid) == group &&
           getpgid(parent->pid) != group && getsid(parent->pid) == session;
  });
}

}  // namespace

bool StopForJobControl(NodeState& node, const Thread& thread, int signal) {
  if (signal != SIGTSTP && signal != SIGTTIN && signal != SIGTTOU) return false;
  if (((SignalSet(thread, "SigCgt") | SignalSet(thread, "SigIgn")) & Bit(signal)) != 0) return false;
  if (!IsInOrphanedGroup(node, *thread.process)) StopProcess(node, *thread.process, signal);
  return true;
}

void InterruptFor(NodeState& node, Process& process, int signal, Thread* thread) {
  node.probe_needed = true;  // signalfd
  for (const auto& candidate : node.threads) {
    if (candidate->process != &process || candidate->state == ThreadState::kDead) continue;
    if (thread != nullptr && candidate.get() != thread) continue;
    // Who waits for the signal synchronously takes it, blocked or not.
    if (candidate->state == ThreadState::kHeld && (candidate->wait->signals & Bit(signal)) != 0) {
      WakeToRetry(node, *candidate);
      return;
    }
  }
  for (const auto& candidate : node.threads) {
    if (candidate->process != &process || candidate->state == ThreadState::kDead) continue;
    if (thread != nullptr && candidate.get() != thread) continue;
    const bool takes_none = candidate->wait != nullptr && candidate->wait->on_signal == Wait::OnSignal::kNever;
    if (takes_none || !IsDeliverable(*candidate, signal)) continue;
    if (!StopForJobControl(node, *candidate, signal)) Interrupt(node, *candidate);
    return;
  }
}

// The kernel sends them within a call that makes a descriptor ready, ours that feeds stdin among them: fcntl(2),
// O_ASYNC. Each line that comes, and that may be read, is reported.
void TakeKernelSignals(NodeState& node) {
  if (!node.kernel_signals) return;
  if (node.stdin_signals) node.in.FeedOneLine();
  const auto interrupt = [&](Process& process, uint64_t pending, Thread* thread) {
    for (int signal = 1; signal <= kLastSignal; ++signal) {
      if ((pending & Bit(signal)) != 0) InterruptFor(node, process, signal, thread);
    }
  };
  for (const auto& process : node.processes) {
    if (process->alive) interrupt(*process, SignalSet(process->pid, process->pid, "ShdPnd"), nullptr);
  }
  for (const auto& thread : node.threads) {
    if (thread->state == ThreadState::kHeld) interrupt(*thread->process, SignalSet(*thread, "SigPnd"), thread.get());
  }
}

void KillOutright(NodeState& node, Process& process) {
  PrepareEnd(node, process);
  kill(process.pid, SIGKILL);
  node.killed.push_back(&process);
}

void SendTimerSignal(NodeState& node, const SignalTimer& timer, Thread* thread) {
  siginfo_t info{};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  info.si_value.sival_ptr = reinterpret_cast<void*>(timer.value);
  info.si_timerid = timer.id;
  if (timer.signal == SIGKILL) return KillOutright(node, *timer.process);
  if (timer.id < 0) {
    kill(timer.process->pid, timer.signal);
  } else if (thread != nullptr) {
    syscall(SYS_rt_tgsigqueueinfo, timer.process->pid, thread->tid, timer.signal, &info);
  } else {
    syscall(SYS_rt_sigqueueinfo, timer.process->pid, timer.signal, &info);
  }
  // Linux gives the signal of a CPU timer to the thread that used the time. Profilers rely on that.
  Thread* const running = node.running;
  const bool is_for_running = timer.meter != nullptr && thread == nullptr && running != nullptr &&
                              running->process == timer.process && IsDeliverable(*running, timer.signal);
  InterruptFor(node, *timer.process, timer.signal, is_for_running ? running : thread);
}

void PrepareEnd(NodeState& node, Process& process) {
  KeepNoCopies(process);
  SearchBeforeEnd(node, process);
  CollectExitFutexesOf(node, process);
}

namespace {

// A signal that a thread of the node is sending, and to whom.
struct SentSignal {
  int signal = 0;
  std::vector<Process*> processes;
  Thread* thread = nullptr;
};

// The signal has been sent: lets who takes it run.
void Deliver(NodeState& node, const Thread& sender, const SentSignal& sent) {
  for (Process* process : sent.processes) {
    if (sent.signal == SIGKILL) {
      node.killed.push_back(process);
    } else if (process != sender.process || !IsDeliverable(sender, sent.signal)) {
      InterruptFor(node, *process, sent.signal, nullptr);
    }
  }
  if (sent.thread != nullptr && sent.thread->state != ThreadState::kDead) {
    InterruptFor(node, *sent.thread->process, sent.signal, sent.thread);
  }
}

// The kernel queues the signal, in the sender's name; at the call's exit it is seen who takes it.
Outcome SendTo(Call& call, int signal, std::vector<Process*> processes, Thread* thread) {
  if (signal <= 0 || signal > kLastSignal || (processes.empty() && thread == nullptr)) return Pass();
  const bool hits_process = signal == SIGSTOP || signal == SIGCONT || signal == SIGKILL;
  if (thread != nullptr && hits_process) processes = {thread->process};
  const auto is_dying = [](const Process* process) { return process->is_dying; };
  if (hits_process && std::ranges::all_of(processes, is_dying)) return Return(0);
  if (signal == SIGSTOP) {
    // The kernel's own stop would be a second one beside ptrace's: the node's is made by giving no turns.
    for (Process* process : processes) StopProcess(call.node, *process, signal);
    return call.thread.process->stopped ? YieldAndReturn(0) : Return(0);
  }
  if (signal == SIGCONT) {
    for (Process* process : processes) ContinueProcess(call.node, *process);
  }
  if (signal == SIGKILL) {
    // A sender that hits itself never comes to the call's exit.
    const bool hits_sender = std::find(processes.begin(), processes.end(), call.thread.process) != processes.end();
    for (Process* process : processes) {
      if (hits_sender && process->alive) {
        KillOutright(call.node, *process);
      } else {
        PrepareEnd(call.node, *process);
      }
    }
    thread = nullptr;
  }
  return PassThen(call, [sent = SentSignal{signal, std::move(processes), thread}](Call& call) {
    if (call.result() == 0) Deliver(call.node, call.thread, sent);
  });
}

// Without a namespace the kernel would signal all that the caller may: we signal those of the node.
Outcome KillAllOthers(Call& call, int signal) {
  if (signal < 0 || signal > kLastSignal) return Return(-EINVAL);
  SentSignal sent{signal, {}, nullptr};
  for (const auto& process : call.node.processes) {
    if (!process->alive || process.get() == call.thread.process) continue;
    if (signal == SIGKILL) PrepareEnd(call.node, *process);
    if (signal == 0 || kill(process->pid, signal) == 0) sent.processes.push_back(process.get());
  }
  if (sent.processes.empty()) return Return(-ESRCH);
  if (signal != 0) Deliver(call.node, call.thread, sent);
  return Return(0);
}

// Under Docker the container's program is process 1. From inside, it gets only the signals that it handles or blocks:
// pid_namespaces(7).
Outcome SignalProgram(Call& call, int signal) {
  char link[32] = {};  // "/proc/3"
  const bool has_link = readlinkat(call.node.root.get(), &kProgramLink[1], link, sizeof link - 1) > 0;
  const int id = has_link ? static_cast<int>(std::strtol(link + sizeof "/proc", nullptr, 10)) : 0;
  const Thread* const program = FindThread(call.node, id);
  if (program == nullptr) return Pass();
  const uint64_t taken = SignalSet(*program, "SigCgt") | BlockedMask(*program);
  call.ReplaceArgument(0, static_cast<uint64_t>(id));
  if ((taken & Bit(signal)) == 0) return PassWith(call, 1, 0);  // the kernel still checks the permission
  return SendTo(call, signal, {program->process}, nullptr);
}

Outcome OnKill(Call& call) {
  const int target = static_cast<int>(call.args[0]);
  const int signal = static_cast<int>(call.args[1]);
  const bool stops = signal == SIGSTOP || signal == SIGCONT;
  const bool is_signal = signal > 0 && signal <= kLastSignal;
  if (target == 1 && is_signal && call.node.spec->container.has_value()) return SignalProgram(call, signal);
  if (target == -1 && !call.node.pid_namespace && !stops) return KillAllOthers(call, signal);
  std::vector<Process*> processes;
  if (target > 0) {
    // The id of any thread names its process.
    const Thread* named = FindThread(call.node, target);
    if (named != nullptr) processes.push_back(named->process);
  } else {
    // A process group (0: the caller's own), or all but the caller's own process.
    const int group = target == 0 ? GroupOf(call.node, *call.thread.process) : target == INT_MIN ? 0 : -target;
    for (const auto& process : call.node.processes) {
      if (!process->alive) continue;
      const bool is_hit = target == -1 ? process.get() != call.thread.process : GroupOf(call.node, *process) == group;
      if (is_hit) processes.push_back(process.get());
    }
  }
  return SendTo(call, signal, std::move(processes), nullptr);
}

Outcome OnTgkill(Call& call) {
  const bool with_group = call.nr == SYS_tgkill || call.nr == SYS_rt_tgsigqueueinfo;
  const int target = static_cast<int>(with_group ? call.args[1] : call.args[0]);
  const int signal = static_cast<int>(with_group ? call.args[2] : call.args[1]);
  if (call.nr == SYS_rt_sigqueueinfo) {
    Process* process = FindProcess(call.node, target);
    return process == nullptr ? Pass() : SendTo(call, signal, {process}, nullptr);
  }
  Thread* thread = FindThread(call.node, target);
  const bool special = signal == SIGSTOP || signal == SIGCONT || signal == SIGKILL;
  return thread == &call.thread && !special ? Pass() : SendTo(call, signal, {}, thread);
}

Outcome OnPidfdSendSignal(Call& call) {
  const int signal = static_cast<int>(call.args[1]);
  // Whose descriptor it is, in our own numbering.
  const std::string number = FieldOf(absl::StrCat("/proc/", call.pid(), "/fdinfo/", call.args[0]), "Pid");
  const pid_t pid = static_cast<pid_t>(std::strtol(number.c_str(), nullptr, 10));
  for (const auto& process : call.node.processes) {
    if (process->alive && process->pid == pid) return SendTo(call, signal, {process.get()}, nullptr);
  }
  return Pass();
}

Outcome OnSigaction(Call& call) {
  // The kernel's struct: handler, flags, restorer, mask.
  uint64_t action[2];
  if (static_cast<int>(call.args[0]) == SIGCHLD && call.args[1] != 0 && ReadValue(call.pid(), call.args[1], &action)) {
    call.thread.process->quiet_children = (action[1] & SA_NOCLDSTOP) != 0;
  }
  return Pass();
}

Outcome OnSignalfd(Call& call) {
  return PassThen(call, [](Call& call) {
    if (call.result() >= 0) call.thread.process->has_signalfd = true;
  });
}

Outcome OnPause(Call& call) {
  return Hold(call, std::make_unique<Wait>());
}

Outcome OnSigsuspend(Call& call) {
  uint64_t mask = 0;
  if (!ReadValue(call.pid(), call.args[0], &mask)) return Return(-EFAULT);
  // A signal that was blocked until now ends the call at once.
  if (HasPending(call.thread, ~mask)) return Pass();
  auto wait = std::make_unique<Wait>();
  wait->mask = mask;
  return Hold(call, std::move(wait));
}

// sigtimedwait(2) for the signals of a set.
class SignalWait : public Wait {
 public:
  explicit SignalWait(uint64_t set) { signals = set; }
  bool Ready(Call& call) override { return HasPending(call.thread, signals); }
  int64_t Expired(Call&) override { return -EAGAIN; }
};

// A timer's signal reports its overrun.
void SettleOverrunOfTaken(Call& call) {
  siginfo_t info;
  if (call.result() <= 0 || call.args[1] == 0 || !ReadValue(call.pid(), call.args[1], &info)) return;
  if (SettleOverrun(call.node, &info)) WriteValue(call.pid(), call.args[1], info);
}

Outcome OnSigtimedwait(Call& call) {
  uint64_t set = 0;
  if (!ReadValue(call.pid(), call.args[0], &set)) return Return(-EFAULT);
  set &= ~(Bit(SIGKILL) | Bit(SIGSTOP));
  if (HasPending(call.thread, set)) return PassThen(call, SettleOverrunOfTaken);
  int64_t deadline = kNever;
  if (call.args[2] != 0) {
    timespec time;
    if (!ReadValue(call.pid(), call.args[2], &time)) return Return(-EFAULT);
    if (!IsValidSpan(time)) return Return(-EINVAL);
    deadline = call.node.clock.DeadlineAfter(FromTimespec(time));
  }
  if (deadline > call.node.now()) return Hold(call, std::make_unique<SignalWait>(set), deadline);
  call.node.clock.Tick();
  return YieldAndReturn(-EAGAIN);
}

constexpr char kSignals[] = "a signal within the node";

}  // namespace

absl::Span<const CallRow> SignalCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(kill, OnKill, kSignals),
      TRAP(pause, OnPause, kMayBlock),
      TRAP(pidfd_send_signal, OnPidfdSendSignal, kSignals),
      TrapIf(SYS_rt_sigaction, "rt_sigaction", 0, ArgTest::kEqual, SIGCHLD, OnSigaction, "news of stops"),
      Undigested(TrapIf(SYS_rt_sigaction, "rt_sigaction", 0, ArgTest::kEqual, SIGTRAP, OnSigaction, "breakpoints")),
      TRAP(rt_sigqueueinfo, OnTgkill, kSignals),
      TRAP(rt_sigsuspend, OnSigsuspend, kMayBlock),
      TRAP(rt_sigtimedwait, OnSigtimedwait, kMayBlock),
      TRAP(rt_tgsigqueueinfo, OnTgkill, kSignals),
      TRAP(signalfd, OnSignalfd, "marks its descriptor: its readiness is asked of the thread"),
      TRAP(signalfd4, OnSignalfd, "marks its descriptor: its readiness is asked of the thread"),
      TRAP(tgkill, OnTgkill, kSignals),
      TRAP(tkill, OnTgkill, kSignals),
  };
  return kRows;
}

}  // namespace gyre
