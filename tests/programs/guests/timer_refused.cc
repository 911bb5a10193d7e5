// What the kernel refuses of timers is refused: signals, threads, clocks and times that there are not, and timers that
// were never made.
#include <signal.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "guest.h"

// Without libc, which keeps numbers of its own.
static long Create(int clock, int notify, int signal, int thread = 0) {
  struct {
    std::uint64_t value;
    std::int32_t signal, notify, thread, pad[11];
  } event = {0, signal, notify, thread, {}};
  int id;
  return syscall(SYS_timer_create, clock, &event, &id);
}

int main() {
  for (const int signal : {-1, 0, 65, 1000}) CHECK_ERRNO(Create(CLOCK_MONOTONIC, SIGEV_SIGNAL, signal), EINVAL);
  CHECK_ERRNO(Create(CLOCK_MONOTONIC, 77, SIGALRM), EINVAL);
  CHECK_ERRNO(Create(CLOCK_MONOTONIC, SIGEV_THREAD_ID, SIGALRM, 1), EINVAL);
  CHECK_ERRNO(Create(99, SIGEV_SIGNAL, SIGALRM), EINVAL);
  CHECK_ERRNO(Create(CLOCK_MONOTONIC_RAW, SIGEV_SIGNAL, SIGALRM), EOPNOTSUPP);
  MUST(Create(CLOCK_MONOTONIC, SIGEV_NONE, 1000));
  MUST(Create(CLOCK_MONOTONIC, SIGEV_SIGNAL, 64));

  const itimerval soon = {{0, 0}, {3600, 0}}, bad = {{0, 0}, {0, 1'000'000}}, past = {{-1, 0}, {1, 0}};
  MUST(setitimer(ITIMER_REAL, &soon, nullptr));
  CHECK_ERRNO(setitimer(ITIMER_REAL, &bad, nullptr), EINVAL);
  CHECK_ERRNO(setitimer(ITIMER_REAL, &past, nullptr), EINVAL);
  CHECK_ERRNO(syscall(SYS_timer_delete, -1), EINVAL);
  itimerval left;
  MUST(getitimer(ITIMER_REAL, &left));
  CHECK_GE(left.it_value.tv_sec, 3599);
  say("refused");
}
