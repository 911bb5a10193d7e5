// The handshakes of NodeNetwork. A handshake takes virtual time, which may be any amount of real time. The kernel times
// a half-open connection by its own clock: it repeats the SYN or SYN-ACK after a second, and after two repetitions the
// connection starts with a congestion window of one segment (tcp_init_transfer). So no connection is built on a
// handshake that the kernel has waited for:
//
// - A listener is only probed when the peer's SYN arrives, and the probe is reset at once. The kernel gets a whole new
//   handshake when the peer's ACK arrives.
// - A connecting socket has to wait. If it repeated its SYN, it is connected again once the answer is there.
//
// gyre may be stopped between any two of its system calls, so both check afterwards that no timer fired. No program
// runs meanwhile, and the result is the same however many rounds it took.
#include <algorithm>
#include <utility>

#include "sim/host/network/node_network.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {
namespace {

// Another round is needed only if gyre stalled for a second during the previous round.
constexpr int kMaxRounds = 100;

Segment Syn() {
  Segment syn;
  syn.syn = true;
  return syn;
}

}  // namespace

// Reads the pending frames, and returns the headers of this connection's segments instead of acting on them.
std::vector<Segment> NodeNetwork::Intercept(const FarEnd& end) {
  intercepted_ends_ = end.ends;
  ReadFrames();
  intercepted_ends_.reset();
  return std::exchange(intercepted_, {});
}

// Sends a SYN to the node's kernel and returns its SYN-ACK or reset. Nothing if the kernel dropped the SYN.
std::optional<Segment> NodeNetwork::AskListener(FarEnd& end) {
  end.state = State::kAccepting;
  Write(end, Syn());
  const std::vector<Segment> answers = Intercept(end);
  if (answers.empty() || (!answers.back().syn && !answers.back().reset)) return std::nullopt;
  return answers.back();
}

void NodeNetwork::NoteSyn(FarEnd& end, const Segment& syn) {
  end.expected = syn.number + 1;
  end.largest = std::min(syn.largest, kLargestSegment);
  end.window_scale = syn.window_scale;
}

// A program on the peer connects to a program on this node.
void NodeNetwork::TakeSyn(const Packet& packet) {
  if (by_id_.contains(packet.connection)) return;  // a retransmitted SYN
  const Ends ends{AddressOfNode(packet.src), packet.src_port, packet.dest_port, packet.six};
  if (const auto old = far_ends_.find(ends); old != far_ends_.end()) {
    WriteReset(old->second);
    Forget(old->second);
    ReadFrames();  // all that is left of the old connection
  }
  FarEnd& end = far_ends_[ends];
  end.ends = ends;
  end.peer = packet.src;
  end.id = packet.connection;
  by_id_[end.id] = ends;
  const std::optional<Segment> answer = AskListener(end);
  if (!answer.has_value()) return Forget(end);
  if (answer->reset) {
    Send(end, Packet::Kind::kRefuse);
    return Forget(end);
  }
  WriteReset(end);
  end.state = State::kAccepted;
  Send(end, Packet::Kind::kAccept);
}

// Hands the connection to the listener. Returns false if the listener is gone.
bool NodeNetwork::FinishAccept(FarEnd& end) {
  for (int round = 0; round < kMaxRounds; ++round) {
    const std::optional<Segment> answer = AskListener(end);
    if (!answer.has_value() || answer->reset) return false;
    NoteSyn(end, *answer);
    end.window = answer->window;
    end.state = State::kOpen;
    Write(end, Segment());
    // The kernel never repeats a SYN-ACK (loopback.cc). It forgets the request instead, and resets a late ACK.
    if (std::ranges::none_of(Intercept(end), &Segment::reset)) return true;
  }
  return false;
}

// Gives the connecting socket its answer.
void NodeNetwork::FinishConnect(FarEnd& end) {
  end.state = State::kOpen;
  Send(end, Packet::Kind::kAck);
  std::vector<Segment> sent;  // by the kernel
  for (int round = 0; round < kMaxRounds; ++round) {
    Write(end, Syn());
    sent = Intercept(end);
    const bool is_stale = stale_.erase(end.ends) > 0 || std::ranges::any_of(sent, &Segment::syn);
    if (!is_stale || std::ranges::any_of(sent, &Segment::reset) || !connect_anew) break;
    connect_anew(end.ends);
    const std::vector<Segment> renewed = Intercept(end);
    const auto syn = std::ranges::find_if(renewed, &Segment::syn);
    if (syn == renewed.end()) break;  // no process holds the socket
    NoteSyn(end, *syn);
    last_syns_[end.ends] = syn->number;
    if (syn + 1 != renewed.end()) MarkStale(end.ends);
  }
  Write(end, Segment());  // only this segment announces the full window
  // The ACK of the handshake, or a reset if the program has closed the socket.
  if (!sent.empty() && !sent.back().syn) OnSegment(sent.back());
}

// A program connects. The kernel retransmits the SYN by its own clock until it gets a response.
void NodeNetwork::OnSyn(const Ends& ends, const Segment& segment) {
  const uint32_t peer = NodeAt(ends.address);
  if (peer >= nodes_ || peer == node_) return;
  const auto [last, is_first] = last_syns_.try_emplace(ends, segment.number);
  if (!is_first && std::exchange(last->second, segment.number) == segment.number) return MarkStale(ends);
  auto keepalive = keepalives_.extract(ends);  // of the new connection, from just before
  if (const auto old = far_ends_.find(ends); old != far_ends_.end()) Forget(old->second);
  if (!keepalive.empty()) keepalives_.insert(std::move(keepalive));
  FarEnd& end = far_ends_[ends];
  end.ends = ends;
  end.peer = peer;
  end.id = {node_, incarnation_, ++connections_};
  NoteSyn(end, segment);
  by_id_[end.id] = ends;
  Send(end, Packet::Kind::kSyn);
}

}  // namespace gyre
