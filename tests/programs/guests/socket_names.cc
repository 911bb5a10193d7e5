// Names that the kernel gives to sockets repeat, whichever call makes it give one: connect, listen, bind and each way
// to send; ports of IP and of netlink, abstract names of Unix sockets.
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/un.h>

#include <cstddef>

#include "loopback.h"

// Sends one byte to `to` by `call` and says from which port it came.
template <typename Send>
static void SayPort(const char* call, Send send) {
  const int receiver = MUST(socket(AF_INET, SOCK_DGRAM, 0)), sender = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  sockaddr_in to = LoopbackAddress(0), from = {};
  socklen_t size = sizeof to;
  MUST(bind(receiver, reinterpret_cast<const sockaddr*>(&to), size));
  to.sin_port = htons(PortOf(receiver));
  MUST(send(sender, to));
  char byte;
  CHECK_EQ(recvfrom(receiver, &byte, 1, 0, reinterpret_cast<sockaddr*>(&from), &size), 1);
  say("%s from port %d", call, ntohs(from.sin_port));
  MUST(close(receiver));
  MUST(close(sender));
}

static long SendMessages(int fd, sockaddr* to, socklen_t size, bool several) {
  char byte = 'x';
  iovec data = {&byte, 1};
  mmsghdr message = {};
  message.msg_hdr = {to, size, &data, 1, nullptr, 0, 0};
  return several ? sendmmsg(fd, &message, 1, 0) : sendmsg(fd, &message.msg_hdr, 0);
}

static void SayPorts() {
  const auto address = [](sockaddr_in& to) { return reinterpret_cast<sockaddr*>(&to); };
  SayPort("sendto", [&](int fd, sockaddr_in to) { return sendto(fd, "x", 1, 0, address(to), sizeof to); });
  SayPort("sendto without a family", [&](int fd, sockaddr_in to) {
    to.sin_family = AF_UNSPEC;
    return sendto(fd, "x", 1, 0, address(to), sizeof to);
  });
  for (const bool several : {false, true}) {
    const char* call = several ? "sendmmsg" : "sendmsg";
    SayPort(call, [&](int fd, sockaddr_in to) { return SendMessages(fd, address(to), sizeof to, several); });
  }
  SayPort("connect", [&](int fd, sockaddr_in to) {
    MUST(connect(fd, address(to), sizeof to));
    return write(fd, "x", 1);
  });
  const int bound = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  sockaddr_in any = {};  // AF_UNSPEC
  MUST(bind(bound, address(any), sizeof any));
  say("bound to port %d without a family", PortOf(bound));
}

// A socket that wants the credentials of its senders gets a name when it first sends.
static void SayUnixNames() {
  const int receiver = MUST(socket(AF_UNIX, SOCK_DGRAM, 0));
  sockaddr_un to = {AF_UNIX, "receiver"}, from = {};
  MUST(bind(receiver, reinterpret_cast<const sockaddr*>(&to), sizeof to));
  for (const char* call : {"sendto", "sendmsg", "connect"}) {
    const int sender = MUST(socket(AF_UNIX, SOCK_DGRAM, 0)), yes = 1;
    auto* address = reinterpret_cast<sockaddr*>(&to);
    MUST(setsockopt(sender, SOL_SOCKET, SO_PASSCRED, &yes, sizeof yes));
    if (std::strcmp(call, "sendto") == 0) MUST(sendto(sender, "x", 1, 0, address, sizeof to));
    if (std::strcmp(call, "sendmsg") == 0) MUST(SendMessages(sender, address, sizeof to, false));
    if (std::strcmp(call, "connect") == 0) {
      MUST(connect(sender, address, sizeof to));
      MUST(write(sender, "x", 1));
    }
    char byte;
    socklen_t size = sizeof from;
    CHECK_EQ(recvfrom(receiver, &byte, 1, 0, reinterpret_cast<sockaddr*>(&from), &size), 1);
    CHECK_EQ(size, offsetof(sockaddr_un, sun_path) + 6);
    say("%s from @%.5s", call, from.sun_path + 1);
  }
  int pair[2];
  MUST(socketpair(AF_UNIX, SOCK_DGRAM, 0, pair));
  const int yes = 1;
  MUST(setsockopt(pair[0], SOL_SOCKET, SO_PASSCRED, &yes, sizeof yes));
  MUST(write(pair[0], "x", 1));
  socklen_t size = sizeof from;
  MUST(getsockname(pair[0], reinterpret_cast<sockaddr*>(&from), &size));
  say("write from @%.5s", from.sun_path + 1);
}

static void SayNetlinkPort(const char* call, int fd) {
  sockaddr_nl own = {};
  socklen_t size = sizeof own;
  MUST(getsockname(fd, reinterpret_cast<sockaddr*>(&own), &size));
  CHECK_NE(own.nl_pid, 0u);
  say("netlink port %d by %s", static_cast<int>(own.nl_pid), call);
}

// The first socket has the process's id, and the others what the kernel draws.
static void SayNetlinkPorts() {
  struct {
    nlmsghdr header;
    rtgenmsg message;
  } request = {{sizeof request, RTM_GETLINK, NLM_F_REQUEST | NLM_F_DUMP, 1, 0}, {AF_UNSPEC}};
  sockaddr_nl kernel = {};
  kernel.nl_family = AF_NETLINK;
  auto* address = reinterpret_cast<sockaddr*>(&kernel);
  int fds[5];
  for (int& fd : fds) fd = MUST(socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE));
  for (int i = 0; i < 2; ++i) {
    MUST(bind(fds[i], address, sizeof kernel));
    SayNetlinkPort("bind", fds[i]);
  }
  MUST(sendto(fds[2], &request, sizeof request, 0, address, sizeof kernel));
  SayNetlinkPort("sendto", fds[2]);
  MUST(send(fds[3], &request, sizeof request, 0));
  SayNetlinkPort("send", fds[3]);
  MUST(connect(fds[4], address, sizeof kernel));
  SayNetlinkPort("connect", fds[4]);
}

int main() {
  SayPorts();
  SayUnixNames();
  SayNetlinkPorts();
}
