// Descriptors 1 and 2 become a pipe to another thread or process, which reads only later: writers wait there, whichever
// thread or process made them so.
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <string>
#include <thread>

#include "guest.h"

static constexpr int kSize = 3'000'000;

static void Write(int fd) {
  const std::string bytes(kSize, 'x');
  CHECK_EQ(MUST(write(fd, bytes.data(), bytes.size())), kSize);
}

static void ReadAll(int fd) {
  static char bytes[1 << 16];
  int left = kSize;
  while (left > 0) left -= static_cast<int>(MUST(read(fd, bytes, sizeof bytes)));
  CHECK_EQ(left, 0);
}

// The thread is there before the descriptor is redirected.
static void ByThread(int fd) {
  int ready[2], ends[2];
  MUST(pipe(ready));
  MUST(pipe(ends));
  std::thread writer([&] {
    char byte;
    MUST(read(ready[0], &byte, 1));
    Write(fd);
  });
  MUST(dup2(ends[1], fd));
  MUST(write(ready[1], "x", 1));
  ReadAll(ends[0]);
  writer.join();
}

// Another process with the same table of descriptors redirects it.
static void ByProcess(int fd) {
  int ends[2];
  MUST(pipe(ends));
  const long child = MUST(syscall(SYS_clone, CLONE_FILES | SIGCHLD, nullptr, nullptr, nullptr, nullptr));
  if (child == 0) {
    MUST(dup2(ends[1], fd));
    SleepFor(Span(kSecond));
    ReadAll(ends[0]);
    _exit(0);
  }
  SleepFor(Span(kSecond) / 2);
  Write(fd);
  int status;
  MUST(waitpid(static_cast<pid_t>(child), &status, 0));
  CHECK_EQ(status, 0);
}

int main() {
  for (const int fd : {1, 2}) {
    for (const auto redirect : {ByThread, ByProcess}) {
      const int saved = MUST(dup(fd));
      redirect(fd);
      MUST(dup2(saved, fd));
      MUST(close(saved));
      say("descriptor %d", fd);
    }
  }
}
