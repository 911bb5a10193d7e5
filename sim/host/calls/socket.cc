// Sockets of a node: what would leave the run is refused and reported. Ports and names that the kernel would
// pick at random are counted up instead, by binding the socket from outside before the node's call: ip(7), unix(7).
#include "sim/host/calls/socket.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <numeric>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/host/calls/call_row.h"
#include "sim/host/calls/keepalive.h"
#include "sim/host/calls/shared_ports.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/files/name_files.h"
#include "sim/host/files/paths.h"
#include "sim/host/network/lost_connection.h"
#include "sim/host/network/node_network.h"
#include "sim/host/network/packet_barrier.h"
#include "sim/host/network/published_ports.h"
#include "sim/host/network/renewed_connect.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// The kernel's default range of ephemeral ports.
constexpr uint16_t kFirstPort = 32768;
constexpr uint16_t kLastPort = 60999;

constexpr int kMostWaiting = 65535;

// An address that a call names.
struct NamedAddress {
  bool is_given = false;
  bool is_valid = false;  // it has a family, and could be read
  uint32_t size = 0;
  sockaddr_storage bytes = {};
};

NamedAddress ReadAddress(const Call& call, uint64_t at, uint32_t size) {
  NamedAddress named = {at != 0, false, size};
  named.is_valid = at != 0 && size >= sizeof(sa_family_t) && size <= sizeof named.bytes &&
                   ReadMemory(call.pid(), at, &named.bytes, size);
  return named;
}

// By two arguments of the call, of whose size the kernel takes the lower half alone.
NamedAddress AddressIn(const Call& call, size_t at) {
  return ReadAddress(call, call.args[at], static_cast<uint32_t>(call.args[at + 1]));
}

// What an address leads to.
enum class Reach : uint8_t {
  kNode,     // the node itself, or nothing
  kPeers,    // other nodes of the run
  kNetwork,  // a network beyond the node's own
  kService,  // a Unix socket of the machine
};

bool IsIsolated(const NodeState& node) { return node.config->AttachmentOf(node.index) == Attachment::kNone; }

Reach ReachOfAddress(const NodeState& node, uint32_t ip) {
  if (ip >> 24 == 127 || ip == INADDR_ANY) return Reach::kNode;
  if (node.config->nodes.empty()) return Reach::kNetwork;
  // The kernel of a node without a network says that the address is unreachable.
  if (IsIsolated(node)) return Reach::kNode;
  if (ip == AddressOfNode(node.index)) return node.network_failed ? Reach::kPeers : Reach::kNode;
  if (NodeAt(ip) == node.index) return Reach::kNetwork;  // its own earlier address
  if (node.config->AttachmentOf(NodeAt(ip)) == Attachment::kNone) return Reach::kNetwork;
  const bool to_all = ip == SubnetOfNodes().broadcast() || ip == INADDR_BROADCAST || IN_MULTICAST(ip);
  return to_all || NodeAt(ip) < node.config->nodes.size() ? Reach::kPeers : Reach::kNetwork;
}

Reach ReachOfSix(const NodeState& node, const in6_addr& address) {
  if (IN6_IS_ADDR_V4MAPPED(&address)) return ReachOfAddress(node, ntohl(address.s6_addr32[3]));
  if (IN6_IS_ADDR_LOOPBACK(&address) || IN6_IS_ADDR_UNSPECIFIED(&address) || IsIsolated(node)) return Reach::kNode;
  SixAddress six;
  std::memcpy(six.data(), &address, six.size());
  const uint32_t peer = FromSix(six);
  if (peer == 0) return Reach::kNetwork;
  if (node.config->AttachmentOf(node.index) != Attachment::kBoth) return Reach::kNode;  // its kernel has no route
  return node.config->AttachmentOf(NodeAt(peer)) == Attachment::kBoth ? ReachOfAddress(node, peer) : Reach::kNetwork;
}

