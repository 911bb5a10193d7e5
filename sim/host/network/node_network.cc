#include "sim/host/network/node_network.h"

#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>

#include "sim/host/clock/virtual_clock.h"
#include "sim/host/network/segment.h"
#include "sim/host/network/tap.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// Bytes that may be under way to the peer's program, and after how many its node reports what was taken.
constexpr uint64_t kReceiveWindow = 4 << 20;
constexpr uint64_t kReportedBytes = 1 << 20;
constexpr uint8_t kWindowScale = 7;
// A smaller window is announced as 0. The kernel would wait for one that holds a whole segment, and fill it only when
// its persist timer fires.
constexpr uint64_t kSmallestWindow = 1 << 16;
// A program that waits for room in a socket's buffer may go on when so much was taken: less than the smallest buffer.
constexpr uint64_t kWorthAnotherLook = 2048;

}  // namespace

absl::StatusOr<std::unique_ptr<NodeNetwork>> NodeNetwork::Open(pid_t stub, uint32_t node, uint32_t incarnation,
                                                               const HostConfig& config) {
  absl::StatusOr<ScopedFd> tap = OpenTap(stub, AddressOfNode(node), config.AttachmentOf(node) == Attachment::kBoth);
  if (!tap.ok()) return tap.status();
  const auto nodes = static_cast<uint32_t>(config.nodes.size());
  return std::unique_ptr<NodeNetwork>(new NodeNetwork(*std::move(tap), node, incarnation, nodes));
}

void NodeNetwork::Receive(int64_t now, std::vector<Packet> packets) {
  now_ = std::max(now_, now);
  ++round_;
  for (Packet& packet : packets) {
    Take(std::move(packet));
    Settle();
  }
}

std::vector<Packet> NodeNetwork::ResetsOfPeers() const {
  std::vector<Packet> resets;
  for (const auto& [id, ends] : by_id_) {
    const FarEnd& end = far_ends_.at(ends);
    if (end.state != State::kOpen) continue;
    Packet& reset = resets.emplace_back();
    reset.kind = Packet::Kind::kReset;
    reset.src = end.peer;
    reset.dest = node_;
    reset.src_port = ends.port;
    reset.dest_port = ends.own_port;
    reset.connection = id;
  }
  return resets;
}

NodeNetwork::~NodeNetwork() {
  for (const auto& [ends, end] : std::exchange(far_ends_, {})) WriteReset(end);
  ReadFrames();  // a reset may be challenged
}

bool NodeNetwork::Collect() {
  ++round_;
  longest_ = 0;
  has_given_ = false;
  for (const std::string& packet : relay.Collect(AddressOfNode(node_))) OnDatagram(packet, Route::kRelayed);
  name_server.ReadQueries(now_);
  ProbeWindows();
  may_have_frames_ = true;  // even without a turn, a command of `replay --live` may have sent some
  Settle();
  return longest_ >= kWorthAnotherLook || has_given_;
}

void NodeNetwork::SetKeepalive(const ConnectionEnds& ends, const Keepalive& keepalive) {
  if (keepalive == Keepalive()) {
    keepalives_.erase(ends);
  } else {
    keepalives_[ends] = keepalive;
  }
}

void NodeNetwork::RunTimers(int64_t now) {
  now_ = std::max(now_, now);
  if (NextTimer() > now) return;
  name_server.SendResponses(now);
  for (const auto& [ends, keepalive] : keepalives_) {
    const auto found = far_ends_.find(ends);
    if (found == far_ends_.end() || !IsSilent(found->second, keepalive, now)) continue;
    Send(found->second, Packet::Kind::kData);  // without bytes
  }
}

int64_t NodeNetwork::NextTimer() const {
  int64_t next = name_server.next_response();
  for (const auto& [ends, keepalive] : keepalives_) {
    const auto found = far_ends_.find(ends);
    if (found == far_ends_.end() || !IsSilent(found->second, keepalive, kNever)) continue;
    next = std::min(next, found->second.active_at + keepalive.idle.ns());
  }
  return next;
}

// Whether its program wants a sign of life of the peer, after the silence that there will have been.
bool NodeNetwork::IsSilent(const FarEnd& end, const Keepalive& keepalive, int64_t at) const {
  return end.state == State::kOpen && !end.ended && keepalive.idle > Duration() &&
         end.active_at + keepalive.idle.ns() <= at;
}

std::vector<Packet> NodeNetwork::TakePackets() { return std::exchange(packets_, {}); }

