// A packet that is sent over a loopback interface lies in a queue of the sender's core until a soft interrupt receives
// it. That comes at the end of the call that sends, but kernels from 4.9 to 6.4 leave it to a thread (ksoftirqd) while
// that thread is due to run on the core. (Linux commit 4cd13c21b207 brought that, d15121be7485 took it back.) The node
// would then find no data where there is some, as often as the machine is busy.
//
// All loopback interfaces of all network namespaces share the core's queue, and it is served in order. So a datagram
// that we send to ourselves arrives after everything that was sent before it. If it is late, what came before it may
// have been answered, by packets that lie behind it, so another one is sent. One that is back at once shows that the
// thread sleeps, which it does only when the queue is empty.
//
// That the kernel does so is known by its release. A trial would not show it: on an idle machine no packet is late.
#include "sim/host/network/packet_barrier.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/utsname.h>

#include <cerrno>
#include <cstdio>
#include <string>

#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr int kMostTries = 100;  // where others keep the queue full, or packets always take their time
constexpr int kLongest = 1000;   // milliseconds for one; then it is lost

// A socket that is connected to itself.
ScopedFd MakeEcho() {
  ScopedFd echo(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* name = reinterpret_cast<sockaddr*>(&address);
  const bool made = bind(echo.get(), name, size) == 0 && getsockname(echo.get(), name, &size) == 0 &&
                    connect(echo.get(), name, size) == 0;
  if (!made) echo.Reset();
  return echo;
}

enum class Arrival : uint8_t { kAtOnce, kLate, kNever };

Arrival SendAndReceive(int echo) {
  char byte = 0;
  if (send(echo, &byte, 1, 0) != 1) return Arrival::kNever;
  if (recv(echo, &byte, 1, 0) == 1) return Arrival::kAtOnce;
  pollfd entry{echo, POLLIN, 0};
  while (poll(&entry, 1, kLongest) < 0 && errno == EINTR) {
  }
  return recv(echo, &byte, 1, 0) == 1 ? Arrival::kLate : Arrival::kNever;
}

}  // namespace

bool DefersPackets(absl::string_view release) {
  int major = 0, minor = 0;
  if (std::sscanf(std::string(release).c_str(), "%d.%d", &major, &minor) != 2) return true;
  const int version = major * 1000 + minor;
  return version >= 4009 && version < 6005;
}

bool KernelDefersPackets() {
  static const bool defers = [] {
    utsname names{};
    uname(&names);
    return DefersPackets(names.release);
  }();
  return defers;
}

bool AwaitPackets() {
  static const ScopedFd echo = MakeEcho();
  Arrival arrival = Arrival::kLate;
  for (int tries = 0; arrival == Arrival::kLate && tries < kMostTries; ++tries) arrival = SendAndReceive(echo.get());
  return arrival != Arrival::kNever;
}

}  // namespace gyre
