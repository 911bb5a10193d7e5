// Two signals come to a process at one instant, each to another thread of it, but the thread that runs first takes
// both: the other one waits on, in a read and in a semaphore.
#include <semaphore.h>
#include <signal.h>
#include <sys/wait.h>

#include <thread>

#include "guest.h"

static volatile sig_atomic_t taken;

static void Block(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  CHECK_EQ(pthread_sigmask(SIG_BLOCK, &set, nullptr), 0);
}

// The first thread can take SIGUSR1 alone, its peer both. The peer wakes the first a little later.
static void WaitForPeer(bool in_read) {
  int ends[2];
  sem_t semaphore;
  MUST(pipe(ends));
  MUST(sem_init(&semaphore, 0, 0));
  std::thread peer([&] {
    const timespec long_time = ToTimespec(Span(10 * kSecond));
    while (taken < 2) nanosleep(&long_time, nullptr);
    SleepFor(Span(kSecond));
    MUST(in_read ? write(ends[1], "x", 1) : sem_post(&semaphore));
  });
  Block(SIGUSR2);
  char byte;
  if (in_read) {
    CHECK_EQ(MUST(read(ends[0], &byte, 1)), 1);
  } else {
    MUST(sem_wait(&semaphore));
  }
  peer.join();
}

int main() {
  for (const int each : {SIGUSR1, SIGUSR2}) CHECK(signal(each, [](int) { taken = taken + 1; }) != SIG_ERR);
  for (const bool in_read : {true, false}) {
    const pid_t child = MUST(fork());
    if (child == 0) {
      WaitForPeer(in_read);
      _exit(0);
    }
    SleepFor(Span(kSecond));
    MUST(kill(child, SIGUSR1));
    MUST(kill(child, SIGUSR2));
    int status;
    CHECK_EQ(MUST(waitpid(child, &status, 0)), child);
    CHECK_EQ(status, 0);
    say("woken from %s", in_read ? "a read" : "a semaphore");
  }
}