void NodeNetwork::Take(Packet packet) {
  if (packet.kind == Packet::Kind::kDatagram) {
    if (relay.Deliver(packet)) return;
    const std::string frame = FrameOf(packet.bytes, AddressOfNode(node_));
    (void)!write(tap_.get(), frame.data(), frame.size());  // lost if there is no memory, as datagrams may be
    may_have_frames_ = true;
    return;
  }
  if (packet.kind == Packet::Kind::kSyn) return TakeSyn(packet);
  const auto found = by_id_.find(packet.connection);
  if (found != by_id_.end()) return TakeFor(far_ends_.at(found->second), std::move(packet));
  if (Packet answer; Decline(packet, &answer)) packets_.push_back(std::move(answer));
}

void NodeNetwork::TakeFor(FarEnd& end, Packet packet) {
  end.active_at = now_;
  // Only what comes after the handshake gives the program its connection.
  if (end.state == State::kAccepted && (packet.kind == Packet::Kind::kAck || packet.kind == Packet::Kind::kData)) {
    if (!FinishAccept(end)) {
      Send(end, Packet::Kind::kReset);
      return Forget(end);
    }
  }
  switch (packet.kind) {
    case Packet::Kind::kAccept:
      if (end.state == State::kConnecting) FinishConnect(end);
      return;
    case Packet::Kind::kTimeOut:
    case Packet::Kind::kUnreachable:
      if (note_lost) note_lost(end.ends, packet.kind == Packet::Kind::kTimeOut ? ETIMEDOUT : EHOSTUNREACH);
      if (packet.probe_interval > 0) Send(end, Packet::Kind::kReset);  // the peer may hear it
      [[fallthrough]];
    case Packet::Kind::kRefuse:
    case Packet::Kind::kReset:
      WriteReset(end);
      return Forget(end);
    case Packet::Kind::kTook:
      end.taken = std::max(end.taken, packet.taken);
      return Write(end, Segment());  // the program may send more
    case Packet::Kind::kData:
      end.waiting += packet.bytes;
      return Give(end);
    case Packet::Kind::kFin:
      end.end_waiting = true;
      return Give(end);
    default:
      return;
  }
}

void NodeNetwork::Settle() {
  const auto before = static_cast<ptrdiff_t>(packets_.size());
  std::set<ConnectionId> all;
  while ((may_have_frames_ && ReadFrames()) || !touched_.empty()) {
    for (const ConnectionId& id : std::exchange(touched_, {})) {
      const auto found = by_id_.find(id);
      if (found == by_id_.end()) continue;
      FarEnd& end = far_ends_.at(found->second);
      if (end.owes_ack) Write(end, Segment());
      end.owes_ack = false;
      Give(end);
      all.insert(id);
    }
  }
  // Only now, when the kernel has no more: in how many pieces it sends may follow from its clock.
  for (const ConnectionId& id : all) {
    const auto found = by_id_.find(id);
    if (found != by_id_.end()) SendCollected(far_ends_.at(found->second));
  }
  // Processes that die together close their sockets on several cores, in any order.
  std::stable_sort(packets_.begin() + before, packets_.end(),
                   [](const Packet& a, const Packet& b) { return a.connection < b.connection; });
}

void NodeNetwork::SendCollected(FarEnd& end) {
  longest_ = std::max<uint64_t>(longest_, end.collected.size());
  if (!end.collected.empty()) Send(end, Packet::Kind::kData);
  if (Room(end) == 0) full_.insert(end.id);
  if (end.given - end.reported >= kReportedBytes) Send(end, Packet::Kind::kTook);
  if (end.ended && !end.end_sent) {
    end.end_sent = true;
    Send(end, Packet::Kind::kFin);
  }
  if (end.ended && end.end_given) Forget(end);
}

// False if there was none.
bool NodeNetwork::ReadFrames() {
  static thread_local std::string frame(1 << 17, '\0');
  bool any = false;
  for (;;) {
    const ssize_t size = read(tap_.get(), frame.data(), frame.size());
    if (size < 0 && errno == EINTR) continue;
    may_have_frames_ = size > 0;
    if (size <= 0) return any;  // nothing more, or the node's network is gone
    any = true;
    const std::string_view packet = PacketIn(std::string_view(frame.data(), static_cast<size_t>(size)));
    if (Segment segment; ParseSegment(packet, &segment)) {
      OnSegment(segment);
    } else {
      OnDatagram(fragments_.Join(packet), Route::kDirect);
    }
  }
}