// Whether the Unix socket at `path` belongs to the machine. All that a node can write to is its own (mount_plan.h), so
// the machine's sockets lie on file systems that are read-only to it. Without mounts of its own only a few places are.
bool IsService(const Call& call, const std::string& path) {
  const NodeState& node = call.node;
  const Process& process = *call.thread.process;
  if (!node.pid_namespace) {
    const std::string absolute = AbsolutePath(node, process, AT_FDCWD, path);
    const std::string& bin = node.spec->program.bin;
    const std::string beside = bin.substr(0, bin.rfind('/'));
    const auto is_below = [&](const std::string& place) { return absl::StartsWith(absolute, place + "/"); };
    return !is_below(node.directory) && !is_below(beside) && !is_below("/tmp") && !is_below("/var/tmp") &&
           !is_below("/dev/shm");
  }
  const ScopedFd file = ResolvePath(node, process, AT_FDCWD, path, true);
  struct statvfs place;
  if (!file.valid()) return errno != ENOENT;  // a way through /proc cannot be followed
  return fstatvfs(file.get(), &place) != 0 || (place.f_flag & ST_RDONLY) != 0;
}

// `text` names the address for people.
Reach ReachOfUnix(const Call& call, const sockaddr_un& address, uint64_t size, std::string* text) {
  const size_t length = size - sizeof(sa_family_t);
  if (length == 0) return Reach::kNode;
  if (address.sun_path[0] == '\0') {
    // Abstract names belong to the network namespace.
    *text = absl::StrCat("@", absl::string_view(address.sun_path + 1, length - 1));
    return call.node.config->allow_network ? Reach::kNetwork : Reach::kNode;
  }
  *text = std::string(address.sun_path, strnlen(address.sun_path, length));
  // To make one is to make a file: the kernel says whether the node can.
  return call.nr != SYS_bind && IsService(call, *text) ? Reach::kService : Reach::kNode;
}

Reach ReachOf(const Call& call, const NamedAddress& named, std::string* text) {
  const sockaddr_storage& storage = named.bytes;
  if (!named.is_valid) return Reach::kNode;
  // With --allow-network the node is in the machine's network, whose services listen on the loopback addresses, too.
  const bool all_outside = call.node.config->allow_network;
  char name[INET6_ADDRSTRLEN] = {};
  switch (storage.ss_family) {
    case AF_UNSPEC:
      if (call.nr == SYS_connect) return Reach::kNode;  // ends a connection
      [[fallthrough]];                                  // for bind and send it stands for AF_INET
    case AF_INET: {
      const auto& in = reinterpret_cast<const sockaddr_in&>(storage);
      inet_ntop(AF_INET, &in.sin_addr, name, sizeof name);
      *text = absl::StrCat(name, ":", ntohs(in.sin_port));
      return all_outside ? Reach::kNetwork : ReachOfAddress(call.node, ntohl(in.sin_addr.s_addr));
    }
    case AF_INET6: {
      const auto& in = reinterpret_cast<const sockaddr_in6&>(storage);
      inet_ntop(AF_INET6, &in.sin6_addr, name, sizeof name);
      *text = absl::StrCat("[", name, "]:", ntohs(in.sin6_port));
      return all_outside ? Reach::kNetwork : ReachOfSix(call.node, in.sin6_addr);
    }
    case AF_UNIX:
      return ReachOfUnix(call, reinterpret_cast<const sockaddr_un&>(storage), named.size, text);
    default:
      return Reach::kNode;
  }
}

void LetOut(Call& call, const std::string& deed) {
  call.node.reaches_outside = true;
  call.node.FindLeak("network", "let-out", {{"deed", deed}}, &call.thread);
}

// Refuses a call that would reach beyond the node.
std::optional<Outcome> RefuseOutside(Call& call, const char* deed, const NamedAddress& address) {
  std::string text;
  const Reach reach = ReachOf(call, address, &text);
  if (reach == Reach::kPeers && call.node.network_failed) {
    call.node.Find("network", "no-network", {{"deed", deed}, {"address", text}});
    // Without a network namespace, the kernel would send it to a real host that has the same address.
    if (call.nr != SYS_bind) return Return(-ENETUNREACH);
  }
  if (reach == Reach::kNode || reach == Reach::kPeers) return std::nullopt;
  // Libraries look for services of the machine (nscd, a log, a bus) at every start and do without.
  if (reach == Reach::kService) return Return(-ENOENT);
  if (call.node.config->allow_network) {
    LetOut(call, absl::StrCat(deed, " ", text));
    return std::nullopt;
  }
  if (call.nr == SYS_bind) {
    call.node.Find("network", "foreign-address", {{"address", text}});
    return Return(-EADDRNOTAVAIL);
  }
  call.node.Find("network", "outside", {{"deed", deed}, {"address", text}});
  return Return(-EACCES);
}

