// Socket options that gyre keeps from the kernel read back as on Linux.
#include <netinet/tcp.h>

#include "loopback.h"

int main() {
  const int fd = MUST(socket(AF_INET, SOCK_STREAM, 0));
  const struct {
    int name, set, expected;
  } cases[] = {{TCP_CORK, 5, 1},      {TCP_CORK, 0, 0},        {TCP_DEFER_ACCEPT, 2, 3},    {TCP_LINGER2, -7, -1},
               {TCP_LINGER2, 59, 59}, {TCP_LINGER2, 999, 120}, {TCP_WINDOW_CLAMP, 1, 1152}, {TCP_QUICKACK, 0, 0}};
  for (const auto& [name, set, expected] : cases) {
    MUST(setsockopt(fd, IPPROTO_TCP, name, &set, sizeof set));
    int value = 0;
    socklen_t size = sizeof value;
    MUST(getsockopt(fd, IPPROTO_TCP, name, &value, &size));
    CHECK_EQ(value, expected);
  }
  for (const linger set : {linger{1, 5}, linger{1, 0}}) {
    MUST(setsockopt(fd, SOL_SOCKET, SO_LINGER, &set, sizeof set));
    linger value{};
    socklen_t size = sizeof value;
    MUST(getsockopt(fd, SOL_SOCKET, SO_LINGER, &value, &size));
    CHECK(value.l_onoff == 1 && value.l_linger == set.l_linger);
  }
  CHECK_ERRNO(setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, "unknown", 7), ENOENT);
  say("done");
}
