// Without TCP_NODELAY, Linux holds back a small write until the earlier ones are acknowledged. A receiver that answers
// promptly delays its acknowledgements, so that they can travel with its next answer. Its read then gets only the first
// write. If no answer follows in time, it acknowledges the data and stops delaying.
//
// The node's kernel holds nothing back, because its timers run in real time (network/loopback.cc). So gyre shortens
// the read instead. The rest arrives just after it, as if the read had caused the acknowledgement.
#include "sim/host/machine/small_writes.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <utility>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/calls/transfer.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/network/socket_ends.h"
#include "sim/host/tracee/descriptors.h"

namespace gyre {
namespace {

constexpr int64_t kAcknowledgementDelay = 40 * kMillisecond;  // TCP_DELACK_MIN
constexpr uint64_t kSegmentBytes = 32768;                     // the least on loopback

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

void SmallWrites::Flow::Acknowledge() {
  sent.reset();
  held = 0;
}

void SmallWrites::Flow::AdvanceTo(int64_t now) {
  if (sent.has_value() && now - *sent >= kAcknowledgementDelay) *this = {};
}

void SmallWrites::NoteWrite(Call& call) {
  const bool is_write =
      call.nr == SYS_write || call.nr == SYS_writev || call.nr == SYS_sendto || call.nr == SYS_sendmsg;
  if (!is_write || !draws_.Varies(MachineProperty::kHeldWrite)) return;
  const SeenFile file(call.thread, static_cast<int>(call.args[0]));
  const std::optional<Ports> ports = PortsOf(file.get());
  if (!ports.has_value()) return;
  const int64_t now = call.node.now();
  Flow& back = flows_[{ports->second, ports->first}];
  back.AdvanceTo(now);
  back.is_delayed = back.is_delayed || back.sent.has_value();
  back.Acknowledge();
  Flow& flow = flows_[*ports];
  flow.AdvanceTo(now);
  const uint64_t waiting = flow.held + TotalSize(Buffers(call));
  const bool is_held = flow.is_delayed && flow.sent.has_value() && waiting < kSegmentBytes &&
                       SocketOption<int>(file.get(), IPPROTO_TCP, TCP_NODELAY) == 0;
  flow.held = is_held ? waiting : 0;
  if (!is_held) flow.sent = now;
  has_held_ = has_held_ || is_held;
}

std::optional<Outcome> SmallWrites::ShortenRead(Call& call) {
  const bool is_read =
      call.nr == SYS_read || (call.nr == SYS_recvfrom && (call.args[3] & ~uint64_t{MSG_DONTWAIT}) == 0);
  if (!is_read || !has_held_) return std::nullopt;
  ScopedFd file = BorrowDescriptor(call.thread, static_cast<int>(call.args[0]));
  const std::optional<Ports> ports = PortsOf(file.get());
  const auto flow = ports.has_value() ? flows_.find({ports->second, ports->first}) : flows_.end();
  if (flow == flows_.end()) return std::nullopt;
  flow->second.AdvanceTo(call.node.now());
  const uint64_t held = std::exchange(flow->second.held, 0);
  int unread = 0;
  if (held == 0 || ioctl(file.get(), FIONREAD, &unread) != 0 || std::cmp_less_equal(unread, held)) return std::nullopt;
  const uint64_t arrived = static_cast<uint64_t>(unread) - held;
  // A close or a shutdown sends what was held.
  pollfd hang_up = {file.get(), POLLRDHUP, 0};
  if (arrived >= call.args[2] || poll(&hang_up, 1, 0) != 0) return std::nullopt;
  const auto always = [](uint32_t, int64_t, Draw&) { return true; };
  if (draws_.ChooseAt(call.thread, MachineProperty::kHeldWrite, 0, always) == 0) return std::nullopt;
  draws_.Report(MachineProperty::kHeldWrite, 1, &call.thread);
  call.node.probe_needed = true;
  call.AtExit([file = std::move(file)](Call&) { AnnounceRest(file.get()); });
  return PassWith(call, 2, arrived);
}

}  // namespace gyre
