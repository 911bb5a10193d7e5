#include "sim/host/snapshot/ip_sockets.h"

#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/host/network/socket_ends.h"
#include "sim/host/snapshot/proc_text.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre::snapshot {
namespace {

bool HasConnection(const IpSocket& socket) { return socket.state != TCP_CLOSE && socket.state != TCP_LISTEN; }

// The port is at the same offset in both families.
uint16_t PortIn(const SocketName& name) { return ntohs(reinterpret_cast<const sockaddr_in*>(name.get())->sin_port); }

SocketName NameFor(uint32_t address, uint16_t port, bool six) {
  SocketName name;
  name.size = six ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
  const sockaddr_in four = {AF_INET, htons(port), {htonl(address)}, {}};
  sockaddr_in6 other = {AF_INET6, htons(port), 0, {}, 0};
  if (six) std::memcpy(&other.sin6_addr, SixOf(address).data(), sizeof other.sin6_addr);
  std::memcpy(&name.address, six ? static_cast<const void*>(&other) : &four, name.size);
  return name;
}

void SetTcp(int socket, int name, int value, Attempt& attempt) {
  SetIntOption(socket, IPPROTO_TCP, name, value, attempt);
}

// Leaving repair mode clears SO_REUSEADDR.
void EndRepair(int socket, const IpSocket& saved, Attempt& attempt) {
  SetTcp(socket, TCP_REPAIR, TCP_REPAIR_OFF_NO_WP, attempt);
  for (const SocketState::Option& option : saved.options) {
    if (option.level != SOL_SOCKET || option.name != SO_REUSEADDR) continue;
    SetIntOption(socket, SOL_SOCKET, SO_REUSEADDR, 1, attempt);
  }
}

void ReadConnection(int socket, const tcp_info& info, IpSocket* saved, Attempt& attempt) {
  const int state = saved->state;
  if (state != TCP_ESTABLISHED && state != TCP_SYN_SENT && state != TCP_CLOSE_WAIT && state != TCP_FIN_WAIT2) {
    attempt.Decline("a TCP connection that is closing");
  }
  if (!attempt.ok()) return;
  saved->peer.size = saved->own.size;  // unlike getpeername, this option works during a connect
  attempt.Check(getsockopt(socket, SOL_SOCKET, SO_PEERNAME, saved->peer.get(), &saved->peer.size), "SO_PEERNAME");
  ReadEnds(socket, &saved->peer.address, &saved->ends);

  SetTcp(socket, TCP_REPAIR, TCP_REPAIR_ON, attempt);
  const auto get = [&](int name) { return static_cast<uint32_t>(SocketOption(socket, IPPROTO_TCP, name)); };
  SetTcp(socket, TCP_REPAIR_QUEUE, TCP_SEND_QUEUE, attempt);
  saved->send_number = get(TCP_QUEUE_SEQ) - (state == TCP_SYN_SENT || state == TCP_FIN_WAIT2 ? 1 : 0);
  SetTcp(socket, TCP_REPAIR_QUEUE, TCP_RECV_QUEUE, attempt);
  saved->receive_number = get(TCP_QUEUE_SEQ) - (state == TCP_CLOSE_WAIT ? 1 : 0);
  saved->negotiated = {{TCPOPT_MAXSEG, get(TCP_MAXSEG)}};
  if ((info.tcpi_options & TCPI_OPT_SACK) != 0) saved->negotiated.push_back({TCPOPT_SACK_PERMITTED, 0});
  if ((info.tcpi_options & TCPI_OPT_WSCALE) != 0) {
    saved->negotiated.push_back({TCPOPT_WINDOW, info.tcpi_snd_wscale | uint32_t{info.tcpi_rcv_wscale} << 16});
  }
  socklen_t size = sizeof saved->window;
  attempt.Check(getsockopt(socket, IPPROTO_TCP, TCP_REPAIR_WINDOW, &saved->window, &size), "TCP_REPAIR_WINDOW");
  if (state == TCP_CLOSE_WAIT) saved->window.snd_wl1 = saved->window.rcv_wup = saved->receive_number;
  EndRepair(socket, *saved, attempt);
}

// An orphan only waits for a FIN, and answers data with a reset. So its options and windows do not matter.
IpSocket Orphan(const SocketName& own, const SocketName& peer, uint32_t send_number, uint32_t receive_number) {
  IpSocket orphan;
  orphan.family = own.address.ss_family;
  orphan.type = SOCK_STREAM;
  orphan.own = own;
  orphan.peer = peer;
  orphan.state = TCP_FIN_WAIT2;
  orphan.send_number = send_number;
  orphan.receive_number = receive_number;
  orphan.negotiated = {{TCPOPT_MAXSEG, TCP_MSS_DEFAULT}};
  orphan.window = {receive_number, UINT16_MAX, UINT16_MAX, UINT16_MAX, receive_number};
  return orphan;
}

size_t CountOrphans(pid_t stub) {
  constexpr size_t kInodeColumn = 9;
  size_t count = 0;
  for (const std::string& line : SplitLines(ReadProc(stub, "net/tcp") + ReadProc(stub, "net/tcp6"))) {
    const std::vector<std::string> columns = SplitWords(line);
    if (columns.size() > kInodeColumn && columns[kInodeColumn] == "0") ++count;
  }
  return count;
}

// Every interface is in the all-hosts groups, and in the solicited-node groups of its IPv6 addresses.
bool HasJoinedGroup(pid_t stub) {
  for (const std::string& line : SplitLines(ReadProc(stub, "net/igmp"))) {
    if (line.starts_with('\t') && SplitWords(line).at(0) != "010000E0") return true;
  }
  for (const std::string& line : SplitLines(ReadProc(stub, "net/igmp6"))) {
    const std::string group = SplitWords(line).at(2);
    const bool is_all_hosts_or_routers = group.substr(4, 27) == std::string(27, '0');
    if (!is_all_hosts_or_routers && !group.starts_with("ff0200000000000000000001ff")) return true;
  }
  return false;
}

void RestoreUnconnected(int socket, const IpSocket& saved, Attempt& attempt) {
  // A finished connection still reports its port, which another socket may have by now.
  if (PortIn(saved.own) != 0 && bind(socket, saved.own.get(), saved.own.size) != 0 && !saved.is_shut_down) {
    attempt.Check(-1, "bind");
  }
  if (saved.is_listening) attempt.Check(listen(socket, saved.backlog), "listen");
  if (saved.peer.size != 0) attempt.Check(connect(socket, saved.peer.get(), saved.peer.size), "connect");
  if (saved.is_shut_down) shutdown(socket, SHUT_RDWR);  // fails with ENOTCONN, and takes effect anyway
}

void RestoreConnection(int socket, const IpSocket& saved, Attempt& attempt) {
  SetTcp(socket, TCP_REPAIR, TCP_REPAIR_ON, attempt);
  SetTcp(socket, TCP_REPAIR_QUEUE, TCP_SEND_QUEUE, attempt);
  SetTcp(socket, TCP_QUEUE_SEQ, static_cast<int>(saved.send_number), attempt);
  attempt.Check(bind(socket, saved.own.get(), saved.own.size), "bind a connection");
  if (saved.state == TCP_SYN_SENT) {
    EndRepair(socket, saved, attempt);
    if (connect(socket, saved.peer.get(), saved.peer.size) != 0 && errno != EINPROGRESS) attempt.Check(-1, "connect");
    return;
  }
  SetTcp(socket, TCP_REPAIR_QUEUE, TCP_RECV_QUEUE, attempt);
  SetTcp(socket, TCP_QUEUE_SEQ, static_cast<int>(saved.receive_number - saved.unread.size()), attempt);
  attempt.Check(connect(socket, saved.peer.get(), saved.peer.size), "repair a connection");
  const auto size = static_cast<socklen_t>(saved.negotiated.size() * sizeof(tcp_repair_opt));
  attempt.Check(setsockopt(socket, IPPROTO_TCP, TCP_REPAIR_OPTIONS, saved.negotiated.data(), size),
                "TCP_REPAIR_OPTIONS");
  for (std::string_view rest = saved.unread; !rest.empty();) {
    const ssize_t queued = send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (!attempt.Check(queued, "queue unread TCP data")) return;
    rest.remove_prefix(static_cast<size_t>(queued));
  }
  attempt.Check(setsockopt(socket, IPPROTO_TCP, TCP_REPAIR_WINDOW, &saved.window, sizeof saved.window),
                "TCP_REPAIR_WINDOW");
  EndRepair(socket, saved, attempt);
  if (saved.is_shut_down && saved.state != TCP_CLOSE_WAIT) shutdown(socket, SHUT_RD);
}

}  // namespace