// Prepares a connect or a send that may be for a published port. Returns the address to connect to in place of `to`.
std::optional<sockaddr_storage> RedirectPublished(Call& call, int fd, const NamedAddress& to) {
  sockaddr_storage address = to.bytes;
  if (!SeesPublishedPorts(call.node) || !to.is_valid) return std::nullopt;
  if (!MayBePublished(call.node, address)) return std::nullopt;
  if (call.node.network_failed) {
    call.node.Find("network", "no-network", {{"deed", "reach"}, {"address", "a published port"}});
  }
  if (!ReachPublished(call.node, BorrowDescriptor(call.thread, fd).get(), &address)) return std::nullopt;
  return address;
}

void OpenNameServerIfAsked(NodeState& node, const NamedAddress& to) {
  if (!to.is_valid || node.network == nullptr || !IsNameServer(to.bytes) || !HasNameServer(node)) return;
  node.network->name_server.Open(node.stub, [&node] { return DnsZoneOf(node); });
}

constexpr uint16_t kPortCount = kLastPort - kFirstPort + 1;

uint16_t NextPort(NodeState& node) {
  const uint16_t port = node.next_port;
  node.next_port = static_cast<uint16_t>(kFirstPort + (port - kFirstPort + node.port_stride) % kPortCount);
  return port;
}

// Binds the socket to `address` (AF_INET or AF_INET6) with the next port that is free. Returns 0 or an errno.
int BindToNextPort(NodeState& node, int socket, sockaddr_storage* address) {
  const bool six = address->ss_family == AF_INET6;
  for (int tries = 0; tries <= kLastPort - kFirstPort; ++tries) {
    const uint16_t port = htons(NextPort(node));
    if (IsPublished(node, socket, ntohs(port))) continue;
    (six ? reinterpret_cast<sockaddr_in6*>(address)->sin6_port : reinterpret_cast<sockaddr_in*>(address)->sin_port) =
        port;
    const socklen_t size = six ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
    if (bind(socket, reinterpret_cast<const sockaddr*>(address), size) == 0) return 0;
    if (errno != EADDRINUSE) return errno;
  }
  return EADDRINUSE;
}

uint16_t PortOf(const sockaddr_storage& address) {
  return address.ss_family == AF_INET6 ? reinterpret_cast<const sockaddr_in6&>(address).sin6_port
                                       : reinterpret_cast<const sockaddr_in&>(address).sin_port;
}

// Binds the Unix socket to the next abstract name that is free. Returns 0 or an errno.
int BindToNextName(NodeState& node, int socket) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  for (;;) {
    const std::string text = absl::StrFormat("%05x", node.next_socket_name++);
    std::memcpy(name.sun_path + 1, text.data(), text.size());
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + text.size());
    if (bind(socket, reinterpret_cast<const sockaddr*>(&name), length) == 0) return 0;
    if (errno != EADDRINUSE) return errno;
  }
}