void NodeNetwork::OnSegment(const Segment& segment) {
  const Ends ends{segment.dest, segment.dest_port, segment.src_port, segment.six};
  // The command of --live runs during a handshake too, and may already have sent data.
  if (intercepted_ends_ == ends && (segment.syn || segment.data.empty())) {
    intercepted_.push_back(segment);
    intercepted_.back().data = {};
    return;
  }
  if (segment.syn && !segment.ack) return OnSyn(ends, segment);
  const auto found = far_ends_.find(ends);
  if (found == far_ends_.end()) {
    // The kernel challenges a reset whose number it does not expect. Its socket must not live on with its timers.
    if (segment.reset) return;
    FarEnd gone;
    gone.ends = ends;
    gone.state = State::kAccepting;
    gone.first = segment.acknowledged;
    return WriteReset(gone);
  }
  FarEnd& end = found->second;
  if (segment.reset) {
    Send(end, Packet::Kind::kReset);
    return Forget(end);
  }
  if (end.state != State::kOpen) return;
  touched_.insert(end.id);
  OnAck(end, segment);
  OnData(end, segment);
}

void NodeNetwork::OnAck(FarEnd& end, const Segment& segment) {
  if (!segment.ack) return;
  size_t acknowledged = segment.acknowledged - end.first;
  const size_t under_way = end.in_flight + (end.end_in_flight ? 1 : 0);
  if (acknowledged > end.waiting.size() + 1) return;  // an old one
  if (end.end_in_flight && acknowledged == under_way) {
    has_given_ = has_given_ || !end.end_given;
    end.end_given = true;
    acknowledged = end.in_flight;
  }
  acknowledged = std::min(acknowledged, end.waiting.size());
  end.waiting.erase(0, acknowledged);
  end.first += static_cast<uint32_t>(acknowledged);
  end.given += acknowledged;
  has_given_ = has_given_ || acknowledged > 0;
  end.in_flight -= std::min(end.in_flight, acknowledged);
  end.window = uint64_t{segment.window} << end.window_scale;
  // The kernel acknowledges at once what it takes. Where it had no memory for the rest, that is given again.
  if (end.round == round_) return;
  end.in_flight = 0;
  end.end_in_flight = end.end_given;
}

void NodeNetwork::OnData(FarEnd& end, const Segment& segment) {
  if (end.ended) {
    end.owes_ack = !segment.data.empty() || segment.fin;
    return;
  }
  // The kernel repeats what it takes for lost, and sends a byte again to see whether there is room.
  const uint32_t known = end.expected - segment.number;
  if (known <= segment.data.size()) {
    const std::string_view fresh = segment.data.substr(known);
    end.collected += fresh;
    end.expected += static_cast<uint32_t>(fresh.size());
    if (segment.fin) end.ended = true;
  }
  end.owes_ack = end.owes_ack || known != 0 || !segment.data.empty() || segment.fin;
}

// UDP and ICMP. What else the kernel sends, for groups that it has joined say, it sends by its own clock.
void NodeNetwork::OnDatagram(std::string_view packet, Route route) {
  Datagram datagram;
  if (!ParseDatagram(packet, &datagram)) return;
  const bool is_icmp = datagram.protocol == IPPROTO_ICMP || datagram.protocol == IPPROTO_ICMPV6;
  if ((datagram.protocol != IPPROTO_UDP && !is_icmp) || datagram.of_kernel) return;
  const bool to_all = datagram.dest == SubnetOfNodes().broadcast() || datagram.dest == INADDR_BROADCAST ||
                      IN_MULTICAST(datagram.dest);
  for (uint32_t peer = 0; peer < nodes_; ++peer) {
    if (peer == node_ || (!to_all && datagram.dest != AddressOfNode(peer))) continue;
    Packet sent;
    sent.kind = Packet::Kind::kDatagram;
    sent.src = node_;
    sent.dest = peer;
    sent.src_port = datagram.src_port;
    sent.dest_port = datagram.dest_port;
    sent.bytes = Settled(packet);
    if (route == Route::kDirect) relay.NoteDirect(sent);
    packets_.push_back(std::move(sent));
  }
}

// A kernel that faces a window of 0 probes it by its own clock, and each probe announces the kernel's own window.
// Asking for that window after each step leaves those probes nothing new to say.
void NodeNetwork::ProbeWindows() {
  std::erase_if(full_, [this](const ConnectionId& id) {
    const auto found = by_id_.find(id);
    if (found == by_id_.end()) return true;
    const FarEnd& end = far_ends_.at(found->second);
    if (Room(end) != 0) return true;
    Segment probe;
    probe.number = end.first - 1;
    WriteAt(end, probe);
    return false;
  });
}

