#include "sim/host/network/routes.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "sim/host/network/netlink.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

// struct in6_ifreq, whose header (linux/ipv6.h) cannot be had together with netinet/in.h.
struct SixRequest {
  in6_addr address;
  uint32_t bits;
  int interface;
};

struct Subnet {
  unsigned char family;
  unsigned char bits;
  unsigned char address[16];
  unsigned char source[4];  // IPv4: the address from which it is reached
};

// As the kernel has them when lo comes up.
constexpr Subnet kWhole = {AF_INET, 8, {127, 0, 0, 0}, {127, 0, 0, 1}};
constexpr Subnet kOne = {AF_INET, 32, {127, 0, 0, 1}, {127, 0, 0, 1}};
constexpr Subnet kSix = {AF_INET6, 128, {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}, {}};

Subnet SixSubnet(uint32_t address, uint32_t bits) {
  Subnet subnet{AF_INET6, static_cast<unsigned char>(bits), {}, {}};
  std::memcpy(subnet.address, SixOf(address).data(), sizeof subnet.address);
  return subnet;
}

using RouteMessage = NetlinkRequest<rtmsg>;

RouteMessage About(const Subnet& subnet, const char* interface, unsigned short type, unsigned short flags,
                   uint32_t priority) {
  RouteMessage message(type, flags);
  message.payload.rtm_family = subnet.family;
  message.payload.rtm_dst_len = subnet.bits;
  message.payload.rtm_table = RT_TABLE_LOCAL;
  message.payload.rtm_protocol = RTPROT_KERNEL;
  message.payload.rtm_scope = subnet.family == AF_INET ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  message.payload.rtm_type = RTN_LOCAL;
  message.Add(RTA_DST, subnet.address, subnet.family == AF_INET ? 4 : 16);
  const uint32_t index = if_nametoindex(interface);
  message.Add(RTA_OIF, &index, sizeof index);
  if (priority != 0) message.Add(RTA_PRIORITY, &priority, sizeof priority);
  return message;
}

// Adds the metrics of every route. Each segment is acknowledged at once. The timers that repeat a segment, or probe a
// closed window, take as long as the kernel allows.
void AddTimerMetrics(RouteMessage* message) {
  constexpr uint32_t kLongest = 120'000;  // ms
  // RTO_MIN counts only if it is locked.
  for (const auto& [metric, value] : {std::pair<unsigned short, uint32_t>{RTAX_LOCK, 1 << RTAX_RTO_MIN},
                                      {RTAX_RTO_MIN, kLongest}, {RTAX_QUICKACK, 1}}) {
    message->Add(metric, &value, sizeof value);
  }
}

// The way to addresses of the node itself, with each segment that goes it acknowledged at once.
bool Route(int netlink, const Subnet& subnet, const char* interface, unsigned short flags, uint32_t priority) {
  RouteMessage message = About(subnet, interface, RTM_NEWROUTE, flags, priority);
  if (subnet.family == AF_INET) message.Add(RTA_PREFSRC, subnet.source, sizeof subnet.source);
  rtattr* metrics = message.Add(RTA_METRICS, nullptr, 0);
  AddTimerMetrics(&message);
  message.Close(metrics);
  return Ask(netlink, message.header);
}

// Machines may have no IPv6.
bool HasSix() {
  sockaddr_in6 address{};
  address.sin6_family = AF_INET6;
  address.sin6_addr = IN6ADDR_LOOPBACK_INIT;
  const int fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const bool has = fd >= 0 && bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  if (fd >= 0) close(fd);
  return has;
}

