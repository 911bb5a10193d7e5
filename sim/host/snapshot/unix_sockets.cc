#include "sim/host/snapshot/unix_sockets.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/sockios.h>
#include <linux/unix_diag.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/un.h>

#include <filesystem>
#include <utility>

#include "sim/host/network/socket_ends.h"

namespace gyre::snapshot {
namespace {

constexpr unsigned long kOpenSocketFile = SIOCPROTOPRIVATE;  // SIOCUNIXFILE; linux/un.h conflicts with sys/un.h

bool HasName(const SocketName& name) { return name.size > sizeof(sa_family_t); }

uint64_t NetworkOf(int socket) { return SocketOption<uint64_t>(socket, SOL_SOCKET, SO_NETNS_COOKIE); }

// Empty for an abstract name.
std::string PathIn(const SocketName& name) { return reinterpret_cast<const sockaddr_un*>(name.get())->sun_path; }

// The directory from which a relative `name` leads to the directory of `path`. Empty if there is none.
std::string BaseFor(const std::string& name, const std::string& path) {
  namespace fs = std::filesystem;
  const fs::path directory = fs::path(path).parent_path();
  for (fs::path base = directory;; base = base.parent_path()) {
    std::error_code ignored;
    if (fs::equivalent((base / name).parent_path(), directory, ignored)) return base;
    if (base == base.parent_path()) return "";
  }
}

}  // namespace

// sock_diag(7).
void UnixSockets::AskKernel(uint64_t inode, Socket* socket, Attempt& attempt) {
  struct {
    nlmsghdr header;
    unix_diag_req body;
  } request = {};
  request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
  request.body.sdiag_family = AF_UNIX;
  request.body.udiag_ino = static_cast<uint32_t>(inode);
  request.body.udiag_show = UDIAG_SHOW_PEER | UDIAG_SHOW_RQLEN;
  request.body.udiag_cookie[0] = request.body.udiag_cookie[1] = UINT32_MAX;
  struct {
    nlmsghdr header;
    unix_diag_msg body;
    rtattr attributes[64];
  } response = {};
  const ScopedFd kernel(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (!attempt.Check(send(kernel.get(), &request, sizeof request, 0), "unix_diag")) return;
  recv(kernel.get(), &response, sizeof response, 0);
  if (response.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return attempt.Fail("the kernel lacks CONFIG_UNIX_DIAG");
  int64_t left = response.header.nlmsg_len - static_cast<int64_t>(NLMSG_LENGTH(sizeof response.body));
  for (rtattr* each = response.attributes; RTA_OK(each, left); each = RTA_NEXT(each, left)) {
    uint32_t words[2] = {};
    std::memcpy(words, RTA_DATA(each), std::min<size_t>(RTA_PAYLOAD(each), sizeof words));
    if (each->rta_type == UNIX_DIAG_PEER) socket->peer_inode = words[0];
    if (each->rta_type == UNIX_DIAG_SHUTDOWN) socket->shutdown_bits = static_cast<int>(words[0]);
    if (each->rta_type == UNIX_DIAG_RQLEN) socket->backlog = static_cast<int>(words[1]);
  }
}

void UnixSockets::Save(int socket, uint64_t inode, const FileTree& tree, const Inside& inside) {
  Socket saved = {SocketState::Read(socket, inside.attempt)};
  saved.is_connected = saved.peer.size != 0;
  // An accepted socket belongs to the network namespace of its client.
  if (NetworkOf(socket) != NetworkOf(saved.Create(inside.attempt).get())) {
    inside.attempt.Decline("a Unix connection to another node");
  }
  AskKernel(inode, &saved, inside.attempt);
  if (saved.is_connected && (PollNow(socket) & POLLOUT) == 0) inside.attempt.Decline("a full Unix socket");
  if (!saved.unread.empty() && SocketOption(socket, SOL_SOCKET, SO_PASSCRED) != 0) {
    inside.attempt.Decline("a socket with unread ancillary data");
  }
  if (const std::string name = PathIn(saved.own); !name.empty()) {
    const ScopedFd file = inside.attempt.Own(ioctl(socket, kOpenSocketFile), "SIOCUNIXFILE");
    struct stat status = {}, at_name = {};
    fstat(file.get(), &status);
    saved.path = tree.PathOf(FileIdOf(status));
    const std::string base = saved.path.empty() ? "" : BaseFor(name, saved.path);
    const bool is_taken =
        lstat((std::filesystem::path(base) / name).c_str(), &at_name) == 0 && FileIdOf(at_name) != FileIdOf(status);
    if (base.empty() || is_taken || status.st_nlink != 1) {
      inside.attempt.Decline(Concat("a Unix socket whose file was moved or deleted: ", name));
    }
  }
  sockets_.emplace(inode, std::move(saved));
}

uint64_t UnixSockets::ListenerAt(const SocketName& name) const {
  if (!HasName(name)) return 0;
  for (const auto& [inode, socket] : sockets_) {
    if (socket.is_listening && socket.own == name) return inode;
  }
  return 0;
}

std::optional<int> UnixSockets::BacklogOf(uint64_t inode) const {
  const auto found = sockets_.find(inode);
  return found != sockets_.end() && found->second.is_listening ? std::optional(found->second.backlog) : std::nullopt;
}

// Whether the socket came from socketpair, connect or accept together with its peer. A datagram socket can also connect
// to a named socket by itself.
bool UnixSockets::IsPaired(uint64_t inode) const {
  const Socket& socket = sockets_.at(inode);
  return socket.is_connected && (socket.type != SOCK_DGRAM || (!HasName(socket.own) && !HasName(socket.peer)));
}

void UnixSockets::Complete(Attempt& attempt) const {
  for (const auto& [inode, socket] : sockets_) {
    if (!socket.is_connected) continue;
    const bool has_peer = sockets_.contains(socket.peer_inode);
    if (socket.peer_inode != 0 && !has_peer) attempt.Decline("a Unix connection to another node");
    const bool is_unnamed = !HasName(socket.own) && !HasName(socket.peer);
    const bool can_connect = IsPaired(inode) ? is_unnamed || ListenerAt(socket.own) != 0 || ListenerAt(socket.peer) != 0
                                             : has_peer && HasName(socket.peer);
    if (!can_connect) attempt.Decline("a Unix connection whose listener is closed");
  }
}

// A socket keeps the name that it was bound to, even if its file is renamed.
ScopedFd UnixSockets::CreateBound(const Socket& saved, Attempt& attempt) {
  ScopedFd socket = saved.Create(attempt);
  const std::string name = PathIn(saved.own);
  if (!name.empty()) {
    attempt.Check(chdir(BaseFor(name, saved.path).c_str()), saved.path);
    unlink(saved.path.c_str());
  }
  if (HasName(saved.own)) attempt.Check(bind(socket.get(), saved.own.get(), saved.own.size), "bind a Unix socket");
  if (!name.empty()) attempt.Check(rename(name.c_str(), saved.path.c_str()), saved.path);
  if (saved.is_listening) attempt.Check(listen(socket.get(), saved.backlog), "listen");
  return socket;
}

void UnixSockets::ConnectTo(int socket, const Socket& target, Attempt& attempt) {
  SocketName name = target.own;
  if (const std::filesystem::path path = target.path; !path.empty()) {
    // The absolute path may be too long for sun_path.
    attempt.Check(chdir(path.parent_path().c_str()), target.path);
    sockaddr_un relative = {AF_UNIX, {}};
    path.filename().string().copy(relative.sun_path, sizeof relative.sun_path - 1);
    name.size = sizeof relative;
    std::memcpy(&name.address, &relative, sizeof relative);
  }
  attempt.Check(connect(socket, name.get(), name.size), "connect a Unix socket");
}

void UnixSockets::RestorePair(uint64_t inode, std::map<uint64_t, ScopedFd>* created, Attempt& attempt) const {
  const Socket& given = sockets_.at(inode);
  Socket closed;
  closed.family = AF_UNIX;
  closed.type = given.type;
  const auto saved_of = [&](uint64_t each) -> const Socket& { return each == 0 ? closed : sockets_.at(each); };
  const bool is_accepted = ListenerAt(given.own) != 0;
  const uint64_t client = is_accepted ? given.peer_inode : inode;
  const uint64_t server = is_accepted ? inode : given.peer_inode;
  std::map<uint64_t, ScopedFd>& sockets = *created;
  if (const uint64_t listener = ListenerAt(is_accepted ? given.own : given.peer)) {
    sockets[client] = CreateBound(saved_of(client), attempt);
    ConnectTo(sockets[client].get(), sockets_.at(listener), attempt);
    sockets[server] = attempt.Own(accept4(sockets[listener].get(), nullptr, nullptr, SOCK_CLOEXEC), "accept");
  } else {
    int pair[2] = {-1, -1};
    attempt.Check(socketpair(AF_UNIX, given.type | SOCK_CLOEXEC, 0, pair), "socketpair");
    sockets[client] = ScopedFd(pair[0]);
    sockets[server] = ScopedFd(pair[1]);
  }
  for (const auto& [from, to] : {std::pair(client, server), std::pair(server, client)}) {
    const std::string& unread = saved_of(to).unread;
    if (!unread.empty() &&
        send(sockets[from].get(), unread.data(), unread.size(), MSG_DONTWAIT) != std::ssize(unread)) {
      attempt.Fail("cannot queue the unread data of a Unix socket");
    }
    saved_of(from).SetOptions(sockets[from].get(), attempt);
  }
  sockets.erase(0);
}

std::map<uint64_t, ScopedFd> UnixSockets::Restore(const Inside& inside) const {
  std::map<uint64_t, ScopedFd> created;
  for (const auto& [inode, saved] : sockets_) {
    if (!IsPaired(inode)) created[inode] = CreateBound(saved, inside.attempt);
  }
  for (const auto& [inode, saved] : sockets_) {
    if (!created.contains(inode)) RestorePair(inode, &created, inside.attempt);
    if (saved.is_connected && !IsPaired(inode)) {
      ConnectTo(created[inode].get(), sockets_.at(saved.peer_inode), inside.attempt);
    }
    if (saved.shutdown_bits != 0) shutdown(created[inode].get(), saved.shutdown_bits - 1);
  }
  return created;
}

}  // namespace gyre::snapshot
