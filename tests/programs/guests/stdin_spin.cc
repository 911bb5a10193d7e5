// A program that never blocks: it asks for its input again and again, each time in another way. With the name of a
// way as its argument it asks in that way alone.
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>

#include <cstring>
#include <thread>

#include "lines.h"

static bool IsReady() {
  pollfd input = {0, POLLIN, 0};
  return MUST(poll(&input, 1, 0)) == 1;
}

static void Poll() {
  while (!IsReady()) {
  }
}

static void PollAndYield() {
  while (!IsReady()) sched_yield();
}

static void PollAndReadClock() {
  while (!IsReady()) now_ns();
}

static void AskForSize() {
  for (int size = 0; size == 0;) MUST(ioctl(0, FIONREAD, &size));
}

// It sleeps itself, but another thread never does.
static void SleepBesideClock() {
  static std::thread* const busy = new std::thread([] {
    for (;;) now_ns();
  });
  (void)busy;
  pollfd input = {0, POLLIN, 0};
  CHECK_EQ(MUST(poll(&input, 1, -1)), 1);
}

static constexpr struct {
  const char* name;
  void (*wait)();
  bool short_only;  // each read of the clock is a stop where there is no page for it
} kWays[] = {
    {"poll", Poll, false},
    {"poll-yield", PollAndYield, false},
    {"poll-clock", PollAndReadClock, false},
    {"size", AskForSize, false},
    {"thread", SleepBesideClock, true},
};

int main(int argc, char** argv) {
  Echo echo;
  while (true) {
    for (const auto& way : kWays) {
      if (argc > 1 ? std::strcmp(argv[1], way.name) != 0 : way.short_only) continue;
      way.wait();
      echo.ReadOneLineFrom(0);
    }
  }
}
