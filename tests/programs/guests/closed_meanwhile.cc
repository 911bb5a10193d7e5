// Closing a file descriptor works normally after it was read, written or polled, however it is closed. The peer sees
// EOF at once, and the number can be reused. This also holds while another thread polls the file descriptor.
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <thread>

#include "guest.h"

namespace {

struct Pair {
  int near;
  int far;
};

// Both writes and polls, so that the host has seen the file descriptor.
void Use(const Pair& pair) {
  char byte = 'x';
  CHECK_EQ(write(pair.near, &byte, 1), 1);
  pollfd entry = {pair.near, POLLOUT, 0};
  CHECK_EQ(poll(&entry, 1, -1), 1);
}

Pair NewPair() {
  int ends[2];
  MUST(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends));
  return {ends[0], ends[1]};
}

void ExpectEnd(const Pair& pair) {
  char byte = 0;
  CHECK_EQ(read(pair.far, &byte, 1), 1);
  CHECK_EQ(read(pair.far, &byte, 1), 0);
  MUST(close(pair.far));
}

void ByCalls() {
  const int null = MUST(open("/dev/null", O_RDONLY));
  for (int way = 0; way < 4; ++way) {
    const Pair pair = NewPair();
    Use(pair);
    if (way == 0) MUST(close(pair.near));
    if (way == 1) MUST(close_range(pair.near, pair.near, 0));
    if (way == 2) MUST(dup2(null, pair.near));
    if (way == 3) MUST(dup3(null, pair.near, 0));
    ExpectEnd(pair);
    char byte = 0;
    if (way < 2) CHECK_ERRNO(read(pair.near, &byte, 1), EBADF);
    if (way >= 2) CHECK_EQ(read(pair.near, &byte, 1), 0);
  }
}

enum class End : uint8_t { kExit, kExec, kSignal, kKill, kWithParent };

[[noreturn]] void UseAndEnd(const Pair& pair, End end) {
  if (end == End::kWithParent) {
    if (MUST(fork()) != 0) {
      SleepFor(Span(kSecond));
      _exit(0);
    }
    MUST(prctl(PR_SET_PDEATHSIG, SIGKILL));
  }
  Use(pair);
  if (end == End::kExit) _exit(0);
  if (end == End::kExec) execl("/bin/sleep", "sleep", "infinity", nullptr);
  if (end == End::kSignal) raise(SIGTERM);
  for (;;) pause();
}

void ByEndOfProgram() {
  for (const End end : {End::kExit, End::kExec, End::kSignal, End::kKill, End::kWithParent}) {
    const Pair pair = NewPair();
    const pid_t child = MUST(fork());
    if (child == 0) UseAndEnd(pair, end);
    MUST(close(pair.near));
    SleepFor(Span(2 * kSecond));
    if (end == End::kKill) MUST(kill(child, SIGKILL));
    ExpectEnd(pair);
    MUST(kill(child, SIGKILL));
    MUST(waitpid(child, nullptr, 0));
  }
}

// Closing a polled file descriptor is unspecified, see select(2). Linux reports POLLNVAL at its next check.
void WhilePolled() {
  const Pair pair = NewPair();
  Use(pair);
  pollfd entry = {pair.near, POLLIN, 0};
  std::thread poller([&] { MUST(poll(&entry, 1, static_cast<int>(Span(kHour) / kMilli))); });
  SleepFor(Span(kSecond));
  MUST(close(pair.near));
  poller.join();
  CHECK_EQ(entry.revents, POLLNVAL);
  ExpectEnd(pair);
}

}  // namespace

int main() {
  ByCalls();
  ByEndOfProgram();
  WhilePolled();
  say("all closed");
}
