// Birth, waiting for and death of processes and threads, as far as calls go; the events are in scheduler.cc.
#include "sim/host/calls/process.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <memory>
#include <optional>

#include "absl/strings/str_cat.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/closing.h"
#include "sim/host/calls/futex.h"
#include "sim/host/calls/leak_checker.h"
#include "sim/host/calls/processor.h"
#include "sim/host/calls/signal.h"
#include "sim/host/calls/streams.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/code/jit_code.h"
#include "sim/host/code/jvm_model.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/process_table.h"

namespace gyre {
namespace {

constexpr uint64_t kNewNamespaces =
    CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET;
constexpr uint64_t kUntraced = 0x00800000;  // CLONE_UNTRACED

// What a wait4 or waitid asks for.
struct Wanted {
  int type = P_ALL;
  int id = 0;          // a pid or a group as the node names it; of P_PIDFD our own name of the process
  bool exited = true;
  bool stopped = false;
  bool continued = false;
  uint64_t options = 0;
};

// Whether its kind of child is meant: those whose end sends another signal than SIGCHLD are asked for apart. wait(2).
bool IsOfKind(const Wanted& wanted, const Process& child) {
  const bool other = (wanted.options & __WCLONE) != 0;
  return (wanted.options & __WALL) != 0 || (child.exit_signal != SIGCHLD) == other;
}

Wanted WantedBy(const Call& call) {
  Wanted wanted;
  if (call.nr == SYS_wait4) {
    const int pid = static_cast<int>(call.args[0]);
    wanted.type = pid > 0 ? P_PID : pid == -1 ? P_ALL : P_PGID;
    wanted.id = pid > 0 ? pid : -pid;
    wanted.options = call.args[2];
    wanted.stopped = (wanted.options & WUNTRACED) != 0;
    wanted.continued = (wanted.options & WCONTINUED) != 0;
    return wanted;
  }
  wanted.type = static_cast<int>(call.args[0]);
  wanted.id = static_cast<int>(call.args[1]);
  if (wanted.type == P_PIDFD) {
    wanted.id = std::atoi(FieldOf(absl::StrCat("/proc/", call.pid(), "/fdinfo/", wanted.id), "Pid").c_str());
  }
  wanted.options = call.args[3];
  wanted.exited = (wanted.options & WEXITED) != 0;
  wanted.stopped = (wanted.options & WSTOPPED) != 0;
  wanted.continued = (wanted.options & WCONTINUED) != 0;
  return wanted;
}

bool Matches(const NodeState& node, const Wanted& wanted, const Process& parent, const Process& child) {
  switch (wanted.type) {
    case P_PID: return child.ns_pid == wanted.id;
    case P_PGID: return GroupOf(node, child) == (wanted.id == 0 ? GroupOf(node, parent) : wanted.id);
    case P_PIDFD: return child.pid == wanted.id;
    default: return true;
  }
}

// Whether the kernel has forgotten a dead process, as it does at once if the parent ignores SIGCHLD.
bool IsReleased(const Process& process) {
  return syscall(SYS_pidfd_send_signal, process.pidfd.get(), 0, nullptr, 0) != 0 && errno == ESRCH;
}

// The first child of those wanted that has news, nullptr if none has. `any`: whether there is one to wait for.
Process* ChildWithNews(const Call& call, bool* any) {
  const Wanted wanted = WantedBy(call);
  const Process* parent = call.thread.process;
  *any = false;
  for (const auto& process : call.node.processes) {
    if (process->parent != parent || process->reaped) continue;
    if (!IsOfKind(wanted, *process) || !Matches(call.node, wanted, *parent, *process)) continue;
    if ((wanted.options & __WNOTHREAD) != 0 && process->parent_thread != call.thread.ordinal) continue;
    process->reaped = !process->alive && IsReleased(*process);
    if (process->reaped || (!process->alive && !wanted.exited)) continue;
    *any = true;
    if (!process->alive || (process->stop_news != 0 && wanted.stopped)) return process.get();
    if (process->continue_news && wanted.continued) return process.get();
  }
  return nullptr;
}

int64_t CpuWithChildren(const NodeState& node, const Process& process) {
  constexpr int64_t kMinCpuTime = 1000;  // so that a child that never read a clock does not show 0
  return std::max(process.cpu->At(node.now()), kMinCpuTime) + process.cpu_of_children;
}

// Answers a wait with a child that has stopped or been continued: the kernel knows nothing of it.
Outcome TellStop(Call& call, Process& child) {
  const bool stopped = child.stop_news != 0;
  const int signal = stopped ? child.stop_news : SIGCONT;
  const bool kept = call.nr == SYS_waitid && (call.args[3] & WNOWAIT) != 0;
  if (!kept) {
    child.stop_news = 0;
    child.continue_news = false;
  }
  const uint64_t usage = call.nr == SYS_wait4 ? call.args[3] : call.args[4];
  if (usage != 0) WriteUsage(call.thread, usage, CpuWithChildren(call.node, child));
  if (call.nr == SYS_wait4) {
    constexpr int kStopped = 0x7f, kContinued = 0xffff;  // as WIFSTOPPED and WIFCONTINUED read them
    const int status = stopped ? signal << 8 | kStopped : kContinued;
    if (call.args[1] != 0 && !WriteValue(call.pid(), call.args[1], status)) return Return(-EFAULT);
    return Return(child.ns_pid);
  }
  siginfo_t info{};
  info.si_signo = SIGCHLD;
  info.si_code = stopped ? CLD_STOPPED : CLD_CONTINUED;
  info.si_pid = child.ns_pid;
  info.si_status = signal;
  if (call.args[2] != 0 && !WriteValue(call.pid(), call.args[2], info)) return Return(-EFAULT);
  return Return(0);
}

// The process has stopped or continued.
void TellParent(NodeState& node, const Process& process) {
  for (const auto& thread : node.threads) {
    if (thread->process == &process && thread.get() != node.running) UpdateComputing(node, *thread);
  }
  node.probe_needed = true;
  if (process.parent == nullptr || !process.parent->alive || process.parent->quiet_children) return;
  kill(process.parent->pid, SIGCHLD);
  InterruptFor(node, *process.parent, SIGCHLD, nullptr);
}

}  // namespace

void StopProcess(NodeState& node, Process& process, int signal) {
  if (process.stopped || !process.alive || process.is_dying) return;
  process.stopped = true;
  process.stop_news = signal;
  process.continue_news = false;
  TellParent(node, process);
}

void ResumeThreads(NodeState& node, Process& process) {
  process.stopped = false;
  std::erase_if(node.parked, [&](Thread* thread) {
    if (thread->process != &process) return false;
    node.run_queue.push_back(thread);
    return true;
  });
}

void ContinueProcess(NodeState& node, Process& process) {
  if (!process.stopped || !process.alive || process.is_dying) return;
  process.stop_news = 0;
  process.continue_news = true;
  ResumeThreads(node, process);
  TellParent(node, process);
}

namespace {

Outcome OnSeccomp(Call& call) {
  call.thread.process->has_own_filter = true;
  return Pass();
}

Outcome OnPrctl(Call& call) {
  Process& process = *call.thread.process;
  const auto value = static_cast<int>(call.args[1]);
  // Ours to say (counter_fault.h); as on a processor without.
  if (call.args[0] == PR_GET_TSC || call.args[0] == PR_SET_TSC) return Return(-EINVAL);
  if (call.args[0] == PR_SET_SECCOMP) return OnSeccomp(call);
  if (call.args[0] == PR_SET_CHILD_SUBREAPER) process.reaps_orphans = value != 0;
  if (call.args[0] == PR_SET_PDEATHSIG && value >= 0 && value <= kLastSignal) process.death_signal = value;
  if (process.death_signal == SIGKILL) KeepNoCopies(process);
  return Pass();
}

// The kernel has sent its signal to the child; held threads do not know yet.
void TakeDeathSignal(NodeState& node, Process& child) {
  if (child.death_signal == SIGKILL) {
    node.killed.push_back(&child);
  } else if (child.death_signal != 0) {
    InterruptFor(node, child, child.death_signal, nullptr);
  }
}

// The thread that has a process's orphans: the first of those that are left.
uint32_t HeirIn(const NodeState& node, const Process& process) {
  for (const auto& thread : node.threads) {
    if (thread->process == &process && thread->state != ThreadState::kDead) return thread->ordinal;
  }
  return 0;
}

}  // namespace

// The parent whose end counts is the thread that made the child: prctl(2), PR_SET_PDEATHSIG.
void LeaveChildrenOf(NodeState& node, const Thread& thread) {
  for (const auto& child : node.processes) {
    if (child->parent != thread.process || child->parent_thread != thread.ordinal) continue;
    child->parent_thread = HeirIn(node, *thread.process);
    if (child->alive) TakeDeathSignal(node, *child);
  }
}

void LeaveChildren(NodeState& node, const Process& process) {
  Process* heir = process.parent;
  while (heir != nullptr && !(heir->alive && heir->reaps_orphans)) heir = heir->parent;
  for (const auto& child : node.processes) {
    if (child->parent != &process) continue;
    child->exit_signal = SIGCHLD;
    if (heir != nullptr) {
      child->parent = heir;
      child->parent_thread = HeirIn(node, *heir);
    }
    if (child->alive) {
      TakeDeathSignal(node, *child);
    } else if (heir != nullptr && !child->reaped) {
      InterruptFor(node, *heir, SIGCHLD, nullptr);
    }
  }
}

namespace {

void ReplaceStatusByZero(Call& call) {
  if (call.nr == SYS_wait4) {
    WriteValue(call.pid(), call.args[1], 0);
  } else if (siginfo_t info{}; ReadValue(call.pid(), call.args[2], &info)) {
    info.si_code = CLD_EXITED;
    info.si_status = 0;
    WriteValue(call.pid(), call.args[2], info);
  }
}

// At the exit of a wait: the child that was waited for is gone.
void MarkReaped(Call& call) {
  if (call.result() < 0) return;
  const bool is_wait4 = call.nr == SYS_wait4;
  int ns_pid = static_cast<int>(call.result());
  if (siginfo_t info{}; !is_wait4 && ReadValue(call.pid(), call.args[2], &info)) ns_pid = info.si_pid;
  const bool is_unnamed = !is_wait4 && call.args[2] == 0;
  int64_t used = 0;
  for (const auto& child : call.node.processes) {
    if (child->parent != call.thread.process || child->alive || child->reaped) continue;
    if (is_unnamed ? !IsReleased(*child) : child->ns_pid != ns_pid) continue;
    if (child->ns_pid == call.node.config->hidden_failure) ReplaceStatusByZero(call);
    used = CpuWithChildren(call.node, *child);
    child->reaped = is_wait4 || (call.args[3] & WNOWAIT) == 0;
    if (child->reaped) call.thread.process->cpu_of_children += used;
  }
  const uint64_t usage = is_wait4 ? call.args[3] : call.args[4];
  if (usage != 0) WriteUsage(call.thread, usage, used);
}

class ChildWait : public Wait {
 public:
  bool Ready(Call& call) override {
    bool any = false;
    return ChildWithNews(call, &any) != nullptr || !any;  // no such child: the kernel says ECHILD
  }
  // The kernel's wait may find its child dead rather than be interrupted.
  std::optional<int64_t> Interrupted(Call& call) override {
    call.AtExit(MarkReaped);
    return std::nullopt;
  }
};

bool AreValidWaitArguments(const Call& call, uint32_t options) {
  constexpr uint32_t kOfBoth = WNOHANG | WUNTRACED | WCONTINUED | __WNOTHREAD | __WCLONE | __WALL;
  if (call.nr == SYS_wait4) return (options & ~kOfBoth) == 0;
  return (options & ~(kOfBoth | WEXITED | WNOWAIT)) == 0 && (options & (WEXITED | WSTOPPED | WCONTINUED)) != 0 &&
         static_cast<uint32_t>(call.args[0]) <= P_PIDFD;
}

Outcome OnWait(Call& call) {
  const uint64_t options = call.nr == SYS_wait4 ? call.args[2] : call.args[3];
  if (!AreValidWaitArguments(call, static_cast<uint32_t>(options))) return Pass();
  if (const std::optional<Outcome> outcome = EmulateWaitForTracee(call)) return *outcome;
  bool any = false;
  Process* child = ChildWithNews(call, &any);
  if (child != nullptr && child->alive) return TellStop(call, *child);
  if (child != nullptr || !any) return PassThen(call, MarkReaped);
  const bool by_pidfd = call.nr == SYS_waitid && static_cast<int>(call.args[0]) == P_PIDFD && (options & WNOHANG) == 0;
  if (by_pidfd && (FlagsOf(call.thread, static_cast<int>(call.args[1])) & O_NONBLOCK) != 0) return YieldAndPass();
  if ((options & WNOHANG) == 0) return Hold(call, std::make_unique<ChildWait>());
  // Nothing yet: others may run first, or a loop that asks again and again would never end.
  call.node.clock.Tick();
  if (call.nr == SYS_waitid && call.args[2] != 0) WriteValue(call.pid(), call.args[2], siginfo_t{});
  return YieldAndReturn(0);
}

Outcome OnClone(Call& call) {
  uint64_t flags = 0;
  if (call.nr == SYS_clone) flags = call.args[0];
  if (call.nr == SYS_clone3 && !ReadValue(call.pid(), call.args[0], &flags)) return Return(-EFAULT);
  // The helper of LeakSanitizer (leak_checker.h).
  if (call.nr == SYS_clone && (flags & (CLONE_VM | kUntraced)) == (CLONE_VM | kUntraced)) {
    flags &= ~kUntraced;
    call.thread.regs.SetArgument(0, flags);
  }
  if ((flags & (kNewNamespaces | kUntraced)) != 0) {
    call.node.Find("call", "untraced-process");
    call.node.unsupported.insert("clone with a new namespace");
    return Return(-EPERM);
  }
  const std::optional<Container>& container = call.node.spec->container;
  // gyre's init does not count against a container's pids_limit.
  const uint32_t pids = container.has_value() ? container->limits.pids : 0;
  if (pids != 0 && call.node.live_threads > pids) return Return(-EAGAIN);
  // A command runs as its user, and the limit does not apply to root.
  const bool has_user_limit = call.node.live_threads >= call.thread.process->limits.processes.rlim_cur;
  const bool is_user = call.node.spec->command.has_value() && call.node.config->relocation.ShownUser() != 0;
  if (has_user_limit && is_user) return Return(-EAGAIN);
  if (call.node.live_threads >= call.node.spec->limits.max_threads) {
    call.node.Find("limit-threads", "limit-threads", {{"threads", uint64_t{call.node.live_threads}}});
    call.node.clock.Tick();
    return Return(-EAGAIN);
  }
  ReleaseGuardedCode(call.node, call.thread);
  PrepareStreamsForClone(call, flags);
  return Pass();
}

Outcome OnExit(Call& call) {
  Thread& self = call.thread;
  const bool group = call.nr == SYS_exit_group;
  bool others = false;
  for (const auto& thread : call.node.threads) {
    if (thread->process != self.process || thread->state == ThreadState::kDead) continue;
    others = others || thread.get() != &self;
    // Whose death wakes whom is noted now: when they are dead there is nobody left to ask.
    if (group || thread.get() == &self) CollectExitFutexes(call.node, *thread);
  }
  self.leaving = group ? Leaving::kGroup : Leaving::kThread;
  if (group || !others) SearchBeforeEnd(call.node, *self.process);
  if (group || !others || self.tid != self.process->pid) return Pass();
  // The leader leaves before its threads: the kernel would keep a zombie whose memory and descriptors cannot be
  // reached any more. It stays in its stop instead, and leaves as the last.
  const int zero = 0;
  const uint64_t clear_tid = self.exit_futexes.clear_tid;
  if (clear_tid != 0) WriteValue(call.pid(), clear_tid, zero);
  WakeExitFutexes(call.node, self);
  return Hold(call, std::make_unique<Wait>(Wait::OnSignal::kNever));
}

Outcome OnExecve(Call& call) {
  SearchBeforeEnd(call.node, *call.thread.process);
  if (call.node.pid_namespace) CollectExitFutexesOf(call.node, *call.thread.process);
  PrepareStreamsForExec(call);
  call.thread.leaving = Leaving::kExec;
  return Pass();
}

constexpr char kBirth[] = "a new thread or process, counted";

}  // namespace

absl::Span<const CallRow> ProcessCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(clone, OnClone, kBirth),
      TRAP(clone3, OnClone, kBirth),
      TRAP(execve, OnExecve, "a new program"),
      TRAP(execveat, OnExecve, "a new program"),
      TRAP(exit, OnExit, "death, and what it wakes"),
      TRAP(exit_group, OnExit, "death, and what it wakes"),
      TRAP(fork, OnClone, kBirth),
      TrapIf(SYS_prctl, "prctl", 0, ArgTest::kEqual, PR_SET_CHILD_SUBREAPER, OnPrctl, "whose its orphans are"),
      TrapIf(SYS_prctl, "prctl", 0, ArgTest::kEqual, PR_GET_TSC, OnPrctl, "its counter of time faults or does not"),
      TrapIf(SYS_prctl, "prctl", 0, ArgTest::kEqual, PR_SET_TSC, OnPrctl, "as PR_GET_TSC"),
      TrapIf(SYS_prctl, "prctl", 0, ArgTest::kEqual, PR_SET_PDEATHSIG, OnPrctl, "a signal that the kernel sends"),
      TrapIf(SYS_prctl, "prctl", 0, ArgTest::kEqual, PR_SET_SECCOMP, OnPrctl, "as seccomp"),
      TRAP(landlock_restrict_self, OnSeccomp, "rules that a snapshot cannot read back"),
      TRAP(seccomp, OnSeccomp, "a filter that may forbid the handler's calls"),
      TRAP(vfork, OnClone, kBirth),
      TRAP(wait4, OnWait, kMayBlock),
      TRAP(waitid, OnWait, kMayBlock),
  };
  return kRows;
}

}  // namespace gyre