void IpSockets::Save(int socket, uint64_t inode, const Inside& inside) {
  Attempt& attempt = inside.attempt;
  IpSocket saved = {SocketState::Read(socket, attempt), inode, CookieOf(socket)};
  saved.is_shut_down = (PollNow(socket) & POLLRDHUP) != 0;
  int unsent = 0;
  ioctl(socket, SIOCOUTQ, &unsent);
  if (unsent != 0 && (PollNow(socket) & POLLHUP) == 0) attempt.Decline("a socket with unsent data");
  if (saved.type == SOCK_STREAM && saved.protocol == IPPROTO_TCP) {
    tcp_info info = {};
    socklen_t size = sizeof info;
    attempt.Check(getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size), "TCP_INFO");
    saved.state = info.tcpi_state;
    saved.backlog = static_cast<int>(info.tcpi_sacked);  // a listener reports its backlog there
    if (HasConnection(saved)) ReadConnection(socket, info, &saved, attempt);
    if (!HasConnection(saved) && !saved.unread.empty()) attempt.Decline("a closed TCP connection with unread data");
  } else if (saved.type != SOCK_DGRAM || saved.protocol != IPPROTO_UDP) {
    attempt.Decline("an IP socket that is neither TCP nor UDP");
  }
  // The kernel does not reveal the order of such sockets, which decides the receiver.
  const auto receives = [](const IpSocket& each) { return each.is_listening || each.type == SOCK_DGRAM; };
  const auto shares_port = [&](const IpSocket& other) {
    return receives(other) && other.type == saved.type && other.own == saved.own;
  };
  if (receives(saved) && PortIn(saved.own) != 0 && std::any_of(sockets_.begin(), sockets_.end(), shares_port)) {
    attempt.Decline("sockets that share a port");
  }
  sockets_.push_back(std::move(saved));
}