// Takes away the kernel's own way to an address of IPv6. A thread of the kernel makes it a moment after the address was
// given, and until then programs cannot send from that address. So this waits for it.
bool RemoveOwnWay(int netlink, const Subnet& address, const char* interface) {
  constexpr timespec kMoment{0, 20'000};
  constexpr int kMostTries = 500'000;  // for at least 10 s
  for (int tries = 0; tries < kMostTries; ++tries) {
    RouteMessage way = About(address, interface, RTM_DELROUTE, 0, 0);
    if (Ask(netlink, way.header)) return true;
    if (errno != ESRCH) return false;
    nanosleep(&kMoment, nullptr);
  }
  errno = ETIMEDOUT;
  return false;
}

// The kernel's own way has priority 0, which no message can name to replace it: 0 stands for any.
bool RouteSix(int netlink, const Subnet& address, const char* interface) {
  return RemoveOwnWay(netlink, address, interface) && Route(netlink, address, interface, NLM_F_CREATE, 1);
}

bool RouteAll(int netlink) {
  if (!Route(netlink, kWhole, "lo", NLM_F_CREATE | NLM_F_REPLACE, 0)) return false;
  if (!Route(netlink, kOne, "lo", NLM_F_CREATE | NLM_F_REPLACE, 0)) return false;
  return !HasSix() || RouteSix(netlink, kSix, "lo");
}

// Gives the interface an address of IPv6. The way to the others is laid apart.
bool AddSix(const Subnet& address, const char* interface) {
  SixRequest request{};
  std::memcpy(&request.address, address.address, sizeof address.address);
  request.bits = address.bits;
  request.interface = static_cast<int>(if_nametoindex(interface));
  const ScopedFd fd(socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return fd.valid() && ioctl(fd.get(), SIOCSIFADDR, &request) == 0;
}

Subnet SubnetOf(uint32_t address, uint32_t bits, uint32_t source) {
  Subnet subnet{AF_INET, static_cast<unsigned char>(bits), {}, {}};
  address = htonl(address);
  source = htonl(source);
  std::memcpy(subnet.address, &address, sizeof address);
  std::memcpy(subnet.source, &source, sizeof source);
  return subnet;
}

// The way to addresses behind an interface. Nothing is measured there, and what is sent is sent at once: the kernel
// would otherwise repeat segments, or hold them back, by its own clock.
bool RouteBehind(int netlink, const Subnet& subnet, const char* interface) {
  // The kernel's own route to an IPv6 subnet has priority 256, and the lowest number wins.
  const uint32_t priority = subnet.family == AF_INET ? 0 : 1;
  RouteMessage message = About(subnet, interface, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, priority);
  message.payload.rtm_table = RT_TABLE_MAIN;
  message.payload.rtm_scope = subnet.family == AF_INET ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
  message.payload.rtm_type = RTN_UNICAST;
  if (subnet.family == AF_INET) message.Add(RTA_PREFSRC, subnet.source, sizeof subnet.source);
  constexpr uint32_t kWindow = 65'535;  // segments
  rtattr* metrics = message.Add(RTA_METRICS, nullptr, 0);
  AddTimerMetrics(&message);
  message.Add(RTAX_INITCWND, &kWindow, sizeof kWindow);
  message.Add(RTAX_INITRWND, &kWindow, sizeof kWindow);
  message.Close(metrics);
  return Ask(netlink, message.header);
}

bool RouteSixToNodes(int netlink, const char* interface, uint32_t network, uint32_t source) {
  return AddSix(SixSubnet(source, kSixNetworkBits), interface) &&
         RouteSix(netlink, SixSubnet(source, 128), interface) &&
         RouteBehind(netlink, SixSubnet(network, kSixNetworkBits), interface);
}

}  // namespace

bool RouteLoopback() {
  const ScopedFd netlink(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  return netlink.valid() && RouteAll(netlink.get());
}

bool RouteToNodes(const char* interface, uint32_t network, uint32_t bits, uint32_t source, bool has_six) {
  const ScopedFd netlink(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  return netlink.valid() &&
         Route(netlink.get(), SubnetOf(source, 32, source), interface, NLM_F_CREATE | NLM_F_REPLACE, 0) &&
         RouteBehind(netlink.get(), SubnetOf(network, bits, source), interface) &&
         RouteBehind(netlink.get(), SubnetOf(0, 0, source), interface) &&
         (!has_six || !HasSix() || RouteSixToNodes(netlink.get(), interface, network, source));
}

}  // namespace gyre
