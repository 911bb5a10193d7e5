// A real-time clock that is set jumps in each way to read it, and in the times of new files; CLOCK_MONOTONIC does not.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "guest.h"

// Both clocks tick between two reads.
static void CheckNear(Ns found, Ns expected, Ns unit = 20 * kMicro) {
  CHECK_GT(found, expected - unit);
  CHECK_LT(found, expected + unit);
}

static void CheckAt(Ns since_start, Ns ahead) {
  const timespec until = ToTimespec(kMonotonicStart + since_start);
  CHECK_EQ(clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, nullptr), 0);
  CheckNear(now_ns(), kMonotonicStart + since_start);
  const Ns expected = kRealtimeStart + since_start + ahead;
  CheckNear(now_ns(CLOCK_REALTIME), expected);
  CheckNear(now_ns(CLOCK_REALTIME_COARSE), expected);
  CheckNear(now_ns(CLOCK_BOOTTIME), kMonotonicStart + since_start);
  timespec real;
  CHECK_EQ(syscall(SYS_clock_gettime, CLOCK_REALTIME, &real), 0);
  CheckNear(ToNs(real), expected);
  timeval day;
  CHECK_EQ(gettimeofday(&day, nullptr), 0);
  CheckNear(day.tv_sec * kSecond + day.tv_usec * kMicro, expected);
  CheckNear(time(nullptr) * kSecond, expected, kSecond);

  const int file = MUST(open("file", O_CREAT | O_TRUNC | O_WRONLY, 0600));
  CHECK_EQ(write(file, "x", 1), 1);
  struct stat status;
  CHECK_EQ(fstat(file, &status), 0);
  CheckNear(ToNs(status.st_mtim), expected, 100 * kMicro);
  close(file);
  CHECK_EQ(unlink("file"), 0);
  say("after %lld s it is %lld s ahead", static_cast<long long>(since_start / kSecond),
      static_cast<long long>(ahead / kSecond));
}

int main() {
  if (Native()) {
    say("natively nobody sets the clock");
    return 0;
  }
  CheckAt(5 * kSecond, 0);
  CheckAt(15 * kSecond, kHour);
  CheckAt(25 * kSecond, -kHour);
  CheckAt(35 * kSecond, 0);
}
