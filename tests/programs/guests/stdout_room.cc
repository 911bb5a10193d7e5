// The node's output always has room: a writer that polls before each write, or that does not block, writes 4 MB to
// stdout and to stderr at one instant, and is never told to wait.
#include <fcntl.h>
#include <poll.h>

#include <string>

#include "guest.h"

int main() {
  const std::string line = std::string(49'999, 'x') + "\n";
  for (const bool blocks : {true, false}) {
    if (!blocks && Native()) continue;  // a pipe of the machine is full at some time
    for (const int fd : {1, 2}) {
      if (!blocks) MUST(fcntl(fd, F_SETFL, MUST(fcntl(fd, F_GETFL)) | O_NONBLOCK));
      const Ns start = now_ns();
      for (int i = 0; i < 80; ++i) {
        pollfd room = {fd, POLLOUT, 0};
        if (blocks) CHECK_EQ(MUST(poll(&room, 1, -1)), 1);
        CHECK_EQ(MUST(write(fd, line.data(), line.size())), static_cast<ssize_t>(line.size()));
      }
      if (!Native()) CHECK_ELAPSED(start, 0);
    }
  }
}
