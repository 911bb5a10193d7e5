// NodeNetwork: the TCP and UDP sockets of a node, towards the other nodes of the run. To the node's kernel it is the
// network behind eth0: each connection of a program ends here, in a far end of ours that acknowledges at once and never
// loses anything. What it carries travels as packets through the simulated network, which delays, loses and cuts
// (sim/history/packet.h). Owned by the node's state. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/time.h"
#include "sim/history/packet.h"
#include "sim/host/network/fragments.h"
#include "sim/host/network/name_server.h"
#include "sim/host/network/segment.h"
#include "sim/host/network/udp_relay.h"
#include "sim/host/tracee/host_config.h"
#include "sim/host/tracee/remote.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre {

// The two ends of a connection: the peer's address and port, and the node's own port.
struct ConnectionEnds {
  uint32_t address = 0;
  uint16_t port = 0;
  uint16_t own_port = 0;
  bool six = false;
  auto operator<=>(const ConnectionEnds&) const = default;
};

// When a connection is given up, as its socket's options say: tcp(7). 0 for never.
struct Keepalive {
  Duration idle;          // the silence after which the peer is asked for a sign of life,
  uint16_t interval = 0;  // how many seconds apart,
  Duration asked;         // and for how long, in vain
  Duration unheard;       // for how long nobody may have acknowledged what was sent: TCP_USER_TIMEOUT
  Duration unanswered;    // the same of a connect: TCP_SYNCNT, or what is above
  bool operator==(const Keepalive&) const = default;
};

// Options of a socket by which the kernel would end a connection by its own clock. It does not get to know them.
struct SocketTimers {
  int keep_idle = 7200;  // TCP_KEEPIDLE, in seconds
  int syn_count = 6;     // TCP_SYNCNT
  int user_timeout = 0;  // TCP_USER_TIMEOUT, in milliseconds
};

class NodeNetwork {
 public:
  // Makes eth0 in the network namespace of `stub`. `node` is the place in the list of the run's nodes.
  static absl::StatusOr<std::unique_ptr<NodeNetwork>> Open(pid_t stub, uint32_t node, uint32_t incarnation,
                                                           const HostConfig& config);

  // Ends all connections. The kernel would keep those half closed for a day, and the whole namespace with them.
  ~NodeNetwork();
  NodeNetwork(const NodeNetwork&) = delete;
  NodeNetwork& operator=(const NodeNetwork&) = delete;

  // Packets have come from other nodes: the kernel takes them.
  void Receive(int64_t now, std::vector<Packet> packets);
  // Takes all that the kernel has sent. True if a program may go on that waits for room or for data.
  bool Collect();
  // What is to be sent to other nodes, since the last time.
  std::vector<Packet> TakePackets();

  // As in Node::ResetsOfPeers.
  std::vector<Packet> ResetsOfPeers() const;

  // Of a connection that there is, or that is about to begin.
  void SetKeepalive(const ConnectionEnds& ends, const Keepalive& keepalive);
  // Has the program's socket connect anew: renewed_connect.h.
  std::function<void(const ConnectionEnds&)> connect_anew;
  // The SYN of this connection no longer matches its socket, which has to connect anew when the answer is there.
  void MarkStale(const ConnectionEnds& ends) { stale_.insert(ends); }
  // The connection is about to end by a reset, which stands for this error: lost_connection.h.
  std::function<void(const ConnectionEnds&, int error)> note_lost;
  // What the program is to be told in place of a reset, by the inodes of its sockets.
  std::map<uint64_t, int> lost;
  // Of sockets that have set any, by the kernel's count of sockets (SO_COOKIE).
  std::map<uint64_t, SocketTimers> timers;
  // The address on localhost that a socket has connected to in place of a container's, by SO_COOKIE.
  std::map<uint64_t, sockaddr_storage> published_peers;
  UdpRelay relay;
  NameServer name_server;
  // Sends the keepalive probes and DNS responses that are due. The next time is NextTimer, or kNever. Times are
  // instants of the node's own clock, without what it runs ahead in a step.
  void RunTimers(int64_t now);
  int64_t NextTimer() const;

  // reattach.cc: the far ends outlive the node's kernel in a snapshot.
  // A connection on which the program has sent its FIN. The numbers are those of that FIN and of the peer's next byte.
  struct HalfClosed {
    ConnectionEnds ends;
    uint32_t send_number = 0;
    uint32_t receive_number = 0;
  };
  std::vector<HalfClosed> HalfClosedConnections() const;
  bool HasConnection(const ConnectionEnds& ends) const { return far_ends_.contains(ends); }
  // Whether a connection waits for room, in either direction.
  bool HasBackPressure() const;
  // Resets the kernel's sockets and closes eth0, without telling the peers.
  void Detach();
  absl::Status Attach(pid_t stub, const HostConfig& config);
  // Repeats the FINs and ACKs that bring restored sockets into their half-closed states. False if a connection broke.
  bool ResumeConnections();
  void Rebind(const Renumbering& numbers);