void IpSockets::Complete(const NodeState& node, Attempt& attempt) {
  std::set<ConnectionEnds> open;
  std::set<std::pair<uint16_t, uint32_t>> fins;  // the port and sequence number of each FIN that an open socket sent
  for (const IpSocket& socket : sockets_) {
    if (HasConnection(socket)) open.insert(socket.ends);
    if (socket.state == TCP_FIN_WAIT2) fins.emplace(PortIn(socket.own), socket.send_number);
  }
  std::vector<IpSocket> orphans;
  for (const IpSocket& socket : sockets_) {
    const bool is_local = node.network == nullptr || !node.network->HasConnection(socket.ends);
    if (socket.state != TCP_CLOSE_WAIT || !is_local) continue;
    if (fins.contains({PortIn(socket.peer), socket.receive_number})) continue;
    orphans.push_back(Orphan(socket.peer, socket.own, socket.receive_number, socket.send_number));
  }
  if (node.network != nullptr) {
    for (const auto& [ends, send_number, receive_number] : node.network->HalfClosedConnections()) {
      if (open.contains(ends)) continue;
      orphans.push_back(Orphan(NameFor(AddressOfNode(node.index), ends.own_port, ends.six),
                               NameFor(ends.address, ends.port, ends.six), send_number, receive_number));
    }
  }
  if (sockets_.empty() && node.network == nullptr) return;
  if (orphans.size() != CountOrphans(node.stub)) attempt.Decline("a TCP connection that is closing");
  if (HasJoinedGroup(node.stub)) attempt.Decline("a multicast socket");
  sockets_.insert(sockets_.end(), orphans.begin(), orphans.end());
  // Only a socket in repair mode may bind to a port that is in use, so listeners go first and connections last.
  const auto rank = [](const IpSocket& socket) { return socket.is_listening ? 0 : HasConnection(socket) ? 2 : 1; };
  std::stable_sort(sockets_.begin(), sockets_.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
}

std::map<uint64_t, ScopedFd> IpSockets::Restore(Renumbering* numbers, const Inside& inside) const {
  std::vector<ScopedFd> created;
  for (const IpSocket& saved : sockets_) {
    const int socket = created.emplace_back(saved.Create(inside.attempt)).get();
    (HasConnection(saved) ? RestoreConnection : RestoreUnconnected)(socket, saved, inside.attempt);
  }
  // A FIN on the loopback interface needs both ends to exist.
  std::map<uint64_t, ScopedFd> by_inode;
  for (size_t i = 0; i < sockets_.size(); ++i) {
    const IpSocket& saved = sockets_[i];
    if (saved.state == TCP_FIN_WAIT2) inside.attempt.Check(shutdown(created[i].get(), SHUT_WR), "shutdown");
    if (saved.inode == 0) continue;
    numbers->cookies[saved.cookie] = CookieOf(created[i].get());
    by_inode[saved.inode] = std::move(created[i]);
  }
  return by_inode;
}

}  // namespace gyre::snapshot