// Binds the netlink socket to the port that the kernel gives first, the id of the process, or to the first free one of
// those among which it would draw then. Returns 0 or an errno. netlink(7).
int BindToNetlinkPort(const Process& process, int socket, sockaddr_nl address) {
  constexpr uint32_t kHighestDrawn = static_cast<uint32_t>(-4097);
  address.nl_pid = static_cast<uint32_t>(process.ns_pid);
  for (uint32_t next = kHighestDrawn;; --next) {
    if (bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return 0;
    if (errno != EADDRINUSE) return errno;
    address.nl_pid = next;
  }
}

bool IsInternet(const sockaddr_storage& address) {
  return address.ss_family == AF_INET || address.ss_family == AF_INET6;
}

bool IsSet(int socket, int option) { return SocketOption(socket, SOL_SOCKET, option) != 0; }

bool HasTimeWait(const NodeState& node) { return !node.pid_namespace || node.config->allow_network; }

// Linux gives a free TCP port to only one socket, even if sockets allow reuse. But gyre names the port, so the options
// must be off during the bind. A datagram socket needs SO_REUSEPORT at its bind. In the machine's network, TIME_WAIT
// lasts in real time, so SO_REUSEADDR is on there. Returns 0 or an errno.
int BindToFreePort(NodeState& node, int socket, sockaddr_storage* address) {
  const int reuses_address = IsSet(socket, SO_REUSEADDR);
  const int has_time_wait = HasTimeWait(node);
  const int type = IsSet(socket, SO_REUSEPORT) ? SocketOption(socket, SOL_SOCKET, SO_TYPE) : 0;
  const auto allow = [&](int of_address, int of_port) {
    if (reuses_address != has_time_wait) setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &of_address, sizeof of_address);
    if (type == SOCK_STREAM) setsockopt(socket, SOL_SOCKET, SO_REUSEPORT, &of_port, sizeof of_port);
  };
  allow(has_time_wait, 0);
  const int error = BindToNextPort(node, socket, address);
  allow(reuses_address, 1);
  return error;
}

// Gives the socket the next port, if it has none.
void GiveInternetPort(NodeState& node, int socket, sockaddr_storage own) {
  if (PortOf(own) != 0) return;
  int type = SOCK_STREAM;
  socklen_t size = sizeof type;
  if (node.config->allow_network) getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &size);  // it may be a raw socket
  if (type == SOCK_STREAM || type == SOCK_DGRAM) BindToFreePort(node, socket, &own);
}

// Names a socket without a name, where the kernel would do so in this call, and draw the name.
void NameIfUnnamed(Call& call, const SeenFile& socket) {
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  if (getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) != 0) return;
  if (IsInternet(own)) return GiveInternetPort(call.node, socket.get(), own);
  if (own.ss_family == AF_NETLINK) {
    const auto& netlink = reinterpret_cast<const sockaddr_nl&>(own);
    if (netlink.nl_pid == 0) BindToNetlinkPort(*call.thread.process, socket.get(), netlink);
  }
  const bool unnamed = own.ss_family == AF_UNIX && size == sizeof(sa_family_t);
  if (unnamed && (IsSet(socket.get(), SO_PASSCRED) || IsSet(socket.get(), kPassPidfd))) {
    BindToNextName(call.node, socket.get());
  }
}

// Whether the kernel may name a socket in a call that sends or connects it to that address (none: where it is connected
// to). Asking the socket takes three calls.
bool MayBeNamed(const Call& call, const NamedAddress& to) {
  const sa_family_t family = to.bytes.ss_family;
  if (!to.is_given) return call.node.names_at_send;
  if (!to.is_valid) return call.nr != SYS_connect;  // a send binds the socket before it checks the address
  const bool disconnects = family == AF_UNSPEC && call.nr == SYS_connect;
  return family == AF_UNIX || family == AF_NETLINK ? call.node.names_at_send : !disconnects;
}

// Of each message that a call sends: where to, if it says so.
std::vector<NamedAddress> Destinations(const Call& call) {
  if (call.nr == SYS_sendto && call.args[4] != 0) return {AddressIn(call, 4)};
  const bool several = call.nr == SYS_sendmmsg;
  if (call.nr != SYS_sendmsg && !several) return {};
  constexpr uint64_t kMostMessages = 1024;
  const uint64_t count = several ? std::min<uint64_t>(static_cast<uint32_t>(call.args[2]), kMostMessages) : 1;
  std::vector<NamedAddress> destinations;
  for (uint64_t i = 0; i < count; ++i) {
    msghdr message;
    if (!ReadValue(call.pid(), call.args[1] + i * sizeof(mmsghdr), &message)) break;
    // A longer address is cut off.
    const uint32_t size = std::min<uint32_t>(message.msg_namelen, sizeof(sockaddr_storage));
    if (message.msg_name != nullptr && size != 0) {
      destinations.push_back(ReadAddress(call, reinterpret_cast<uint64_t>(message.msg_name), size));
    }
  }
  return destinations;
}

