#include "sim/host/code/counter_fault.h"

#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

#include "sim/host/tracee/injected_call.h"

namespace gyre {
namespace {

bool TryFault() {
  const pid_t child = fork();
  if (child == 0) {
    signal(SIGSEGV, [](int) { _exit(1); });
    if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0) == 0) ReadCounter();
    _exit(0);
  }
  int status = 0;
  return child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 1;
}

thread_local volatile sig_atomic_t tracer_faults = 0;
struct sigaction usual_fault_action;

// Lets the tracer read the counter again. Any other fault repeats, and then meets the previous action.
void OnTracerFault(int) {
  const int error = errno;
  int mode = PR_TSC_ENABLE;
  prctl(PR_GET_TSC, &mode, 0, 0, 0);
  if (mode == PR_TSC_SIGSEGV) {
    prctl(PR_SET_TSC, PR_TSC_ENABLE, 0, 0, 0);
    tracer_faults = 0;
  } else {
    sigaction(SIGSEGV, &usual_fault_action, nullptr);
  }
  errno = error;
}

// A child inherits the setting, and exec keeps it but resets the handler.
void ResetInChild() {
  if (tracer_faults != 0) prctl(PR_SET_TSC, PR_TSC_ENABLE, 0, 0, 0);
  tracer_faults = 0;
}

// False if a fault would end the tracer, or a program that it starts.
bool CatchesFaults() {
  static const bool has_action = [] {
    if (pthread_atfork(nullptr, nullptr, ResetInChild) != 0) return false;
    struct sigaction action{};
    action.sa_handler = OnTracerFault;
    action.sa_flags = SA_ONSTACK;
    return sigaction(SIGSEGV, &action, &usual_fault_action) == 0;
  }();
  static thread_local const bool is_unblocked = [] {
    sigset_t blocked;
    return pthread_sigmask(SIG_BLOCK, nullptr, &blocked) == 0 && sigismember(&blocked, SIGSEGV) == 0;
  }();
  return has_action && is_unblocked;
}

}  // namespace

void SharedCounterFaults::Set(bool faults) {
  if (faults == (tracer_faults != 0) || !CatchesFaults()) return;
  tracer_faults = faults ? 1 : 0;
  prctl(PR_SET_TSC, faults ? PR_TSC_SIGSEGV : PR_TSC_ENABLE, 0, 0, 0);
}

bool CounterCanFault() {
  static const bool can = TryFault();
  return can;
}

void TrapCounter(NodeState& node, Process& process) {
  for (const auto& thread : node.threads) {
    if (thread->process != &process || thread->state == ThreadState::kDead || thread->counter_faults) continue;
    thread->counter_faults = thread->at_call && CounterCanFault() &&
                             InjectCall(*thread, SYS_prctl, {PR_SET_TSC, PR_TSC_SIGSEGV, 0, 0, 0}) == 0;
    process.counter_missed = process.counter_missed || !thread->counter_faults;
  }
}

std::optional<TrapSite> CounterAt(const Process& process, uint64_t address) {
  uint8_t code[4];
  // A short one may be the last of its page.
  for (size_t size = sizeof code; size >= 2; --size) {
    if (ReadMemory(process.pid, address, code, size)) return ReadCounterInstruction({code, size});
  }
  return std::nullopt;
}

}  // namespace gyre
