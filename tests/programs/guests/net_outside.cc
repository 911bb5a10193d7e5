// Nothing outside the node can be reached: a connect fails, at once and for good, and so does each way to send.
#include <arpa/inet.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include "guest.h"

static sockaddr_in AddressOf(const char* host) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(53);
  CHECK_EQ(inet_pton(AF_INET, host, &address.sin_addr), 1);
  return address;
}

static void Connect(const char* host, int type) {
  const int fd = MUST(socket(AF_INET, type, 0));
  const sockaddr_in address = AddressOf(host);
  CHECK_EQ(connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address), -1);
  say("%s type %d: %s", host, type, strerrorname_np(errno));
  MUST(close(fd));
}

static void Send(sockaddr_in to) {
  const int fd = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  sockaddr_in here = AddressOf("127.0.0.1");
  auto* address = reinterpret_cast<sockaddr*>(&to);
  CHECK_ERRNO(sendto(fd, "x", 1, 0, address, sizeof to), EACCES);
  // Of an int the kernel takes 32 bits, whatever stands above them.
  CHECK_ERRNO(syscall(SYS_sendto, fd, "x", 1, 0, address, sizeof to | 1ull << 32), EACCES);
  char byte = 'x', room[200] = {};
  iovec data = {&byte, 1};
  mmsghdr messages[2] = {};
  messages[0].msg_hdr = {&here, sizeof here, &data, 1, nullptr, 0, 0};
  messages[1].msg_hdr = {&to, sizeof to, &data, 1, nullptr, 0, 0};
  CHECK_ERRNO(sendmsg(fd, &messages[1].msg_hdr, 0), EACCES);
  CHECK_ERRNO(sendmmsg(fd, messages, 2, 0), EACCES);
  // An address may be longer than it is.
  std::memcpy(room, &to, sizeof to);
  messages[1].msg_hdr.msg_name = room;
  messages[1].msg_hdr.msg_namelen = sizeof room;
  CHECK_ERRNO(sendmsg(fd, &messages[1].msg_hdr, 0), EACCES);
  MUST(close(fd));
}

int main() {
  if (Native()) {
    say("nothing to check natively");
    return 0;
  }
  const Ns start = now_ns();
  for (const char* host : {"192.0.2.1", "8.8.8.8", "10.0.0.1"}) {
    for (const int type : {SOCK_STREAM, SOCK_DGRAM}) Connect(host, type);
  }
  sockaddr_in outside = AddressOf("192.0.2.1");
  Send(outside);
  outside.sin_family = AF_UNSPEC;  // stands for AF_INET where one sends
  Send(outside);
  CHECK_ELAPSED(start, 0);
  struct if_nameindex* names = if_nameindex();
  CHECK(names != nullptr);
  for (struct if_nameindex* n = names; n->if_index != 0; ++n) {
    CHECK(std::strcmp(n->if_name, "lo") == 0);
    say("interface %u %s", n->if_index, n->if_name);
  }
}