// Sockets that stay within the node and take nothing from the kernel's clock or chance.
constexpr int kAny = -1;
constexpr struct {
  int family;
  int type;
  int protocol;  // 0, its default, is allowed as well
} kSockets[] = {
    {AF_INET, SOCK_DGRAM, IPPROTO_UDP},
    {AF_INET, SOCK_STREAM, IPPROTO_TCP},
    {AF_INET6, SOCK_DGRAM, IPPROTO_UDP},
    {AF_INET6, SOCK_STREAM, IPPROTO_TCP},
    {AF_NETLINK, kAny, NETLINK_ROUTE},
    {AF_UNIX, kAny, kAny},
};

bool IsInternet(int family) { return family == AF_INET || family == AF_INET6; }

// From now on packets of the node are awaited at each stop, if the kernel lets them wait. The second run of a double
// check does so in any case: it must make no difference.
void ExpectLatePackets(Call& call) {
  if (call.node.awaits_packets) return;
  const bool needed = KernelDefersPackets();
  call.node.awaits_packets = (needed || call.node.config->differ) && AwaitPackets();
  if (!needed || call.node.awaits_packets) return;
  call.node.FindLeak("network", "no-loopback", {}, &call.thread);
}

// From now on the node is reached by others, and reaches them.
void JoinNetwork(Call& call) {
  NodeState& node = call.node;
  const size_t count = node.config->nodes.size();
  const bool none = count == 0 || count > kMostAddresses || node.config->allow_network || IsIsolated(node);
  if (none || node.network != nullptr || node.network_failed) return;
  absl::StatusOr<std::unique_ptr<NodeNetwork>> network =
      NodeNetwork::Open(node.stub, node.index, node.incarnation, *node.config);
  node.network_failed = !network.ok();  // reported if the node tries to reach another one
  if (!network.ok()) return;
  node.network = *std::move(network);
  node.network->connect_anew = [&node](const ConnectionEnds& ends) { ConnectAnew(node, ends); };
  node.network->note_lost = [&node](const ConnectionEnds& ends, int error) { NoteLost(node, ends, error); };
}

}  // namespace

std::optional<Outcome> PrepareSend(Call& call, int fd) {
  const std::vector<NamedAddress> destinations = Destinations(call);
  for (const NamedAddress& to : destinations) {
    if (const auto refused = RefuseOutside(call, "send to", to)) return refused;
    RedirectPublished(call, fd, to);
    OpenNameServerIfAsked(call.node, to);
  }
  if (SharesDatagramPort(call.node)) RefreshPortGroups(call.node);
  if (MayBeNamed(call, destinations.empty() ? NamedAddress() : destinations[0])) NameIfUnnamed(call, {call.thread, fd});
  return std::nullopt;
}

namespace {

Outcome OnSocket(Call& call) {
  constexpr int kTypeBits = 15;  // the rest are flags
  const int family = static_cast<int>(call.args[0]);
  const int type = static_cast<int>(call.args[1]) & kTypeBits;
  const int protocol = static_cast<int>(call.args[2]);
  if (call.nr == SYS_socketpair && IsInternet(family)) return Pass();  // fails
  bool known_family = false;
  for (const auto& row : kSockets) {
    if (row.family != family) continue;
    known_family = true;
    if (row.type != kAny && row.type != type) continue;
    if (row.protocol != kAny && protocol != 0 && protocol != row.protocol) continue;
    call.node.names_at_send = call.node.names_at_send || family == AF_NETLINK;
    if (IsInternet(family)) ExpectLatePackets(call);
    if (IsInternet(family) || family == AF_NETLINK) JoinNetwork(call);
    return Pass();
  }
  if (IsInternet(family) && call.node.config->allow_network) {
    LetOut(call, absl::StrCat("make a socket of type ", type, " and protocol ", protocol));
    return Pass();
  }
  call.node.unsupported.insert(absl::StrCat("socket(", family, ", ", type, ", ", protocol, ")"));
  if (!known_family) {
    call.node.Find("network", "socket-family", {{"family", family}});
    return Return(-EAFNOSUPPORT);
  }
  // As a kernel without it: programs fall back. ss reads /proc/net then.
  if (type != SOCK_RAW || family == AF_NETLINK) return Return(-EPROTONOSUPPORT);
  call.node.Find("network", "raw-socket");
  return Return(-EPERM);
}

// A connect to another node. It takes until that answers, in virtual time, so the kernel must not wait for it.
Outcome ConnectToPeer(Call& call, const SeenFile& socket, const sockaddr_storage& address) {
  const int fd = static_cast<int>(call.args[0]);
  if (SocketOption(socket.get(), SOL_SOCKET, SO_TYPE) != SOCK_STREAM) return Pass();
  if (call.waited != nullptr) return WithTrueError(call, fd, Pass());
  const socklen_t size = static_cast<uint32_t>(call.args[2]);
  NoteKeepalive(call.node, socket.get(), &address);
  const int flags = fcntl(socket.get(), F_GETFL);
  const bool blocks = (flags & O_NONBLOCK) == 0;
  if (blocks) fcntl(socket.get(), F_SETFL, flags | O_NONBLOCK);
  const int error = connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), size) == 0 ? 0 : errno;
  const int result = -TrueError(call.node, call.thread, fd, error);
  if (blocks) fcntl(socket.get(), F_SETFL, flags);
  const bool waits = blocks && (result == -EINPROGRESS || result == -EALREADY);
  return waits ? HoldFor(call, fd, POLLOUT) : Return(result);
}

