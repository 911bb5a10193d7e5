// All programs of a node read one clock: parent, child and a program that the child becomes take turns, and each one's
// time is later than the last that another has seen.
#include <sys/wait.h>

#include "guest.h"

// Reads times from descriptor `from` and answers each with a later one on `to`, until there are no more.
static void Answer(int from, int to) {
  Ns seen;
  while (read(from, &seen, sizeof seen) == sizeof seen) {
    const Ns mine = now_ns();
    CHECK_GT(mine, seen);
    if (!Native()) CHECK_LT(mine, seen + 100 * kMicro);
    MUST(write(to, &mine, sizeof mine));
  }
}

int main(int argc, char**) {
  if (argc > 1) {
    Answer(3, 4);
    return 0;
  }
  LeaveStartUp();
  for (const bool becomes_another : {false, true}) {
    int there[2], back[2];
    MUST(pipe(there));
    MUST(pipe(back));
    const pid_t child = MUST(fork());
    if (child == 0) {
      close(there[1]);
      if (!becomes_another) {
        Answer(there[0], back[1]);
        _exit(0);
      }
      const int from = MUST(dup(there[0])), to = MUST(dup(back[1]));
      MUST(dup2(from, 3));
      MUST(dup2(to, 4));
      for (int fd = 5; fd < 16; ++fd) close(fd);
      execl("/proc/self/exe", "guest", "again", nullptr);
      _exit(1);
    }
    close(there[0]);
    Ns theirs = 0;
    for (int i = 0; i < 100; ++i) {
      const Ns mine = now_ns();
      CHECK_GT(mine, theirs);
      MUST(write(there[1], &mine, sizeof mine));
      CHECK_EQ(read(back[0], &theirs, sizeof theirs), sizeof theirs);
    }
    close(there[1]);
    int status = 0;
    MUST(waitpid(child, &status, 0));
    CHECK_EQ(status, 0);
    if (!Native()) say("%lld", static_cast<long long>(theirs));
    close(back[0]);
    close(back[1]);
  }
  say("done");
}