 private:
  // Of a segment to the program: what fits into the largest packet of the interface.
  static constexpr uint16_t kLargestSegment = 65'481;

  using Ends = ConnectionEnds;
  enum class State : uint8_t {
    kConnecting,  // the program has connected, and the peer has not answered
    kAccepting,   // the peer has connected, and the program's kernel has not answered
    kAccepted,    // a program listens, and the peer does not know yet. The kernel holds nothing
    kOpen,
  };
  // A connection as its far end sees it. Numbers are those of tcp(7), modulo 2^32.
  struct FarEnd {
    Ends ends;
    State state = State::kConnecting;
    uint32_t peer = 0;
    ConnectionId id;
    int64_t active_at = 0;       // when something was sent or came
    // From the program to the peer.
    uint32_t expected = 0;       // number of the next byte
    std::string collected;       // bytes that are to be sent to the peer
    uint64_t sent = 0;           // how many were sent,
    uint64_t taken = 0;          // and how many its program's buffer has taken, as far as we know
    bool ended = false;          // the program sends no more,
    bool end_sent = false;       // and the peer knows it
    bool owes_ack = false;
    // From the peer to the program.
    std::string waiting;         // bytes that the kernel has not acknowledged
    uint32_t first = 1;          // number of the first of them
    size_t in_flight = 0;        // how many of them it was given,
    uint64_t round = 0;          // and when, by `round_`
    uint64_t window = 0;         // how many it has room for
    uint64_t given = 0;          // how many it has acknowledged,
    uint64_t reported = 0;       // as far as the peer knows
    uint32_t largest = 536;      // bytes of a segment
    uint8_t window_scale = 0;
    bool end_waiting = false;    // the peer sends no more
    bool end_in_flight = false;  // the kernel was given that,
    bool end_given = false;      // and has acknowledged it
  };

  NodeNetwork(ScopedFd tap, uint32_t node, uint32_t incarnation, uint32_t nodes)
      : tap_(std::move(tap)), node_(node), incarnation_(incarnation), nodes_(nodes) {}

  bool IsSilent(const FarEnd& end, const Keepalive& keepalive, int64_t at) const;
  void Take(Packet packet);
  void TakeFor(FarEnd& end, Packet packet);

  // handshake.cc
  std::vector<Segment> Intercept(const FarEnd& end);
  std::optional<Segment> AskListener(FarEnd& end);
  static void NoteSyn(FarEnd& end, const Segment& syn);
  void TakeSyn(const Packet& packet);
  bool FinishAccept(FarEnd& end);
  void FinishConnect(FarEnd& end);
  void OnSyn(const Ends& ends, const Segment& segment);

  // Reads what the kernel sends, and answers, until nothing more comes.
  void Settle();
  void SendCollected(FarEnd& end);
  bool ReadFrames();
  void OnSegment(const Segment& segment);
  void OnAck(FarEnd& end, const Segment& segment);
  void OnData(FarEnd& end, const Segment& segment);
  enum class Route : uint8_t { kDirect, kRelayed };
  void OnDatagram(std::string_view packet, Route route);

  void ProbeWindows();
  void Give(FarEnd& end);
  void Write(const FarEnd& end, Segment segment) const;
  void WriteAt(const FarEnd& end, Segment segment) const;
  void WriteReset(const FarEnd& end) const;
  uint32_t Room(const FarEnd& end) const;
  void Send(FarEnd& end, Packet::Kind kind);
  void Forget(const FarEnd& end);

  ScopedFd tap_;
  const uint32_t node_;
  const uint32_t incarnation_;
  const uint32_t nodes_;
  uint32_t connections_ = 0;              // made by the node's programs
  std::map<Ends, FarEnd> far_ends_;
  std::map<ConnectionId, Ends> by_id_;
  std::optional<Ends> intercepted_ends_;  // during Intercept
  std::vector<Segment> intercepted_;
  std::map<Ends, uint32_t> last_syns_;    // numbers of the last attempts to connect, also of ended connections
  std::set<Ends> stale_;                  // see MarkStale
  std::map<Ends, Keepalive> keepalives_;     // of those that have some
  int64_t now_ = 0;
  std::set<ConnectionId> touched_;        // since the last Settle
  std::set<ConnectionId> full_;           // whose programs may have been given a window of 0
  Fragments fragments_;
  std::vector<Packet> packets_;
  uint64_t longest_ = 0;                  // bytes taken from one connection since Collect began
  bool has_given_ = false;                // the kernel has taken data or a FIN since Collect began
  mutable bool may_have_frames_ = true;   // gyre has written to the tap, or a step has ended, since it was last empty
  uint64_t round_ = 0;                    // counts calls from outside
};

}  // namespace gyre
