#include "sim/host/threads/thread_lives.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <memory>

#include "absl/strings/str_cat.h"
#include "sim/base/file.h"
#include "sim/host/arch/architecture.h"
#include "sim/host/calls/call_text.h"
#include "sim/host/calls/call_trace.h"
#include "sim/host/calls/closing.h"
#include "sim/host/calls/futex.h"
#include "sim/host/calls/pid_translation.h"
#include "sim/host/calls/process.h"
#include "sim/host/calls/signal.h"
#include "sim/host/calls/timer.h"
#include "sim/host/calls/write_guard.h"
#include "sim/host/code/image.h"
#include "sim/host/files/test_reports.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/pauses/runner_start.h"
#include "sim/host/threads/code_watch.h"
#include "sim/host/tracee/cpu_time.h"
#include "sim/host/tracee/process_table.h"
#include "sim/host/tracee/processors.h"
#include "sim/host/tracee/start_arguments.h"

namespace gyre {
namespace {

// The parent of a vfork, until the child execs or dies.
class VforkWait : public Wait {
 public:
  explicit VforkWait(pid_t child) : Wait(OnSignal::kLater), child_(child) {}
  pid_t child() const { return child_; }

 private:
  const pid_t child_;
};

// Lets a held thread go on that waits for no call.
void Release(NodeState& node, Thread& thread) {
  thread.state = ThreadState::kRunnable;
  thread.wait.reset();
  node.run_queue.push_back(&thread);
}

void ReleaseVforkParent(NodeState& node, const Process& child) {
  for (const auto& thread : node.threads) {
    const auto* wait = dynamic_cast<const VforkWait*>(thread->wait.get());
    if (wait != nullptr && wait->child() == child.pid) Release(node, *thread);
  }
}

// As strace prints it.
std::string EndText(int status) {
  return WIFSIGNALED(status) ? absl::StrCat("+++ killed by ", SignalName(WTERMSIG(status)), " +++")
                             : absl::StrCat("+++ exited with ", WEXITSTATUS(status), " +++");
}

// The last thread but the leader is gone: a leader that had left before can go.
void ReleaseLeader(NodeState& node, const Process& process) {
  Thread* last = nullptr;
  int count = 0;
  for (const auto& thread : node.threads) {
    if (thread->process != &process || thread->state == ThreadState::kDead) continue;
    last = thread.get();
    ++count;
  }
  if (count == 1 && last->state == ThreadState::kHeld && last->leaving == Leaving::kThread) Release(node, *last);
}

}  // namespace

void Adopt(NodeState& node, pid_t main) {
  Process& process = AddProcess(node, main, nullptr);
  node.main = &process;
  Thread& thread = AddThread(node, main, &process);
  process.ns_pid = thread.ns_tid;
  thread.processors = AllProcessors(node.spec->limits.cpus);
  node.root = ScopedFd(open(absl::StrCat("/proc/", main, "/root").c_str(), O_PATH | O_CLOEXEC));
  for (const char* path : {"proc", "sys"}) {
    struct stat status;
    if (fstatat(node.root.get(), path, &status, 0) == 0) node.kernel_devices.insert(status.st_dev);
    if (std::strcmp(path, "proc") == 0) node.proc_device = status.st_dev;
  }
  PrepareImage(node, thread);
  RequestTestReport(node, thread);
  if (node.lines != nullptr) node.lines->OnExec(thread);
  if (node.runner != nullptr) node.runner->OnExec(thread);
  node.run_queue.push_back(&thread);
}

bool AddBorn(NodeState& node, Thread& thread, pid_t born, int event) {
  thread.regs.Read(thread.tid);
  const Call call = CallOf(node, thread);
  BirthArguments arguments;
  int exit_signal = SIGCHLD;
  if (call.nr == SYS_clone) {
    arguments = {call.args[0], call.args[2], call.args[kChildIdArgument]};
    exit_signal = static_cast<int>(call.args[0] & CSIGNAL);
  } else if (call.nr == SYS_clone3) {
    uint64_t given[5] = {};  // flags, pidfd, child_tid, parent_tid, exit_signal
    ReadMemory(call.pid(), call.args[0], given, sizeof given);
    arguments = {given[0], given[3], given[2]};
    exit_signal = static_cast<int>(given[4]);
  }
  const uint64_t flags = arguments.flags;
  Process* process = thread.process;
  if ((flags & CLONE_THREAD) == 0) {
    Process& parent = *thread.process;
    const bool sibling = (flags & CLONE_PARENT) != 0;
    process = &AddProcess(node, born, sibling ? parent.parent : &parent);
    process->parent_thread = sibling ? parent.parent_thread : thread.ordinal;
    process->exit_signal = sibling ? parent.exit_signal : exit_signal;
    if ((flags & CLONE_VM) != 0 || event == PTRACE_EVENT_VFORK) process->address_space = parent.address_space;
    process->descriptors =
        (flags & CLONE_FILES) != 0 ? parent.descriptors : std::make_shared<DescriptorTable>(*parent.descriptors);
    process->watched_writes = parent.watched_writes;
    process->stopping_writes = parent.stopping_writes;
    process->polled_stdin = parent.polled_stdin;
    process->shares_memory = parent.shares_memory;
    process->has_signalfd = parent.has_signalfd;
    process->linked_by_go = parent.linked_by_go;
    process->has_own_filter = parent.has_own_filter;
    process->quiet_children = parent.quiet_children;
    process->changed_root = parent.changed_root;
    process->trap_sites = parent.trap_sites;
    process->scanned = parent.scanned;
    process->sanitizer_code = parent.sanitizer_code;
    process->bytecodes = parent.bytecodes;
    process->bytecodes.next_pause = kNever;
    process->clock_page = parent.clock_page;
    process->processor_limit = parent.processor_limit;
    ArmCpuLimit(node, *process);
    process->work = parent.work;
    // Memory that is the parent's too is searched at the parent's end.
    const bool own_memory = process->address_space != parent.address_space;
    process->code_changes_unseen = own_memory && parent.code_changes_unseen;
    process->detours = own_memory ? std::make_shared<Detours>(*parent.detours) : parent.detours;
    process->counter_missed = parent.counter_missed;
  }
  Thread& child = AddThread(node, born, process);
  child.counter_faults = thread.counter_faults;
  child.processors = thread.processors;
  if (process != thread.process) process->ns_pid = child.ns_tid;
  if (process == thread.process) node.has_threads = true;
  if ((flags & CLONE_CHILD_CLEARTID) != 0) child.exit_futexes.clear_tid = arguments.child_tid;
  child.regs.Read(born);
  if (!node.pid_namespace) HideBornId(thread, child, arguments);
  if (node.trace != nullptr) node.trace->End(node, thread, child.ns_tid, "passed");
  if (node.lines != nullptr) node.lines->OnBirth(thread, child);
  node.run_queue.push_back(&child);
  if (event != PTRACE_EVENT_VFORK) return false;
  thread.state = ThreadState::kHeld;
  thread.wait = std::make_unique<VforkWait>(born);
  return true;
}

void OnExec(NodeState& node, Thread& thread) {
  Process& process = *thread.process;
  // A thread that is not the leader takes the leader's id; the others are gone.
  if (thread.tid != process.pid) {
    node.by_tid.erase(thread.tid);
    thread.tid = process.pid;
    thread.ns_tid = process.ns_pid;
  }
  for (const auto& other : node.threads) {
    if (other->process != &process || other.get() == &thread) continue;
    MarkDead(node, *other);
    LeaveChildrenOf(node, *other);
  }
  node.by_tid[thread.tid] = &thread;
  if (node.trace != nullptr) node.trace->End(node, thread, 0, "passed");
  thread.leaving = Leaving::kNot;
  thread.at_exit.clear();  // the memory and the registers that these actions would restore are gone
  for (const auto& other : node.threads) {
    if (other->process == &process) WakeExitFutexes(node, *other);
  }
  thread.exit_futexes = ExitFutexes();
  process.exit_signal = SIGCHLD;
  process.descriptors = std::make_shared<DescriptorTable>(*process.descriptors);  // no longer shared
  process.pidfd = ScopedFd(static_cast<int>(syscall(SYS_pidfd_open, process.pid, 0)));
  ReleaseVforkParent(node, process);
  PrepareImage(node, thread);
  // The interpreter of a script gets the path that the guard has replaced.
  if (node.guard != nullptr) StripStartArguments(thread, node.guard->root().directory());
  RequestTestReport(node, thread);
  if (node.lines != nullptr) node.lines->OnExec(thread);
  if (node.runner != nullptr) node.runner->OnExec(thread);
}

bool ReapSiblings(NodeState& node, const Thread& thread, int options) {
  bool any = false;
  for (const auto& other : node.threads) {
    const bool sibling = other->process == thread.process && other.get() != &thread;
    if (!sibling || other->state == ThreadState::kDead || other->tid == thread.process->pid) continue;
    int status = 0;
    if (waitpid(other->tid, &status, __WALL | options) <= 0 || WIFSTOPPED(status)) continue;
    MarkDead(node, *other);
    any = true;
  }
  return any;
}

// A shell hides the signal that killed its command: it exits with 128 plus that number, or goes on with the script.
static void NoteSignalBehindShell(NodeState& node, const Process& process, int signal) {
  if (!node.spec->program.is_script() || process.parent == nullptr || IsCrashSignal(node.fatal_signal)) return;
  if (LinkTarget(absl::StrCat("/proc/", process.parent->pid, "/exe")).ends_with("sh")) node.fatal_signal = signal;
}

// A server behind a shell ends as it would without one. SIGTERM ends the shell at once, while the server shuts down.
static void OnDeathOfMain(NodeState& node, int status) {
  constexpr int kShellsSignalBase = 128;
  const auto successor = std::ranges::find_if(node.processes, [](const auto& process) { return process->alive; });
  if (node.is_stopping && successor != node.processes.end()) {
    node.main = successor->get();
    return;
  }
  // A test or a setup may expect a crash, and then has its own status.
  const bool is_server = !node.spec->command.has_value() && node.spec->last_files == nullptr;
  const bool is_passed_on = node.fatal_signal != 0 && WEXITSTATUS(status) == kShellsSignalBase + node.fatal_signal;
  if (WIFEXITED(status) && (is_passed_on || (is_server && IsCrashSignal(node.fatal_signal))))
    status = W_EXITCODE(0, node.fatal_signal);
  node.death =
      NodeDeath{.by_signal = WIFSIGNALED(status), .code = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status)};
}