// Gives the kernel what has come for the program, as far as it has room.
void NodeNetwork::Give(FarEnd& end) {
  if (end.state != State::kOpen) return;
  end.round = round_;
  Segment segment;
  while (end.in_flight < std::min<uint64_t>(end.waiting.size(), end.window)) {
    const size_t room = static_cast<size_t>(std::min<uint64_t>(end.window, end.waiting.size())) - end.in_flight;
    segment.number = end.first + static_cast<uint32_t>(end.in_flight);
    segment.data = std::string_view(end.waiting).substr(end.in_flight, std::min<size_t>(room, end.largest));
    end.in_flight += segment.data.size();
    Write(end, segment);
  }
  if (!end.end_waiting || end.end_in_flight || end.in_flight < end.waiting.size()) return;
  end.end_in_flight = true;
  segment.number = end.first + static_cast<uint32_t>(end.in_flight);
  segment.data = {};
  segment.fin = true;
  Write(end, segment);
}

void NodeNetwork::Write(const FarEnd& end, Segment segment) const {
  if (!segment.syn && segment.data.empty() && !segment.fin && !segment.reset) {
    segment.number = end.first + static_cast<uint32_t>(end.in_flight) + (end.end_in_flight ? 1 : 0);
  }
  WriteAt(end, segment);
}

// Keeps the segment's number. Every segment but a first syn acknowledges what has come, and announces the window.
void NodeNetwork::WriteAt(const FarEnd& end, Segment segment) const {
  segment.six = end.ends.six;
  segment.src = end.ends.address;
  segment.src_port = end.ends.port;
  segment.dest = AddressOfNode(node_);
  segment.dest_port = end.ends.own_port;
  segment.ack = end.state != State::kAccepting;
  segment.acknowledged = end.expected + (end.ended ? 1 : 0);
  segment.largest = kLargestSegment;
  segment.window_scale = kWindowScale;
  segment.window = segment.syn ? UINT16_MAX : Room(end) >> kWindowScale;
  const std::string frame = FrameOf(segment);
  (void)!write(tap_.get(), frame.data(), frame.size());
  may_have_frames_ = true;
}

void NodeNetwork::WriteReset(const FarEnd& end) const {
  Segment segment;
  segment.reset = true;
  segment.number = end.first + static_cast<uint32_t>(end.in_flight) + (end.end_in_flight ? 1 : 0);
  Write(end, segment);
}

uint32_t NodeNetwork::Room(const FarEnd& end) const {
  const uint64_t under_way = end.sent + end.collected.size() - end.taken;
  return under_way + kSmallestWindow > kReceiveWindow ? 0 : static_cast<uint32_t>(kReceiveWindow - under_way);
}

void NodeNetwork::Send(FarEnd& end, Packet::Kind kind) {
  const bool first_data = kind != Packet::Kind::kData && !end.collected.empty();
  if (first_data) Send(end, Packet::Kind::kData);
  Packet packet;
  packet.kind = kind;
  packet.src = node_;
  packet.dest = end.peer;
  packet.src_port = end.ends.own_port;
  packet.dest_port = end.ends.port;
  packet.connection = end.id;
  packet.six = kind == Packet::Kind::kSyn && end.ends.six;
  packet.is_to_old_address = end.ends.address != AddressOfNode(end.peer);
  end.active_at = now_;
  if (const auto keepalive = keepalives_.find(end.ends); keepalive != keepalives_.end()) {
    const bool probes = kind == Packet::Kind::kData && end.collected.empty();
    packet.patience = probes ? keepalive->second.asked : keepalive->second.unheard;
    if (kind == Packet::Kind::kSyn) packet.patience = keepalive->second.unanswered;
    if (probes) packet.probe_interval = keepalive->second.interval;
  }
  if (kind == Packet::Kind::kTook) packet.taken = end.reported = end.given;
  if (kind == Packet::Kind::kData) {
    end.sent += end.collected.size();
    packet.bytes = std::exchange(end.collected, {});
  }
  packets_.push_back(std::move(packet));
}

void NodeNetwork::Forget(const FarEnd& end) {
  const Ends ends = end.ends;
  by_id_.erase(end.id);
  keepalives_.erase(ends);
  far_ends_.erase(ends);
}

}  // namespace gyre