Outcome OnConnect(Call& call) {
  constexpr size_t kMostNoted = 1000;
  const NamedAddress to = AddressIn(call, 1);
  std::string text;
  const Reach reach = ReachOf(call, to, &text);
  if (call.node.spec->command.has_value() && call.node.connects.size() < kMostNoted) call.node.connects.insert(text);
  const bool is_inside = reach == Reach::kNode || (reach == Reach::kPeers && !call.node.network_failed);
  if (const auto refused = is_inside ? std::nullopt : RefuseOutside(call, "connect to", to)) return *refused;
  const int fd = static_cast<int>(call.args[0]);
  OpenNameServerIfAsked(call.node, to);
  const std::optional<sockaddr_storage> redirected = RedirectPublished(call, fd, to);
  if (reach == Reach::kNode) RefreshPortGroups(call.node);
  const SeenFile socket(call.thread, fd);
  if (to.is_given && call.waited == nullptr && MayBeNamed(call, to)) NameIfUnnamed(call, socket);
  call.node.probe_needed = true;
  if (reach != Reach::kPeers && !redirected.has_value()) return Pass();
  return ConnectToPeer(call, socket, redirected.value_or(to.bytes));
}

// Binds the socket in the node's place where the kernel would draw the name. The call's result, if so.
std::optional<int> BindToOwnChoice(Call& call, int socket, int domain, sockaddr_storage address, size_t size) {
  constexpr size_t kLeastOfSix = 24;  // without the scope's id
  // An old way to say any address of IPv4.
  const bool any = reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr == INADDR_ANY;
  if (address.ss_family == AF_UNSPEC && domain == AF_INET && any) address.ss_family = AF_INET;
  const bool whole = size >= (address.ss_family == AF_INET6 ? kLeastOfSix : sizeof(sockaddr_in));
  if (IsInternet(address) && PortOf(address) == 0 && whole) {
    // In the machine's network, a later listen would fail on a port in TIME_WAIT.
    return (HasTimeWait(call.node) ? BindToNextPort : BindToFreePort)(call.node, socket, &address);
  }
  const auto& netlink = reinterpret_cast<const sockaddr_nl&>(address);
  if (address.ss_family == AF_NETLINK && size >= sizeof netlink && netlink.nl_pid == 0) {
    return BindToNetlinkPort(*call.thread.process, socket, netlink);
  }
  if (address.ss_family == AF_UNIX && size == sizeof(sa_family_t)) return BindToNextName(call.node, socket);
  return std::nullopt;
}