void OnDeath(NodeState& node, Thread& thread, int status) {
  Process& process = *thread.process;
  if (node.trace != nullptr) {
    node.trace->Leave(node, thread);
    node.trace->Note(node, thread, EndText(status));
  }
  bool others = false;
  for (const auto& other : node.threads) {
    others = others || (other->process == &process && other.get() != &thread && other->state != ThreadState::kDead);
  }
  // One of several threads has ended by itself: the process goes on.
  if (thread.leaving == Leaving::kThread && others) {
    MarkDead(node, thread);
    WakeExitFutexes(node, thread);
    LeaveChildrenOf(node, thread);
    ReleaseLeader(node, process);
    return;
  }
  // A group exit or a fatal signal: all of them die now.
  const bool was_leader = thread.tid == process.pid;
  MarkDead(node, thread);
  int leader_status = status;
  ReapSiblings(node, thread, 0);
  if (!was_leader) waitpid(process.pid, &leader_status, __WALL);
  process.alive = false;
  KeepNoCopies(process);
  RemoveSignalTimers(node, process);
  for (const auto& other : node.threads) {
    if (other->process != &process) continue;
    MarkDead(node, *other);
    WakeExitFutexes(node, *other);
  }
  node.probe_needed = true;
  ReleaseVforkParent(node, process);
  if (WIFSIGNALED(leader_status)) NoteSignalBehindShell(node, process, WTERMSIG(leader_status));
  if (&process == node.main) OnDeathOfMain(node, leader_status);
  if (process.parent != nullptr && process.parent->alive) {
    const int signal = process.exit_signal;
    if (signal > 0 && signal <= kLastSignal) InterruptFor(node, *process.parent, signal, nullptr);
  }
  LeaveChildren(node, process);
}

namespace {

// A process that another one has killed outright.
void ReapProcess(NodeState& node, Process& process) {
  Thread* any = nullptr;
  for (const auto& thread : node.threads) {
    if (thread->process == &process && thread->state != ThreadState::kDead) any = thread.get();
  }
  if (any == nullptr || !process.alive) return;
  int status = 0;
  waitpid(any->tid, &status, __WALL);
  while (WIFSTOPPED(status) && waitpid(any->tid, &status, __WALL) > 0) {
  }
  OnDeath(node, *any, status);
}

}  // namespace

void ReapKilled(NodeState& node) {
  while (!node.killed.empty()) {
    Process* process = node.killed.back();
    node.killed.pop_back();
    ReapProcess(node, *process);
  }
}

}  // namespace gyre
