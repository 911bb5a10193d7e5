// Lines in the log, unbuffered, as many as the argument says: a child's stand where it wrote them.
#include <sys/wait.h>

#include <iostream>

#include "guest.h"

int main(int argc, char** argv) {
  const int lines = argc > 1 ? std::atoi(argv[1]) : 100'000;
  for (int i = 0; i < lines; ++i) {
    if (i != lines / 2) {
      std::clog << "a line of the log\n";
      continue;
    }
    const pid_t child = MUST(fork());
    if (child == 0) {
      MUST(write(2, "a line of the log\n", 18));
      _exit(0);
    }
    MUST(waitpid(child, nullptr, 0));
  }
  say("%d lines", lines);
}
