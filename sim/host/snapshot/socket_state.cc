#include "sim/host/snapshot/socket_state.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <poll.h>
#include <sys/ioctl.h>

#include <utility>

#include "sim/host/network/socket_ends.h"

namespace gyre::snapshot {
namespace {

// The kernel accounts for buffers by packet, and a restore joins the packets. That only shows in a nearly full buffer.
constexpr int kMaxUnreadBytes = 64 << 10;

// By level. IP_TOS also sets SO_PRIORITY, so it comes first.
const std::vector<std::pair<int, std::vector<int>>>& SavedOptions() {
  static const std::vector<std::pair<int, std::vector<int>>> options = {
      {IPPROTO_IP,
       {IP_BIND_ADDRESS_NO_PORT, IP_FREEBIND, IP_MTU_DISCOVER, IP_PKTINFO, IP_RECVERR, IP_RECVORIGDSTADDR, IP_RECVTOS,
        IP_RECVTTL, IP_TOS, IP_TRANSPARENT, IP_TTL, IP_MULTICAST_IF, IP_MULTICAST_LOOP, IP_MULTICAST_TTL}},
      {IPPROTO_IPV6,
       {IPV6_DONTFRAG, IPV6_MTU_DISCOVER, IPV6_RECVERR, IPV6_RECVHOPLIMIT, IPV6_RECVPKTINFO, IPV6_RECVTCLASS,
        IPV6_TCLASS, IPV6_UNICAST_HOPS, IPV6_V6ONLY}},
      {IPPROTO_TCP,
       {TCP_CORK, TCP_DEFER_ACCEPT, TCP_FASTOPEN, TCP_INQ, TCP_KEEPCNT, TCP_KEEPINTVL, TCP_LINGER2, TCP_NODELAY,
        TCP_NOTSENT_LOWAT}},
      {IPPROTO_UDP, {UDP_GRO, UDP_SEGMENT}},
      {SOL_SOCKET,
       {SO_BINDTOIFINDEX, SO_BROADCAST, SO_DONTROUTE, SO_KEEPALIVE, SO_LINGER,      SO_MARK,      SO_OOBINLINE,
        SO_PASSCRED,      SO_PRIORITY,  SO_RCVBUF,    SO_RCVLOWAT,  SO_RCVTIMEO,    SO_REUSEADDR, SO_REUSEPORT,
        SO_RXQ_OVFL,      SO_SNDBUF,    SO_SNDTIMEO,  SO_TIMESTAMP, SO_TIMESTAMPNS, SO_ZEROCOPY}},
  };
  return options;
}

// Empty if the socket has no such option.
std::string GetOption(int socket, int level, int name) {
  char value[32];
  socklen_t size = sizeof value;
  return getsockopt(socket, level, name, value, &size) == 0 ? std::string(value, size) : "";
}

bool IsBufferSize(int level, int name) { return level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF); }

void ReadOptions(int socket, SocketState* state, Attempt& attempt) {
  constexpr int kSendLock = 1, kReceiveLock = 2;
  const int locks = SocketOption(socket, SOL_SOCKET, SO_BUF_LOCK);
  const ScopedFd fresh = state->Create(attempt);
  for (const auto& [level, names] : SavedOptions()) {
    for (const int name : names) {
      // accept copies the TTL of the SYN into this option, which a stream cannot set.
      if (level == IPPROTO_IP && name == IP_MULTICAST_TTL && state->type == SOCK_STREAM) continue;
      std::string value = GetOption(socket, level, name);
      const bool is_set = IsBufferSize(level, name) ? (locks & (name == SO_SNDBUF ? kSendLock : kReceiveLock)) != 0
                                                    : value != GetOption(fresh.get(), level, name);
      if (is_set) state->options.push_back({level, name, std::move(value)});
    }
  }
  socklen_t filter_size = 0;
  getsockopt(socket, SOL_SOCKET, SO_GET_FILTER, nullptr, &filter_size);
  if (filter_size != 0) attempt.Decline("a socket filter");
  if (GetOption(socket, SOL_SOCKET, SO_PEEK_OFF) != GetOption(fresh.get(), SOL_SOCKET, SO_PEEK_OFF)) {
    attempt.Decline("a socket with SO_PEEK_OFF");
  }
}

}  // namespace

void SetIntOption(int socket, int level, int name, int value, Attempt& attempt) {
  attempt.Check(setsockopt(socket, level, name, &value, sizeof value), Concat("socket option ", level, "/", name));
}

int PollNow(int file) {
  pollfd entry{file, POLLIN | POLLOUT | POLLPRI | POLLRDHUP, 0};
  poll(&entry, 1, 0);
  return entry.revents;
}

SocketState SocketState::Read(int socket, Attempt& attempt) {
  SocketState state;
  state.family = SocketOption(socket, SOL_SOCKET, SO_DOMAIN);
  state.type = SocketOption(socket, SOL_SOCKET, SO_TYPE);
  state.protocol = SocketOption(socket, SOL_SOCKET, SO_PROTOCOL);
  state.is_listening = SocketOption(socket, SOL_SOCKET, SO_ACCEPTCONN) != 0;
  state.own.size = state.peer.size = sizeof(sockaddr_storage);
  getsockname(socket, state.own.get(), &state.own.size);
  if (getpeername(socket, state.peer.get(), &state.peer.size) != 0) state.peer.size = 0;
  ReadOptions(socket, &state, attempt);

  const int events = PollNow(socket);
  int unread = 0;
  ioctl(socket, FIONREAD, &unread);
  if ((events & (POLLERR | POLLPRI)) != 0) attempt.Decline("a socket with an unread error or urgent data");
  if (state.is_listening && (events & POLLIN) != 0) attempt.Decline("a connection that is not accepted yet");
  if (state.type != SOCK_STREAM && (unread > 0 || (events & (POLLIN | POLLRDHUP)) == POLLIN)) {
    attempt.Decline("an unread datagram");
  }
  if (unread > kMaxUnreadBytes) attempt.Decline("a socket with over 64 KiB of unread data");
  if (unread == 0 || !attempt.ok()) return state;
  state.unread.resize(static_cast<size_t>(unread));
  if (recv(socket, state.unread.data(), state.unread.size(), MSG_PEEK | MSG_DONTWAIT) != unread) {
    attempt.Decline("a socket with unread ancillary data");
  }
  return state;
}

ScopedFd SocketState::Create(Attempt& attempt) const {
  ScopedFd created = attempt.Own(socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol), "socket");
  SetOptions(created.get(), attempt);
  return created;
}

void SocketState::SetOptions(int socket, Attempt& attempt) const {
  for (const auto& [level, name, value] : options) {
    if (IsBufferSize(level, name)) {
      int doubled = 0;  // the kernel doubles the size that it is given
      std::memcpy(&doubled, value.data(), sizeof doubled);
      SetIntOption(socket, level, name, doubled / 2, attempt);
    } else if (GetOption(socket, level, name) != value) {
      attempt.Check(setsockopt(socket, level, name, value.data(), static_cast<socklen_t>(value.size())),
                    Concat("socket option ", level, "/", name));
    }
  }
}

}  // namespace gyre::snapshot
