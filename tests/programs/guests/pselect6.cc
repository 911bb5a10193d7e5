// pselect6: ready, expired, woken, zero and infinite timeout; a count beyond the table of descriptors ends with that.
#include <sys/select.h>

#include "poll_rule.h"

int main() {
  CheckPollRule("pselect6", [](int fd, Ns timeout) {
    fd_set readable, writable;
    FD_ZERO(&readable);
    FD_ZERO(&writable);
    FD_SET(fd, &readable);
    const timespec t = ToTimespec(timeout);
    const int ready =
        pselect(fd + 1, &readable, &writable, nullptr, timeout < 0 ? nullptr : &t, nullptr);
    CHECK_EQ(FD_ISSET(fd, &readable) ? 1 : 0, ready);
    return ready;
  });
  struct {
    fd_set readable{};
    unsigned char behind[8192];
  } memory;
  std::memset(memory.behind, 0xff, sizeof memory.behind);
  const timespec second = ToTimespec(Span(kSecond));
  const Ns start = now_ns();
  CHECK_EQ(pselect(65536, &memory.readable, nullptr, nullptr, &second, nullptr), 0);
  CHECK_ELAPSED(start, Span(kSecond));
  CHECK_NE(memory.behind[0], 0);
}
