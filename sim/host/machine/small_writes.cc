// Without TCP_NODELAY, Linux holds back a small write until the earlier ones are acknowledged. A receiver delays its
// acknowledgements once it has answered, or after the first segments. Its read then gets only the first write.
//
// The node's kernel holds nothing back, because its timers run in real time (network/loopback.cc). So gyre shortens
// the read instead. The rest arrives just after it, as if the read had caused the acknowledgement.
#include "sim/host/machine/small_writes.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <ranges>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

constexpr uint32_t kQuickAcknowledgements = 16;  // TCP_MAX_QUICKACKS
constexpr uint64_t kSegmentBytes = 32768;        // the least on loopback

// The socket's own port and its peer's, if it is a TCP connection.
std::optional<std::pair<uint16_t, uint16_t>> PortsOf(int socket) {
  sockaddr_in own = {};  // IPv6 has its port at the same offset
  sockaddr_in peer = {};
  socklen_t own_size = sizeof own;
  socklen_t peer_size = sizeof peer;
  if (SocketOption<int>(socket, SOL_SOCKET, SO_PROTOCOL) != IPPROTO_TCP ||
      getsockname(socket, reinterpret_cast<sockaddr*>(&own), &own_size) != 0 ||
      getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &peer_size) != 0) {
    return std::nullopt;
  }
  return std::pair(own.sin_port, peer.sin_port);
}

// Setting the low-water mark makes the kernel announce the unread data again, which an edge-triggered epoll needs.
void AnnounceRest(int socket) {
  const int mark = SocketOption<int>(socket, SOL_SOCKET, SO_RCVLOWAT);
  setsockopt(socket, SOL_SOCKET, SO_RCVLOWAT, &mark, sizeof mark);
}

}  // namespace

void SmallWrites::NoteWrite(Call& call) {
  const bool is_write =
      call.nr == SYS_write || call.nr == SYS_writev || call.nr == SYS_sendto || call.nr == SYS_sendmsg;
  if (!is_write || !draws_.Varies(MachineProperty::kHeldWrite)) return;
  const SeenFile file(call.thread, static_cast<int>(call.args[0]));
  const std::optional<Ports> ports = PortsOf(file.get());
  if (!ports.has_value()) return;
  if (const auto back = flows_.find({ports->second, ports->first}); back != flows_.end()) {
    back->second.is_answered = true;
  }
  Flow& flow = flows_[*ports];
  const bool is_delayed = ++flow.writes > kQuickAcknowledgements || flow.is_answered;
  const uint64_t size = TotalSize(Buffers(call));
  if (is_delayed && size < kSegmentBytes && SocketOption<int>(file.get(), IPPROTO_TCP, TCP_NODELAY) == 0) {
    holdable_[*ports].push_back(size);
  } else {
    holdable_.erase(*ports);
  }
}

std::optional<Outcome> SmallWrites::ShortenRead(Call& call) {
  const bool is_read =
      call.nr == SYS_read || (call.nr == SYS_recvfrom && (call.args[3] & ~uint64_t{MSG_DONTWAIT}) == 0);
  if (!is_read || holdable_.empty()) return std::nullopt;
  ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  const std::optional<Ports> ports = PortsOf(file.get());
  int unread = 0;
  if (!ports.has_value() || ioctl(file.get(), FIONREAD, &unread) != 0 || unread == 0) return std::nullopt;
  const auto writes = holdable_.extract({ports->second, ports->first});
  if (writes.empty()) return std::nullopt;
  auto arrived = static_cast<uint64_t>(unread);
  uint64_t held = 0;
  for (const uint64_t size : std::views::reverse(writes.mapped())) {
    if (size >= arrived || (held += size) >= kSegmentBytes) break;
    arrived -= size;
  }
  if (arrived >= std::min<uint64_t>(static_cast<uint64_t>(unread), call.args[2])) return std::nullopt;
  const auto always = [](uint32_t, int64_t, Draw&) { return true; };
  if (draws_.ChooseAt(call.thread, MachineProperty::kHeldWrite, 0, always) == 0) return std::nullopt;
  draws_.Report(MachineProperty::kHeldWrite, 1, &call.thread);
  call.node.probe_needed = true;
  call.AtExit([file = std::move(file)](Call&) { AnnounceRest(file.get()); });
  return PassWith(call, 2, arrived);
}

}  // namespace gyre
