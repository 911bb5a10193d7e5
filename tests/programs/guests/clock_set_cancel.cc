// A timerfd with TFD_TIMER_CANCEL_ON_SET is readable when the real-time clock was set, and its read fails once with
// ECANCELED.
#include "timerfd.h"

static constexpr int kFlags = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;

int main() {
  if (Native()) {
    say("natively nobody sets the clock");
    return 0;
  }
  const int timer = MUST(timerfd_create(CLOCK_REALTIME, 0));
  const int other = MUST(timerfd_create(CLOCK_REALTIME, 0));
  const Ns far = kRealtimeStart + 24 * kHour;
  Arm(timer, far, 0, kFlags);
  Arm(other, far, 0, TFD_TIMER_ABSTIME);
  std::uint64_t count = 0;
  // It waits until the clock is set.
  CHECK_ERRNO(read(timer, &count, sizeof count), ECANCELED);
  CHECK_ELAPSED(kMonotonicStart, 10 * kSecond);
  pollfd entries[] = {{timer, POLLIN, 0}, {other, POLLIN, 0}};
  CHECK_EQ(poll(entries, 2, 0), 0);

  CHECK_EQ(poll(entries, 2, -1), 1);
  CHECK_EQ(entries[0].revents, POLLIN);
  CHECK_ELAPSED(kMonotonicStart, 20 * kSecond);
  // Who arms it again before the read learns it there; the timer is armed.
  const itimerspec times = {{}, ToTimespec(far)};
  CHECK_ERRNO(timerfd_settime(timer, kFlags, &times, nullptr), ECANCELED);
  CHECK_EQ(poll(entries, 2, 0), 0);

  // Without the flag it is no longer told.
  Arm(timer, far, 0, TFD_TIMER_ABSTIME);
  CHECK_EQ(poll(entries, 2, 15'000), 0);
  CHECK_EQ(Expirations(timer), 1);
  CHECK_GE(now_ns(CLOCK_REALTIME), far);
  say("cancelled twice");
}
