// An ignored signal that is pending when a poll begins does not make the poll fail. The child's exit sends one while
// the parent waits for its turn.
#include <sys/wait.h>

#include "guest.h"

int main() {
  int ends[2];
  MUST(pipe(ends));
  for (int i = 0; i < 3; ++i) {
    const pid_t child = MUST(fork());
    if (child == 0) _exit(0);
    pollfd entry{ends[0], POLLIN, 0};
    for (int polls = 0; polls < 10; ++polls) CHECK_EQ(poll(&entry, 1, 0), 0);
    MUST(waitpid(child, nullptr, 0));
  }
  say("done");
}
