#include "tools/run/store/connections.h"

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
#include "sim/base/concat.h"
#include "sim/history/journal.h"
#include "sim/history/packet.h"
#include "tools/base/console.h"
#include "tools/run/store/journal_text.h"

namespace gyre {
namespace {

using PacketKind = Packet::Kind;
using RecordKind = JournalRecord::Kind;

constexpr size_t kStartColumns = 48;  // of the first bytes
constexpr size_t kProtocolOffset = 9;  // in the header of IP

struct Port {
  NodeId node;
  uint16_t number = 0;
  auto operator<=>(const Port&) const = default;
};

// A TCP connection, or the datagrams between two ports. Who began it is "from".
struct Connection {
  Port from;
  Port to;
  std::string protocol = "tcp";
  Instant began;
  std::string end;  // how it ended; "" as long as it is open
  Instant ended;    // or, of datagrams, the last one
  uint64_t bytes_from = 0;
  uint64_t bytes_to = 0;
  uint64_t datagrams = 0;
  uint64_t lost = 0;                // of the datagrams
  std::string start;                // the first bytes, whoever sent them
  std::array<bool, 2> closed = {};  // by from, by to: the other one knows it
  // Who closed or reset it last, and when, as far as it sent that.
  NodeId closer;
  Instant closer_at = Instant::Max();

  bool is_tcp() const { return datagrams == 0; }
};

// Builds the connections from the records, in their order.
class ConnectionList {
 public:
  void Take(const JournalRecord& record) {
    switch (record.kind) {
      case RecordKind::kEndpoint:
        roster_.Add(std::string(record.text), record.role);
        break;
      case RecordKind::kPacket:
        OnSent(record);
        break;
      case RecordKind::kReceive:
        OnReceived(record);
        break;
      case RecordKind::kDrop:
        OnLost(record);
        break;
      case RecordKind::kDeath:
        OnDeath(record);
        break;
      default:
        break;
    }
  }

  const std::vector<Connection>& connections() const { return connections_; }
  std::string Name(NodeId node) const { return node.value() < roster_.size() ? roster_.name(node) : "-"; }
  std::string Name(const Port& port) const {
    return EscapeForTerminal(port.number == 0 ? Name(port.node) : Concat(Name(port.node), ":", port.number));
  }

 private:
  struct UnderWay {
    PacketKind kind;
    size_t connection;
  };

  static void End(Connection& connection, std::string how, Instant at) {
    if (!connection.is_tcp() || !connection.end.empty()) return;
    connection.end = std::move(how);
    connection.ended = at;
  }

  void OnSent(const JournalRecord& record) {
    PacketSummary packet;
    if (!ParseSummary(record.text, &packet)) return;
    const Port src{record.node, packet.src_port};
    const Port dest{record.peer, packet.dest_port};
    const size_t index = IndexOf(packet, src, dest, record.time);
    under_way_[record.message.value()] = {packet.kind, index};
    Connection& connection = connections_[index];
    const PacketContent content = ContentOf(packet);
    (src == connection.from ? connection.bytes_from : connection.bytes_to) += content.size;
    if (connection.start.empty()) connection.start = content.start;
    if (packet.kind == PacketKind::kDatagram) {
      ++connection.datagrams;
      connection.ended = record.time;
    }
    if (packet.kind == PacketKind::kFin || packet.kind == PacketKind::kReset) {
      connection.closer = record.node;
      connection.closer_at = record.time;
    }
    if (packet.kind == PacketKind::kReset) End(connection, Concat("reset by ", Name(record.node)), record.time);
  }

  void OnReceived(const JournalRecord& record) {
    const auto found = under_way_.find(record.message.value());
    if (found == under_way_.end()) return;
    Connection& connection = connections_[found->second.connection];
    if (found->second.kind == PacketKind::kRefuse) End(connection, "refused", record.time);
    if (found->second.kind == PacketKind::kFin) {
      connection.closed[record.peer == connection.from.node ? 0 : 1] = true;
      if (connection.closed[0] && connection.closed[1]) End(connection, "closed", record.time);
    }
    // What has arrived may still time out, if its sender does not hear of it.
    if (!connection.is_tcp()) under_way_.erase(found);
  }

