// The signal that a child sends at its end is what clone was given: another one, or none. Only who asks for such
// children waits for them.
#include <sched.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "guest.h"

static volatile sig_atomic_t taken;

static long Clone(int signal) { return MUST(syscall(SYS_clone, signal, nullptr, nullptr, nullptr, 0)); }

int main() {
  struct sigaction action = {};
  action.sa_handler = [](int signal) { taken = signal; };
  for (const int signal : {SIGCHLD, SIGUSR1}) MUST(sigaction(signal, &action, nullptr));
  for (const int signal : {0, SIGUSR1, SIGCHLD}) {
    taken = 0;
    const long child = Clone(signal);
    if (child == 0) {
      SleepFor(Span(kSecond));
      _exit(signal);
    }
    const Ns start = now_ns();
    if (signal != SIGCHLD) CHECK_ERRNO(waitpid(-1, nullptr, 0), ECHILD);
    const timespec time = ToTimespec(Span(2 * kSecond));
    const bool interrupted = nanosleep(&time, nullptr) != 0;
    CHECK_EQ(interrupted, signal != 0);
    CHECK_EQ(taken, signal);
    CHECK_ELAPSED(start, Span((interrupted ? 1 : 2) * kSecond));
    int status;
    CHECK_EQ(MUST(waitpid(-1, &status, signal == SIGCHLD ? 0 : __WCLONE)), child);
    CHECK_EQ(WEXITSTATUS(status), signal);
    say("signal %d", static_cast<int>(taken));
  }
}
