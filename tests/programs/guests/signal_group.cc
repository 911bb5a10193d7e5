// A signal to a process group reaches its members after the leader has gone. SIGTSTP stops a group that is not
// orphaned.
#include <signal.h>
#include <sys/wait.h>

#include "guest.h"

int main() {
  int ends[2];
  MUST(pipe(ends));
  const pid_t leader = MUST(fork());
  if (leader == 0) {
    MUST(setpgid(0, 0));
    if (MUST(fork()) == 0) SleepFor(kHour);
    _exit(0);
  }
  MUST(close(ends[1]));
  MUST(waitpid(leader, nullptr, 0));
  SleepFor(Span(kSecond));
  const Ns start = now_ns();
  MUST(killpg(leader, SIGTERM));
  char byte = 0;
  CHECK_EQ(read(ends[0], &byte, 1), 0);
  CHECK_ELAPSED(start, 0);

  const pid_t job = MUST(fork());
  if (job == 0) {
    MUST(setpgid(0, 0));
    raise(SIGTSTP);
    _exit(7);
  }
  int status = 0;
  MUST(waitpid(job, &status, WUNTRACED));
  CHECK(WIFSTOPPED(status) && WSTOPSIG(status) == SIGTSTP);
  MUST(killpg(job, SIGCONT));
  MUST(waitpid(job, &status, 0));
  CHECK_EQ(WEXITSTATUS(status), 7);
  say("done");
}