  void OnLost(const JournalRecord& record) {
    const auto found = under_way_.find(record.message.value());
    if (found == under_way_.end()) return;
    Connection& connection = connections_[found->second.connection];
    if (record.text == "time-out") End(connection, "timed out", record.time);
    if (record.text == "unreachable") End(connection, "unreachable", record.time);
    if (!connection.is_tcp()) ++connection.lost;
    under_way_.erase(found);
  }

  // The kernel of a node that is killed closes its connections in front of this record.
  void OnDeath(const JournalRecord& record) {
    for (Connection& connection : connections_) {
      if (connection.from.node != record.node && connection.to.node != record.node) continue;
      if (connection.closer == record.node && connection.closer_at == record.time) connection.end.clear();
      End(connection, Concat(Name(record.node), ": ", record.text), record.time);
    }
  }

  size_t IndexOf(const PacketSummary& packet, const Port& src, const Port& dest, Instant now) {
    const bool is_datagram = packet.kind == PacketKind::kDatagram;
    size_t& number = is_datagram ? flows_[std::minmax(src, dest)] : by_id_[packet.connection];
    if (number != 0) return number - 1;
    Connection& connection = connections_.emplace_back();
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

  Roster roster_;
  std::vector<Connection> connections_;
  std::map<ConnectionId, size_t> by_id_;           // places in `connections_`, from 1
  std::map<std::pair<Port, Port>, size_t> flows_;  // the same, of datagrams
  absl::flat_hash_map<uint64_t, UnderWay> under_way_;  // looked up only
};

constexpr size_t kColumns = 9;
using Row = std::array<std::string, kColumns>;
const Row kHeading = {"began", "ended", "", "from", "to", "how it ended", "sent", "received", "first bytes"};
constexpr std::array<bool, kColumns> kIsNumber = {true, true, false, false, false, false, true, true, false};

Row RowOf(const ConnectionList& list, const Connection& connection) {
  std::string end = connection.end.empty() ? "open" : connection.end;
  if (!connection.is_tcp()) {
    end = Concat(connection.datagrams, connection.datagrams == 1 ? " datagram" : " datagrams");
    if (connection.lost > 0) end += Concat(", ", connection.lost, " lost");
  }
  return {ToString(connection.began),
          end == "open" ? "" : ToString(connection.ended),
          connection.protocol,
          list.Name(connection.from),
          list.Name(connection.to),
          EscapeForTerminal(end),
          Concat(connection.bytes_from, " B"),
          Concat(connection.bytes_to, " B"),
          PacketText(connection.start, kStartColumns)};
}

bool Wants(const ConnectionFilter& filter, const ConnectionList& list, const Connection& connection) {
  const Instant last = connection.is_tcp() && connection.end.empty() ? Instant::Max() : connection.ended;
  return connection.began <= filter.to && last >= filter.from &&
         (filter.node.empty() || list.Name(connection.from.node) == filter.node ||
          list.Name(connection.to.node) == filter.node);
}

void PrintRows(const std::vector<Row>& rows, absl::FunctionRef<void(std::string_view line)> print) {
  std::array<size_t, kColumns> widths = {};
  for (const Row& row : rows) {
    for (size_t i = 0; i < kColumns; ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const Row& row : rows) {
    std::string line;
    for (size_t i = 0; i < kColumns; ++i) {
      const std::string space(widths[i] - row[i].size(), ' ');
      line += Concat(i == 0 ? "" : "  ", kIsNumber[i] ? space : "", row[i], kIsNumber[i] ? "" : space);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    print(line);
  }
}

}  // namespace

absl::Status PrintConnections(const std::string& path, const ConnectionFilter& filter,
                              absl::FunctionRef<void(std::string_view line)> print) {
  const absl::StatusOr<std::unique_ptr<JournalReader>> reader = JournalReader::Open(path);
  if (!reader.ok()) return reader.status();
  ConnectionList list;
  for (JournalRecord record;;) {
    const absl::StatusOr<bool> more = (*reader)->Next(&record);
    if (!more.ok()) return more.status();
    if (!*more) break;
    list.Take(record);
  }
  std::vector<Row> rows = {kHeading};
  for (const Connection& connection : list.connections()) {
    if (Wants(filter, list, connection)) rows.push_back(RowOf(list, connection));
  }
  if (rows.size() == 1) {
    print("The nodes made no such connection.");
  } else {
    PrintRows(rows, print);
  }
  return absl::OkStatus();
}

}  // namespace gyre