Outcome OnBind(Call& call) {
  const NamedAddress named = AddressIn(call, 1);
  if (!named.is_valid) return Pass();
  const size_t size = named.size;
  const sockaddr_storage& address = named.bytes;
  const ScopedFd socket = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  const int domain = SocketOption(socket.get(), SOL_SOCKET, SO_DOMAIN);
  if (domain == AF_UNIX && address.ss_family != AF_UNIX) return Pass();  // fails
  if (const auto refused = RefuseOutside(call, "bind to", named)) return *refused;
  if (!socket.valid()) return Pass();
  if (IsInternet(address) && IsPublished(call.node, socket.get(), ntohs(PortOf(address)))) return Return(-EADDRINUSE);
  std::optional<int> error = BindToOwnChoice(call, socket.get(), domain, address, size);
  // Datagrams come from here on; connections once it listens.
  const int type = IsInternet(domain) ? SocketOption(socket.get(), SOL_SOCKET, SO_TYPE) : 0;
  if (type == SOCK_DGRAM && SharesPort(socket.get())) {
    const auto* name = reinterpret_cast<const sockaddr*>(&address);
    if (!error.has_value() && bind(socket.get(), name, static_cast<socklen_t>(size)) == 0) error = 0;
    if (error == 0) JoinPortGroup(call, socket.get());
  }
  return error.has_value() ? Return(-*error) : Pass();
}

bool IsBoundToLoopback(const sockaddr_storage& address) {
  if (address.ss_family == AF_INET6) {
    return IN6_IS_ADDR_LOOPBACK(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr);
  }
  return ntohl(reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
}

// With as many connections waiting to be accepted as may be, so that no connect blocks until there is room, or until
// the kernel's clock has it try again.
Outcome OnListen(Call& call) {
  const ScopedFd socket = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  const bool named = getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) == 0;
  if (named && IsInternet(own)) {
    if (call.node.config->allow_network) LetOut(call, "listen");
    if (!IsBoundToLoopback(own)) call.node.listens = true;
    GiveInternetPort(call.node, socket.get(), own);
  }
  if (!SharesPort(socket.get())) return PassWith(call, 1, kMostWaiting);
  if (listen(socket.get(), kMostWaiting) != 0) return Return(-errno);
  JoinPortGroup(call, socket.get());
  return Return(0);
}

Outcome OnShutdown(Call& call) {
  call.node.probe_needed = true;
  return Pass();
}

// getsockname and getpeername. A connection to a published port is on localhost, as far as its program can tell.
Outcome OnGetName(Call& call) {
  const ScopedFd socket = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  const std::optional<PublishedEnds> ends = FindPublishedEnds(call.node, socket.get());
  int room = 0;
  if (!ends.has_value() || !ReadValue(call.pid(), call.args[2], &room) || room < 0) return Pass();
  const sockaddr_storage& name = call.nr == SYS_getpeername ? ends->peer : ends->own;
  const socklen_t size = name.ss_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
  const bool is_written = WriteMemory(call.pid(), call.args[1], &name, std::min(size, static_cast<socklen_t>(room))) &&
                          WriteValue(call.pid(), call.args[2], size);
  return Return(is_written ? 0 : -EFAULT);
}

constexpr CallRow GetsName(int nr, const char* name) {
  return {nr, name, CallRule::kAllow, OnGetName, 0, 0, ArgTest::kNone, 0, false, "concerns only the node itself",
          StopsFor::kPublishedPorts};
}

constexpr char kFamily[] = "leaves the node, or reveals the kernel's chance and clock";

}  // namespace

// The stride visits every port before it repeats one, so no connection meets a port that would be in TIME_WAIT.
void ScatterPorts(NodeState& node, uint64_t salt) {
  if (salt == 0) return;
  node.next_port = static_cast<uint16_t>(kFirstPort + salt % kPortCount);
  node.port_stride = static_cast<uint16_t>(salt / kPortCount % kPortCount);
  while (std::gcd(node.port_stride, kPortCount) != 1) ++node.port_stride;
}

absl::Span<const CallRow> SocketCalls() {
  static constexpr CallRow kRows[] = {
      TRAP(bind, OnBind, "only within the node"),
      TRAP(connect, OnConnect, "only within the node"),
      GetsName(SYS_getpeername, "getpeername"),
      GetsName(SYS_getsockname, "getsockname"),
      TRAP(listen, OnListen, "a port of the node's own counting; no connect waits"),
      TRAP(shutdown, OnShutdown, "may wake a reader"),
      TRAP(socket, OnSocket, kFamily),
      TrapIf(SYS_socketpair, "socketpair", 0, ArgTest::kAbove, AF_UNIX, OnSocket, kFamily),
  };
  return kRows;
}

}  // namespace gyre
