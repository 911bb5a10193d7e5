// fallocate(2) in memory ends early with EINTR when something comes between, which real time decides. The program does
// not see that.
#include <fcntl.h>

#include <thread>

#include "guest.h"

int main() {
  std::thread peer([] { SleepFor(kHour); });
  peer.detach();
  int interrupted = 0;
  const int fd = MUST(open("file", O_CREAT | O_RDWR, 0600));
  for (int i = 0; i < 40; ++i) {
    if (fallocate(fd, 0, 0, 200 << 20) != 0) {
      CHECK_EQ(errno, EINTR);
      ++interrupted;
    }
    MUST(ftruncate(fd, 0));
  }
  if (!Native()) CHECK_EQ(interrupted, 0);
  say("interrupted %d times", interrupted);
  _exit(0);
}
