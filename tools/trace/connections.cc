#include "tools/trace/connections.h"

#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <compare>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "sim/history/journal.h"
#include "sim/history/packet.h"
#include "tools/trace/record_reader.h"

namespace gyre {
namespace {

constexpr size_t kProtocolOffset = 9;  // in the IP header

// Builds the connections from the records, in their order.
class ConnectionList {
 public:
  void Take(const JournalRecord& record) {
    switch (record.kind) {
      case JournalRecord::Kind::kPacket:
        OnSent(record);
        break;
      case JournalRecord::Kind::kReceive:
        OnReceived(record);
        break;
      case JournalRecord::Kind::kDrop:
        OnLost(record);
        break;
      case JournalRecord::Kind::kDeath:
        OnDeath(record);
        break;
      default:
        break;
    }
  }

  const std::vector<TraceConnection>& connections() const { return connections_; }

 private:
  using Ending = TraceConnection::End;
  struct UnderWay {
    Packet::Kind kind;
    size_t connection;
  };

  static void End(TraceConnection& connection, Ending how, const JournalRecord& record) {
    if (!connection.is_tcp() || connection.end != Ending::kOpen) return;
    connection.end = how;
    connection.ended = record.time;
    connection.ender = record.node;
    if (how == Ending::kDeath) connection.death = record.text;
  }

  void OnSent(const JournalRecord& record) {
    PacketSummary packet;
    if (!ParseSummary(record.text, &packet)) return;
    const NodePort src{record.node, packet.src_port};
    const NodePort dest{record.peer, packet.dest_port};
    const size_t index = IndexOf(packet, src, dest, record.time);
    under_way_[record.message.value()] = {packet.kind, index};
    TraceConnection& connection = connections_[index];
    const PacketContent content = ContentOf(packet);
    (src == connection.from ? connection.bytes_from : connection.bytes_to) += content.size;
    if (connection.start.empty()) connection.start = content.start;
    if (packet.kind == Packet::Kind::kDatagram) {
      ++connection.datagrams;
      connection.ended = record.time;
    }
    if (packet.kind == Packet::Kind::kFin || packet.kind == Packet::Kind::kReset) {
      connection.closer = record.node;
      connection.closer_at = record.time;
    }
    if (packet.kind == Packet::Kind::kReset) End(connection, Ending::kReset, record);
  }

  void OnReceived(const JournalRecord& record) {
    const auto found = under_way_.find(record.message.value());
    if (found == under_way_.end()) return;
    TraceConnection& connection = connections_[found->second.connection];
    if (found->second.kind == Packet::Kind::kRefuse) End(connection, Ending::kRefused, record);
    if (found->second.kind == Packet::Kind::kFin) {
      connection.closed[record.peer == connection.from.node ? 0 : 1] = true;
      if (connection.closed[0] && connection.closed[1]) End(connection, Ending::kClosed, record);
    }
    // Delivered data may still time out if its acknowledgement is lost.
    if (!connection.is_tcp()) under_way_.erase(found);
  }

  void OnLost(const JournalRecord& record) {
    const auto found = under_way_.find(record.message.value());
    if (found == under_way_.end()) return;
    TraceConnection& connection = connections_[found->second.connection];
    if (record.text == "time-out") End(connection, Ending::kTimedOut, record);
    if (record.text == "unreachable") End(connection, Ending::kUnreachable, record);
    if (!connection.is_tcp()) ++connection.lost;
    under_way_.erase(found);
  }

  // A killed node's kernel closes its connections before this record.
  void OnDeath(const JournalRecord& record) {
    for (TraceConnection& connection : connections_) {
      if (connection.from.node != record.node && connection.to.node != record.node) continue;
      if (connection.closer == record.node && connection.closer_at == record.time) connection.end = Ending::kOpen;
      End(connection, Ending::kDeath, record);
    }
  }

  size_t IndexOf(const PacketSummary& packet, const NodePort& src, const NodePort& dest, Instant now) {
    const bool is_datagram = packet.kind == Packet::Kind::kDatagram;
    size_t& number = is_datagram ? flows_[std::minmax(src, dest)] : by_id_[packet.connection];
    if (number != 0) return number - 1;
    TraceConnection& connection = connections_.emplace_back();
    number = connections_.size();
    connection.from = src;
    connection.to = dest;
    connection.began = now;
    if (is_datagram) {
      const bool is_icmp = packet.start.size() > kProtocolOffset && packet.start[kProtocolOffset] == IPPROTO_ICMP;
      connection.protocol = is_icmp ? "icmp" : "udp";
    }
    return number - 1;
  }

  std::vector<TraceConnection> connections_;
  std::map<ConnectionId, size_t> by_id_;                   // 1-based indexes into `connections_`
  std::map<std::pair<NodePort, NodePort>, size_t> flows_;  // the same, of datagrams
  absl::flat_hash_map<uint64_t, UnderWay> under_way_;      // looked up only
};

}  // namespace

absl::StatusOr<Connections> ReadConnections(const std::string& path) {
  absl::StatusOr<RecordReader> reader = RecordReader::Open(path);
  if (!reader.ok()) return reader.status();
  ConnectionList list;
  for (JournalRecord record;;) {
    const absl::StatusOr<bool> more = reader->Next(&record);
    if (!more.ok()) return more.status();
    if (!*more) return Connections{reader->roster(), list.connections()};
    list.Take(record);
  }
}

}  // namespace gyre
