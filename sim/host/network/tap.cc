#include "sim/host/network/tap.h"

#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/pkt_sched.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "sim/host/network/netlink.h"
#include "sim/host/network/routes.h"
#include "sim/host/network/segment.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

constexpr char kName[] = "eth0";
constexpr uint32_t kQueue = 1 << 16;  // frames that the node may send before we read them
constexpr uint32_t kShortQueue = (1 << 15) - 1;  // the most that newer kernels allow

// The node's namespaces, and the work that is done in them.
struct Setup {
  int user = -1;  // the user namespace, -1: it is ours
  int network = -1;
  absl::FunctionRef<TapInterface()> work;
  TapInterface result = {};
};

bool Request(int fd, unsigned long request, ifreq* interface) { return ioctl(fd, request, interface) == 0; }

ifreq NamedInterface() {
  ifreq interface{};
  std::strcpy(interface.ifr_name, kName);
  return interface;
}

// Lets the interface have addresses of IPv6, of which the kernel neither makes nor tries out any by its own clock.
// A machine may have no IPv6.
bool ConfigureSix(bool has_six) {
  const struct {
    const char* name;
    const char* value;
  } settings[] = {{"accept_dad", "0"},   {"accept_ra", "0"},    {"addr_gen_mode", "1"},
                  {"dad_transmits", "0"}, {"router_solicitations", "0"}, {"disable_ipv6", has_six ? "0" : "1"}};
  for (const auto& [name, value] : settings) {
    const ScopedFd file(open(absl::StrCat("/proc/sys/net/ipv6/conf/", kName, "/", name).c_str(), O_WRONLY | O_CLOEXEC));
    if (file.valid() && write(file.get(), value, 1) != 1) return false;
  }
  return true;
}

