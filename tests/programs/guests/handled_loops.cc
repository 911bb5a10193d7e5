// The calls of an Erlang-style event loop mostly take the in-process fast path, and must behave as with a ptrace stop.
// The runner's second run disables the fast path. The output hashes each call's result and time to compare the paths.
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/uio.h>

#include <atomic>
#include <thread>

#include "futex.h"
#include "guest.h"
#include "timerfd.h"

namespace {

constexpr int kRounds = 100;

std::atomic<uint64_t> all_seen;

long Seen(long result) {
  const long told = result < 0 ? -errno : result;
  all_seen = (all_seen * 31 + static_cast<uint64_t>(told)) * 31 + static_cast<uint64_t>(now_ns());
  return told;
}

struct Loop {
  Loop() {
    MUST(pipe2(wake, O_NONBLOCK));
    for (const int fd : {wake[0], timer}) {
      epoll_event event{EPOLLIN, {.fd = fd}};
      MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event));
    }
  }
  // Returns the first ready file descriptor, or -1.
  int Wait(int timeout = -1) const {
    epoll_event event{};
    return Seen(epoll_wait(epoll, &event, 1, timeout)) == 1 ? event.data.fd : -1;
  }
  void Wake() const { Seen(write(wake[1], "!", 1)); }
  long Drain() const {
    char bytes[256];
    return Seen(read(wake[0], bytes, sizeof bytes));
  }

  int wake[2];
  int timer = MUST(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK));
  int epoll = MUST(epoll_create1(0));
};

// A timer starts when it is armed, even if the clock advances before the next ptrace stop. The last setting wins.
void Timers(const Loop& loop) {
  const Ns start = now_ns();
  Arm(loop.timer, kHour);
  Arm(loop.timer, Span(kSecond));
  for (int i = 0; i < 50; ++i) now_ns();
  CHECK_EQ(loop.Wait(), loop.timer);
  CHECK_ELAPSED(start, Span(kSecond));
  // Rearming the timer discards an unread expiration.
  Arm(loop.timer, now_ns() + Span(kSecond), 0, TFD_TIMER_ABSTIME);
  CHECK_EQ(loop.Wait(0), -1);
  Arm(loop.timer, 0);
  CHECK_EQ(loop.Wait(1), -1);
  Arm(loop.timer, kMicro, kHour);
  CHECK_EQ(loop.Wait(), loop.timer);
  CHECK_EQ(Expirations(loop.timer), 1);
  Arm(loop.timer, 0);
  const itimerspec wrong = {{}, {0, kSecond}}, none = {};
  CHECK_EQ(Seen(timerfd_settime(loop.timer, 0, &wrong, nullptr)), -EINVAL);
  CHECK_EQ(Seen(syscall(SYS_timerfd_settime, loop.timer, 0, 8, nullptr)), -EFAULT);
  CHECK_EQ(Seen(timerfd_settime(loop.epoll, 0, &none, nullptr)), -EINVAL);
}

void Polls(const Loop& loop) {
  pollfd entries[] = {{-1, POLLIN, 0}, {loop.timer, POLLIN, POLLIN}, {loop.wake[0], POLLIN, 0}};
  CHECK_EQ(Seen(poll(entries, 3, 1)), 0);
  loop.Wake();
  for (int i = 0; i < 10; ++i) {
    CHECK_EQ(Seen(poll(entries, 3, i % 3 - 1)), 1);
    CHECK_EQ(Seen(ppoll(entries, 3, nullptr, nullptr)), 1);
    CHECK(entries[1].revents == 0 && entries[2].revents == POLLIN);
    CHECK_EQ(loop.Wait(i % 3 - 1), loop.wake[0]);
  }
  CHECK_EQ(loop.Drain(), 1);
  CHECK_EQ(Seen(syscall(SYS_ppoll, 8, 1, nullptr, nullptr, 0)), -EFAULT);
  CHECK_EQ(Seen(syscall(SYS_pselect6, 1, 8, nullptr, nullptr, nullptr, nullptr)), -EFAULT);
}

void Futexes() {
  int word = 1;
  const timespec second = ToTimespec(Span(kSecond)), wrong = {0, -1};
  CHECK_EQ(Seen(Futex(&word, FUTEX_WAIT_PRIVATE, 0, &second)), -EAGAIN);
  CHECK_EQ(Seen(Futex(&word, FUTEX_WAIT_PRIVATE, 1, &wrong)), -EINVAL);
  CHECK_EQ(Seen(Futex(nullptr, FUTEX_WAIT_PRIVATE, 1)), -EFAULT);
  CHECK_EQ(Seen(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, 8)), -EFAULT);
  const Ns start = now_ns();
  CHECK_EQ(Seen(Futex(&word, FUTEX_WAIT_PRIVATE, 1, &second)), -ETIMEDOUT);
  CHECK_ELAPSED(start, Span(kSecond));
}

// A thread that has used up its time slice is preempted at a futex wait. The futex changes before the wait is handled.
void ChangedMeanwhile(int calls) {
  int word = 0;
  std::thread other([&] {
    word = 1;
    Seen(Futex(&word, FUTEX_WAKE_PRIVATE, 1));
  });
  int unused = 0;
  for (int i = 0; i < calls; ++i) Futex(&unused, FUTEX_WAKE_PRIVATE, 1);
  const long result = Seen(Futex(&word, FUTEX_WAIT_PRIVATE, 0));
  CHECK(result == 0 || result == -EAGAIN);
  other.join();
}

void Files(const char* program) {
  DIR* listing = opendir("/usr");
  CHECK(listing != nullptr);
  long count = 0;
  while (readdir(listing) != nullptr) ++count;
  CHECK_GT(Seen(count), 3);
  MUST(closedir(listing));
  const int fd = MUST(open(program, O_RDONLY));
  char magic[4];
  const iovec halves[] = {{magic, 2}, {magic + 2, 2}};
  CHECK_EQ(Seen(readv(fd, halves, 2)), 4);
  CHECK_EQ(std::memcmp(magic, "\177ELF", 4), 0);
  MUST(close(fd));
}

// Loops that wake each other, with timers that expire at random points.
void Mingle(const Loop& own, const Loop& peer, uint32_t chance) {
  const auto below = [&](uint32_t limit) { return ((chance = chance * 1664525 + 1013904223) >> 8) % limit; };
  for (int round = 0; round < 20 * kRounds; ++round) {
    for (uint32_t left = below(12); left > 0; --left) Arm(own.timer, below(2) * kHour);
    Arm(own.timer, (1 + below(200)) * kMicro);
    if (below(3) == 0) peer.Wake();
    if (own.Wait() == own.wake[0]) own.Drain();
  }
}

}  // namespace

int main(int, char** argv) {
  LeaveStartUp();
  const Loop loops[2];
  for (int round = 0; round < kRounds; ++round) {
    Timers(loops[0]);
    Polls(loops[0]);
    Futexes();
    ChangedMeanwhile(round);
    Files(argv[0]);
  }
  std::thread other([&] { Mingle(loops[1], loops[0], 2); });
  Mingle(loops[0], loops[1], 1);
  other.join();
  say("seen %llx", Native() ? 0 : static_cast<unsigned long long>(all_seen));
}
