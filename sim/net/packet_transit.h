// PacketTransit: the packets under way between the sockets of nodes, from the send to the arrival, and what TCP does
// about order, loss and silence. Owned by the simulation. One thread.
//
// A flow is what one end of a connection has sent and does not know to have arrived. Its first packets are in flight,
// in the order of their arrivals; the rest is held: TCP hands nothing to a program that has a gap before it, and sends
// little to a peer that does not answer. So a flow needs one alarm, however much waits in it.
//
// An acknowledgement is no packet: what arrives is acknowledged if the way back is open then, and the flow is over with
// its last packet. If it is not open, the first such packet stays (`unheard`), and is sent again at growing intervals,
// until the way back is open or the sender gives up. Only a connection's set-up has acknowledgements of its own.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/events/event_queue.h"
#include "sim/history/journal.h"
#include "sim/history/packet.h"
#include "sim/net/connection_cuts.h"
#include "sim/net/hang_ups.h"
#include "sim/net/neighbours.h"
#include "sim/net/retransmission.h"
#include "sim/net/transit.h"

namespace gyre {

class PacketTransit {
 public:
  // All pointers are borrowed.
  PacketTransit(const TransitHooks* hooks, EventQueue* queue, Transit* transit)
      : hooks_(hooks), queue_(queue), transit_(transit), hang_ups_(hooks->decisions, transit) {}

  void Send(Packet packet, Instant now);
  // Takes the Deliver event of a flow. Returns the packets that arrive, at either end of it: time-outs as well.
  std::vector<Packet> Advance(uint32_t flow, Instant now);

  // The node's machine stops: what it has sent arrives or is lost for good, and what is sent to it waits until it is
  // back, or for the time-out.
  void LosePower(uint32_t node, Instant now);
  void RestorePower(uint32_t node) { off_[node] = false; }
  // The node moves to another address. The packets in flight to it never arrive.
  void RetireAddress(uint32_t node);
  // Moves the arrivals of the packets in flight forward.
  void Hasten(const LatestArrival& latest, Instant now);

  // `delay` is called when a packet with data is first sent, with the key of its fate. It returns an extra delay.
  using DataDelay = std::function<Duration(const Packet& packet, MessageId id, uint64_t key, Instant now)>;
  void DelayData(DataDelay delay) { data_delay_ = std::move(delay); }

  HangUps& hang_ups() { return hang_ups_; }
  ConnectionCuts& cuts() { return cuts_; }
  void OnConnection(std::function<void(uint32_t initiator, uint32_t acceptor)> listener) {
    on_connection_ = std::move(listener);
  }
  // Sends the FIN of each client that hangs up now, and the reset of each cut. Returns the resets for the other ends.
  std::vector<Packet> SendHangUps(Instant now);

  // Packets sent so far, each once.
  uint64_t sent() const { return sent_; }

 private:
  using Direction = std::pair<ConnectionId, uint32_t>;  // the second is the source
  struct UnderWay {
    Packet packet;
    MessageId id;
    uint64_t fate = 0;           // the key
    uint32_t tries = 0;
    Instant first_sent;
    Instant sent;                // the last time
    Instant at;                  // of its arrival, if it is in flight
  };
  struct Flow {
    AlarmId alarm;
    std::optional<Direction> direction;  // not of a datagram, which has a flow of its own
    std::deque<UnderWay> packets;        // in flight, then held
    size_t in_flight = 0;
    std::optional<UnderWay> unheard;     // without its bytes; in flight once more until `at`, if that is not Max()
    uint64_t segments = 0;               // from that one on, as far as they were sent
    Tries tries;                         // since something was acknowledged
    Instant again = Instant::Max();      // when `unheard`, or else the first held packet, is sent again,
    bool goes_on = false;                // or all that is held: the sender knows that it can be
    std::optional<Instant> unfound;      // since when the peer's machine is looked for
    bool is_orphan = false;              // its sender has lost power: nothing is sent again

    size_t held() const { return packets.size() - in_flight; }
    bool is_over() const { return packets.empty() && !unheard.has_value(); }
  };

  uint32_t FlowOf(const Packet& packet);
  void Enqueue(Packet packet, Instant now);
  bool MayGo(Flow& flow, const Packet& packet, Instant now);
  void Launch(Flow& flow, size_t count, Instant now);
  std::optional<Instant> Arrival(const UnderWay& under_way, uint64_t bytes, Instant now);
  void Lose(Flow& flow, std::string_view reason, Instant now);
  static size_t FirstHeld(const Flow& flow);
  static const UnderWay& Oldest(const Flow& flow);
  void Schedule(Flow& flow, Instant now);
  bool IsOff(uint32_t node) const { return node < off_.size() && off_[node]; }
  std::string_view Admit(uint32_t src, uint32_t dest) const;
  std::string_view Admit(const Packet& packet) const;
  // Whether ARP fails for the packet's destination.
  bool IsUnreachable(const Packet& packet, Instant now);
  bool IsOpen(uint32_t src, uint32_t dest, Instant now) const;

  void Arrive(Flow& flow, UnderWay& under_way, Instant now);
  void ArriveAgain(Flow& flow, Instant now, std::vector<Packet>* arrived);
  void Acknowledge(Flow& flow, Instant now);
  void TakeAnswer(const Packet& packet, Instant now);
  bool RepeatAnswer(const Packet& packet, Instant now);
  void TryAgain(Flow& flow, Instant now, std::vector<Packet>* arrived);
  void GiveUp(Flow& flow, Packet::Kind end, Instant now, std::vector<Packet>* arrived);
  void DropHeld(Flow& flow, std::string_view reason, Instant now);
  void DropAll(Flow& flow, std::string_view reason, Instant now);
  static void Forget(Flow& flow);
  void Arm(uint32_t flow, Instant now);
  void Log(bool send, const UnderWay& under_way, Instant now) const;
  void Record(JournalRecord::Kind kind, const UnderWay& under_way, Instant now, std::string_view text);

  const TransitHooks* hooks_;
  EventQueue* queue_;
  Transit* transit_;
  std::vector<Flow> flows_;
  std::vector<uint32_t> free_;
  absl::flat_hash_map<Direction, uint32_t> flow_of_;  // looked up only
  std::vector<bool> off_;   // by node: its machine has no power
  Neighbours neighbours_;
  uint64_t sent_ = 0;
  DataDelay data_delay_;
  HangUps hang_ups_;
  ConnectionCuts cuts_;
  std::function<void(uint32_t, uint32_t)> on_connection_;
};

}  // namespace gyre