// Sets how many frames the interface holds until they are read. SIOCSIFTXQLEN would do it for the machine's own root
// alone; netlink asks for rights in the namespace of the interface.
bool SetQueueLength(uint32_t frames) {
  const ScopedFd netlink(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  NetlinkRequest<ifinfomsg> request(RTM_NEWLINK, 0);
  request.payload.ifi_index = static_cast<int>(if_nametoindex(kName));
  request.Add(IFLA_TXQLEN, &frames, sizeof frames);
  return netlink.valid() && Ask(netlink.get(), request.header);
}

// The interface would get the machine's default queueing discipline, which may pace by the kernel's clock (fq).
// A kernel that refuses this request has no such disciplines.
void RemoveQueueing() {
  constexpr char kNone[] = "noqueue";
  const ScopedFd netlink(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  NetlinkRequest<tcmsg> request(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_REPLACE);
  request.payload.tcm_ifindex = static_cast<int>(if_nametoindex(kName));
  request.payload.tcm_parent = TC_H_ROOT;
  request.Add(TCA_KIND, kNone, sizeof kNone);
  Ask(netlink.get(), request.header);
}

// Raises the interface with its addresses. No ARP: all of the network is at its other side.
bool Configure(int tap, uint32_t address, bool has_six) {
  const ScopedFd socket_fd(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const int fd = socket_fd.get();
  ifreq interface = NamedInterface();
  const std::array<uint8_t, 6> mac = MacOf(address);
  interface.ifr_hwaddr.sa_family = ARPHRD_ETHER;
  std::memcpy(interface.ifr_hwaddr.sa_data, mac.data(), mac.size());
  if (!Request(tap, SIOCSIFHWADDR, &interface)) return false;
  interface.ifr_mtu = kTapMtu;
  if (!Request(fd, SIOCSIFMTU, &interface)) return false;
  if (!SetQueueLength(kQueue) && !SetQueueLength(kShortQueue)) return false;
  RemoveQueueing();
  if (!ConfigureSix(has_six)) return false;
  interface = NamedInterface();
  interface.ifr_flags = IFF_UP | IFF_BROADCAST | IFF_MULTICAST | IFF_NOARP;
  if (!Request(fd, SIOCSIFFLAGS, &interface)) return false;
  const NodeSubnet subnet = SubnetOfNodes();
  const struct {
    unsigned long request;
    uint32_t address;
  } addresses[] = {{SIOCSIFADDR, address}, {SIOCSIFNETMASK, subnet.mask()}, {SIOCSIFBRDADDR, subnet.broadcast()}};
  for (const auto& row : addresses) {
    interface = NamedInterface();
    auto& in = reinterpret_cast<sockaddr_in&>(interface.ifr_addr);
    in.sin_family = AF_INET;
    in.sin_addr.s_addr = htonl(row.address);
    if (!Request(fd, row.request, &interface)) return false;
  }
  return RouteToNodes(kName, subnet.address, subnet.bits, address, has_six);
}

int RunSetup(void* argument) {
  auto* setup = static_cast<Setup*>(argument);
  if ((setup->user >= 0 && setns(setup->user, CLONE_NEWUSER) != 0) || setns(setup->network, CLONE_NEWNET) != 0) {
    setup->result = {.failed = "enter the node's namespaces", .error = errno};
  } else {
    setup->result = setup->work();
  }
  return 0;
}

// Only a process of its own can enter another user namespace. This one shares our memory and descriptors, and we wait
// for it: nothing has to be copied.
void RunInChild(Setup* setup) {
  constexpr size_t kStackBytes = 1 << 16;
  std::vector<char> stack(kStackBytes);
  const int flags = CLONE_VM | CLONE_VFORK | CLONE_FILES | SIGCHLD;
  const pid_t child = clone(RunSetup, stack.data() + kStackBytes, flags, setup);
  if (child < 0) {
    setup->result = {.failed = "make a process", .error = errno};
    return;
  }
  while (waitpid(child, nullptr, __WALL) < 0 && errno == EINTR) {
  }
}

bool IsOwnNamespace(int fd, const char* path) {
  struct stat theirs, ours;
  return fstat(fd, &theirs) == 0 && stat(path, &ours) == 0 && theirs.st_ino == ours.st_ino;
}

TapInterface RunInNetworkOf(pid_t stub, absl::FunctionRef<TapInterface()> work) {
  const ScopedFd network(open(absl::StrCat("/proc/", stub, "/ns/net").c_str(), O_RDONLY | O_CLOEXEC));
  const ScopedFd user(open(absl::StrCat("/proc/", stub, "/ns/user").c_str(), O_RDONLY | O_CLOEXEC));
  Setup setup{IsOwnNamespace(user.get(), "/proc/self/ns/user") ? -1 : user.get(), network.get(), work};
  RunInChild(&setup);
  return setup.result;
}

TapInterface MakeUdpSocketHere() {
  constexpr int kType = SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
  const int both = socket(AF_INET6, kType, 0);
  return {.descriptor = both >= 0 ? both : socket(AF_INET, kType, 0)};
}

}  // namespace

TapInterface MakeTapHere(uint32_t address, bool has_six) {
  const int tap = open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK);
  if (tap < 0) return {.failed = "open /dev/net/tun", .error = errno};
  ifreq interface = NamedInterface();
  interface.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR;
  if (ioctl(tap, TUNSETIFF, &interface) != 0 || ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM) != 0) {
    return {.descriptor = tap, .failed = "make a tap device", .error = errno};
  }
  if (!Configure(tap, address, has_six)) {
    return {.descriptor = tap, .failed = "configure the tap device", .error = errno};
  }
  return {.descriptor = tap};
}

absl::StatusOr<ScopedFd> OpenTap(pid_t stub, uint32_t address, bool has_six) {
  const TapInterface made = RunInNetworkOf(stub, [&] { return MakeTapHere(address, has_six); });
  ScopedFd tap(made.descriptor);
  if (made.failed == nullptr) return tap;
  return absl::UnavailableError(absl::StrCat("cannot ", made.failed, ": ", std::strerror(made.error)));
}

ScopedFd OpenUdpSocket(pid_t stub) { return ScopedFd(RunInNetworkOf(stub, MakeUdpSocketHere).descriptor); }

}  // namespace gyre
