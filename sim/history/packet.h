// Packet: what the kernel of one node sends to that of another for the nodes' TCP and UDP sockets. It is to sockets
// what Message is to stdin and stdout. Plain values, any thread.
//
// Who sends what when. "Initiator" is the node whose program called connect, "acceptor" the other one.
//
//   syn       initiator: its program connects. The acceptor answers with accept or refuse.
//   accept    acceptor: a program listens at the port. The initiator's program may go on.
//   ack       initiator: it has the accept. Only now the acceptor's program gets the connection.
//   refuse    acceptor: nobody listens there. The connection is over.
//   data      either: the next bytes of its direction.
//   took      either: its program's kernel buffer has taken `taken` bytes of the other direction by now. Flow control:
//             who sends data decides how much may be under way.
//   fin       either: no more data in this direction. The connection is over after both fins.
//   reset     either: the connection is over at once. Also the answer to any packet of a connection that the node does
//             not know, but to refuse, reset and the next two, which are not answered.
//   time-out  the simulation, never a node: nobody has acknowledged for too long what this node sent. The connection is
//             over with ETIMEDOUT; the other end does not learn of it.
//   unreachable  the same with EHOSTUNREACH: the peer's machine is not in the network.
//   datagram  either: a whole IP packet that is not TCP (UDP, ICMP). It belongs to no connection.
//
// What the network does with them (docs/internals/network.md): packets of one direction of a connection arrive once,
// and in the order in which they were sent, so that they need no numbers. Acknowledgements of data are no packets: the
// simulation sends data again until it has arrived and the way back is open, or until the time-out. Only resets,
// refusals and datagrams are sent once and may be lost for good.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "sim/base/time.h"

namespace gyre {

// Names a connection during the whole run.
struct ConnectionId {
  uint32_t initiator = 0;    // the node's place in the list of nodes
  uint32_t incarnation = 0;  // of the initiator
  uint32_t count = 0;        // of that incarnation's connections, from 1

  auto operator<=>(const ConnectionId&) const = default;
  template <typename H>
  friend H AbslHashValue(H h, const ConnectionId& id) {
    return H::combine(std::move(h), id.initiator, id.incarnation, id.count);
  }
};

struct Packet {
  enum class Kind : uint8_t {
    kSyn, kAccept, kRefuse, kData, kTook, kFin, kReset, kTimeOut, kDatagram, kAck, kUnreachable
  };

  Kind kind = Kind::kData;
  uint32_t src = 0;         // places in the list of nodes
  uint32_t dest = 0;
  uint16_t src_port = 0;    // as in the header of TCP or UDP; 0 for ICMP
  uint16_t dest_port = 0;
  ConnectionId connection;  // not of kDatagram
  bool six = false;         // of kSyn: the connection is one of IPv6
  bool is_to_old_address = false;  // `dest` has moved to another address, so the packet never arrives
  // Of a keepalive probe, which is data without bytes, and of the time-out that it may bring: the seconds after which
  // the probe is sent again. That goes on for as long as `patience` from the first one on.
  uint16_t probe_interval = 0;
  uint64_t taken = 0;       // of kTook: bytes since the connection began
  // For how long the packet may be sent again in vain before its sender gets a time-out: TCP_USER_TIMEOUT. 0: as Linux
  // does without options, 131 s for a connection's set-up and about 15 minutes later.
  Duration patience;
  std::string bytes;        // of kData and kDatagram

  bool operator==(const Packet&) const = default;
};
std::string_view ToString(Packet::Kind kind);  // "syn", ..., as above

// The port that the connection was made to, whichever way the packet goes; of a datagram the lower one, as those that
// kernels pick for clients are high.
uint16_t ServicePort(const Packet& packet);

// A packet back from where `packet` was sent to, of the same connection.
Packet AnswerTo(const Packet& packet, Packet::Kind kind);

// What a kernel answers to a packet that is for none of its sockets: true and refuse to a syn, reset to what belongs to
// a connection; false if it says nothing.
bool Decline(const Packet& packet, Packet* answer);

// What the journal keeps of a packet; as text: "data 0.0.3 45678 2380 214 0123456789abcdef GET / ...".
struct PacketSummary {
  static constexpr size_t kStartBytes = 64;

  Packet::Kind kind = Packet::Kind::kData;
  ConnectionId connection;
  uint16_t src_port = 0;
  uint16_t dest_port = 0;
  uint64_t size = 0;       // of the bytes; of kTook: how many were taken
  uint64_t hash = 0;       // of the bytes
  std::string_view start;  // the first kStartBytes of them
};
PacketSummary Summarize(const Packet& packet);
std::string ToText(const PacketSummary& summary);
// False for what ToText does not write. `start` points into the text.
bool ParseSummary(std::string_view text, PacketSummary* summary);
// What a program sent of a packet: all of it, but for the headers of a datagram. `start` is as much as is kept.
struct PacketContent {
  uint64_t size = 0;
  std::string_view start;
};
PacketContent ContentOf(const PacketSummary& summary);
// "n1:45678 > n2:2380  data 214 B", from the names of source and destination.
std::string InWords(const PacketSummary& summary, std::string_view src, std::string_view dest);

}  // namespace gyre
