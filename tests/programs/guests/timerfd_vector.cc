// readv of a timerfd gives its count once, as read does, over any buffers that hold it; smaller ones are EINVAL,
// whether it has expired or not.
#include <sys/uio.h>

#include "timerfd.h"

int main() {
  const int fd = MUST(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK));
  std::uint64_t count = 0;
  auto* bytes = reinterpret_cast<char*>(&count);
  iovec whole = {bytes, 8}, small = {bytes, 7}, halves[2] = {{bytes, 4}, {bytes + 4, 4}};
  for (int round = 0; round < 2; ++round) {
    CHECK_ERRNO(read(fd, &count, 7), EINVAL);
    CHECK_ERRNO(readv(fd, &small, 1), EINVAL);
    if (round == 1) break;
    Arm(fd, Span(kSecond), Span(kSecond));
    SleepFor(Span(5 * kSecond) + Span(kSecond) / 2);
  }
  CHECK_EQ(MUST(readv(fd, &whole, 1)), 8);
  CHECK_EQ(count, 5u);
  CHECK_ERRNO(read(fd, &count, 8), EAGAIN);
  SleepFor(Span(2 * kSecond));
  if (!Native()) {  // older kernels take each buffer for a read of its own
    CHECK_EQ(MUST(readv(fd, halves, 2)), 8);
    CHECK_EQ(count, 2u);
    CHECK_ERRNO(read(fd, &count, 8), EAGAIN);
  }
  CHECK_ERRNO(pread(fd, &count, 8, 0), ESPIPE);
  say("counted");
}
