// Go-style system calls mostly take the in-process fast path, and must behave as with a ptrace stop. This covers
// several kinds of file descriptor, with concurrent threads and timers. The runner's second run disables the fast path.
// The output hashes each call's result and time, so it compares the two paths.
#include <fcntl.h>
#include <linux/futex.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <atomic>
#include <thread>
#include <vector>

#include "call_sites.h"
#include "go_note.h"
#include "guest.h"

namespace {

std::atomic<uint64_t> all_seen;
std::atomic<int> broken_pipes;
char buffer[1 << 16];

long Seen(long result) {
  all_seen = (all_seen * 31 + static_cast<uint64_t>(result)) * 31 + static_cast<uint64_t>(now_ns());
  return result;
}

long Read(int fd, long size = 1) { return Seen(GoCall(SYS_read, fd, buffer, size, 0)); }
long Write(int fd, long size = 1) { return Seen(GoCall(SYS_write, fd, buffer, size, 0)); }
long Poll(int epoll, long timeout = 0) {
  epoll_event event{};
  return Seen(GoCall(SYS_epoll_pwait, epoll, &event, 1, timeout));
}
long Wake(int* word, long count) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is an argument of a system call
  return Seen(GoCall(SYS_futex, reinterpret_cast<long>(word), reinterpret_cast<void*>(FUTEX_WAKE_PRIVATE), count, 0));
}

struct Pair {
  Pair() {
    MUST(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends));
    epoll_event event{EPOLLIN | EPOLLET, {}};
    MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event));
  }
  int ends[2];
  int epoll = MUST(epoll_create1(0));
};

void KindsOfDescriptors() {
  const Pair pair;
  CHECK_EQ(Read(pair.ends[0]), -EAGAIN);
  CHECK_EQ(Read(pair.ends[0], 0), 0);
  CHECK_EQ(Write(pair.ends[1], 3), 3);
  CHECK_EQ(Poll(pair.epoll), 1);
  CHECK_EQ(Poll(pair.epoll), 0);
  CHECK_EQ(Seen(GoCall(SYS_read, pair.ends[0], nullptr, 1, 0)), -EFAULT);
  CHECK_EQ(Read(pair.ends[0], 9), 3);
  CHECK_EQ(Poll(pair.ends[0]), -EINVAL);
  // Switch the socket to blocking mode.
  MUST(fcntl(pair.ends[0], F_SETFL, 0));
  std::thread writer([&] {
    SleepFor(Span(kSecond));
    CHECK_EQ(Write(pair.ends[1]), 1);
  });
  CHECK_EQ(Read(pair.ends[0]), 1);
  writer.join();
  // Reuse the file descriptor number for a pipe, then close it.
  int pipe_ends[2];
  MUST(pipe2(pipe_ends, O_NONBLOCK));
  MUST(dup2(pipe_ends[0], pair.ends[0]));
  CHECK_EQ(Read(pair.ends[0]), -EAGAIN);
  CHECK_EQ(Write(pipe_ends[1]), 1);
  CHECK_EQ(Read(pair.ends[0]), 1);
  MUST(close(pair.ends[0]));
  CHECK_EQ(Read(pair.ends[0]), -EBADF);
  CHECK_EQ(Poll(pair.ends[0]), -EBADF);
  CHECK_EQ(Write(pair.ends[1]), -EPIPE);
  CHECK_EQ(broken_pipes, 1);
}

void Wakes() {
  int word = 0, other = 0;
  std::vector<std::thread> waiters;
  waiters.reserve(4);
  for (int i = 0; i < 4; ++i) {
    waiters.emplace_back([&, i] {
      MUST(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, nullptr));
      Seen(i);
    });
  }
  SleepFor(Span(10 * kSecond));
  CHECK_EQ(Wake(&other, 1), 0);
  CHECK_EQ(Wake(&word, 1), 1);
  CHECK_EQ(Wake(&word, 2), 2);
  CHECK_EQ(Wake(&word, 9), 1);
  CHECK_EQ(Wake(&word, 9), 0);
  for (std::thread& waiter : waiters) waiter.join();
}

// Makes random calls in bursts with different mixes, so that every limit on a time slice or a step is reached.
void Mingle(const Pair& own, const Pair& peer, uint32_t chance) {
  static int word = 0;
  const auto below = [&](uint32_t limit) { return ((chance = chance * 1664525 + 1013904223) >> 8) % limit; };
  for (int spell = 0; spell < 200; ++spell) {
    const uint32_t first = below(5), kinds = 1 + below(5);
    for (uint32_t left = below(150); left > 0; --left) {
      const uint32_t kind = (first + below(kinds)) % 5;
      if (kind == 0) Read(own.ends[0], 1 + below(sizeof buffer));
      if (kind == 1) Poll(own.epoll);
      if (kind == 2) Write(peer.ends[1], 1 + below(2000));
      if (kind == 3) Write(own.ends[1]);
      if (kind == 4) Wake(&word, 1);
    }
    const timespec brief = ToTimespec(below(300) * kMicro);
    if (below(3) == 0) Seen(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &brief));
    if (below(3) == 0) Poll(own.epoll, below(2));
  }
}

}  // namespace

int main() {
  SleepFor(kMilli);  // past the start-up
  signal(SIGPIPE, [](int) { ++broken_pipes; });
  KindsOfDescriptors();
  Wakes();
  signal(SIGALRM, [](int) { Seen(SIGALRM); });
  const itimerval often = {{0, 1700}, {0, 1700}};
  MUST(setitimer(ITIMER_REAL, &often, nullptr));
  const Pair pairs[3];
  std::thread second([&] { Mingle(pairs[1], pairs[2], 2); });
  std::thread third([&] { Mingle(pairs[2], pairs[0], 3); });
  Mingle(pairs[0], pairs[1], 1);
  second.join();
  third.join();
  Mingle(pairs[0], pairs[0], 4);
  say("seen %llx", Native() ? 0 : static_cast<unsigned long long>(all_seen));
}
