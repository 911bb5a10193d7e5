// A process that gets SIGKILL must be gone before any other thread continues, however the signal was sent. Otherwise
// the kernel's teardown of the process, which takes real time, would race with the running thread.
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "guest.h"

namespace {

struct Victim {
  pid_t pid;
  int pipe;  // only the victim holds the write end
};

// Runs `prepare` in a child that is slow to die: the kernel frees its memory before it closes its files.
Victim NewVictim(void (*prepare)() = [] {}) {
  constexpr size_t kBytes = 16 << 20;
  int ends[2];
  MUST(pipe(ends));
  const pid_t pid = MUST(fork());
  if (pid == 0) {
    MUST(mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0));
    prepare();
    for (;;) pause();
  }
  MUST(close(ends[1]));
  SleepFor(Span(kSecond));
  return {pid, ends[0]};
}

void ExpectGone(const Victim& victim) {
  pollfd entry = {victim.pipe, POLLIN, 0};
  CHECK_EQ(poll(&entry, 1, Native() ? -1 : 0), 1);
  CHECK_EQ(entry.revents, POLLHUP);
  int status = 0;
  CHECK_EQ(waitpid(victim.pid, &status, Native() ? 0 : WNOHANG), victim.pid);
  CHECK(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
  MUST(close(victim.pipe));
}

void ByCalls() {
  const Victim process = NewVictim();
  MUST(kill(process.pid, SIGKILL));
  ExpectGone(process);
  const Victim thread = NewVictim();
  MUST(syscall(SYS_tgkill, thread.pid, thread.pid, SIGKILL));
  ExpectGone(thread);
}

void ByTimer() {
  const Victim victim = NewVictim([] {
    sigevent event{};
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGKILL;
    timer_t timer;
    MUST(timer_create(CLOCK_MONOTONIC, &event, &timer));
    const itimerspec once = {{}, ToTimespec(Span(kSecond / 2))};
    MUST(timer_settime(timer, 0, &once, nullptr));
  });
  ExpectGone(victim);
}

// Like `kill -9 0` in a script: the sender dies too.
void ByOwnGroup() {
  const Victim victim = NewVictim([] { MUST(setpgid(0, 0)); });
  const pid_t sender = MUST(fork());
  if (sender == 0) {
    MUST(setpgid(0, victim.pid));
    kill(0, SIGKILL);
  }
  MUST(waitpid(sender, nullptr, 0));
  ExpectGone(victim);
}

}  // namespace

int main() {
  ByCalls();
  ByTimer();
  ByOwnGroup();
  say("all gone");
}
