#include "tools/explain/connection_table.h"

#include <algorithm>
#include <array>
#include <vector>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/plural.h"
#include "tools/base/time_words.h"
#include "tools/explain/journal_text.h"
#include "tools/trace/connections.h"

namespace gyre {
namespace {

// The first bytes get the rest of an 80-column line, within these limits.
constexpr size_t kTableWidth = 80;
constexpr size_t kMinStartColumns = 28;
constexpr size_t kStartColumns = 48;

std::string NameIn(const Roster& roster, NodeId node) { return node.value() < roster.size() ? roster.name(node) : "-"; }

std::string NameOfPort(const Roster& roster, const NodePort& port) {
  return EscapeForTerminal(Concat(NameIn(roster, port.node), port.number == 0 ? "" : Concat(":", port.number)));
}

std::string EndOfConnection(const Roster& roster, const TraceConnection& connection) {
  // In the order of TraceConnection::End.
  constexpr const char* kEnds[] = {"open", "closed", "refused", "reset by ", "timed out", "unreachable"};
  const std::string ender = NameIn(roster, connection.ender);
  if (connection.end == TraceConnection::End::kDeath) return Concat(ender, ": ", connection.death);
  return Concat(kEnds[static_cast<size_t>(connection.end)],
                connection.end == TraceConnection::End::kReset ? ender : "");
}

constexpr size_t kTableColumns = 9;
using ConnectionRow = std::array<std::string, kTableColumns>;
const ConnectionRow kTableHeading = {"began", "ended", "", "from", "to", "outcome", "sent", "received", "first bytes"};
constexpr std::array<bool, kTableColumns> kIsNumber = {true, true, false, false, false, false, true, true, false};

ConnectionRow RowOf(const Roster& roster, const TraceConnection& connection) {
  std::string end = EndOfConnection(roster, connection);
  if (!connection.is_tcp()) {
    end = Counted(connection.datagrams, "datagram");
    if (connection.lost > 0) end += Concat(", ", connection.lost, " lost");
  }
  return {TimeInList(connection.began),
          end == "open" ? "" : TimeInList(connection.ended),
          connection.protocol,
          NameOfPort(roster, connection.from),
          NameOfPort(roster, connection.to),
          EscapeForTerminal(end),
          Concat(connection.bytes_from, " B"),
          Concat(connection.bytes_to, " B"),
          PacketText(connection.start, kStartColumns)};
}

Json ConnectionToJson(const Roster& roster, const TraceConnection& connection) {
  const bool is_open = connection.is_tcp() && connection.end == TraceConnection::End::kOpen;
  return Json::ObjectOf({{"began", connection.began.ns()},
                         {"ended", is_open ? Json() : Json(connection.ended.ns())},
                         {"protocol", connection.protocol},
                         {"from", NameIn(roster, connection.from.node)},
                         {"from_port", int{connection.from.number}},
                         {"to", NameIn(roster, connection.to.node)},
                         {"to_port", int{connection.to.number}},
                         {"outcome", connection.is_tcp() ? Json(EndOfConnection(roster, connection)) : Json()},
                         {"bytes_sent", connection.bytes_from},
                         {"bytes_received", connection.bytes_to}});
}

bool Wants(const ConnectionFilter& filter, const Roster& roster, const TraceConnection& connection) {
  const Instant last =
      connection.is_tcp() && connection.end == TraceConnection::End::kOpen ? Instant::Max() : connection.ended;
  return connection.began <= filter.to && last >= filter.from &&
         (filter.node.empty() || NameIn(roster, connection.from.node) == filter.node ||
          NameIn(roster, connection.to.node) == filter.node);
}

void PrintRows(const std::vector<ConnectionRow>& rows, absl::FunctionRef<void(std::string_view line)> print) {
  std::array<size_t, kTableColumns> widths = {};
  for (const ConnectionRow& row : rows) {
    for (size_t i = 0; i < kTableColumns; ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const ConnectionRow& row : rows) {
    std::string line;
    for (size_t i = 0; i + 1 < kTableColumns; ++i) {
      const std::string space(widths[i] - row[i].size(), ' ');
      line += Concat(kIsNumber[i] ? space : "", row[i], kIsNumber[i] ? "" : space, "  ");
    }
    line += Shortened(row.back(), std::max(kTableWidth, line.size() + kMinStartColumns) - line.size());
    line.erase(line.find_last_not_of(' ') + 1);
    print(line);
  }
}

}  // namespace

absl::Status PrintConnections(const std::string& path, const ConnectionFilter& filter,
                              absl::FunctionRef<void(std::string_view line)> print) {
  const absl::StatusOr<Connections> connections = ReadConnections(path);
  if (!connections.ok()) return connections.status();
  const Roster& roster = connections->roster;
  std::vector<ConnectionRow> rows = {kTableHeading};
  for (const TraceConnection& connection : connections->all) {
    if (!Wants(filter, roster, connection)) continue;
    filter.json ? print(ConnectionToJson(roster, connection).Dump()) : rows.push_back(RowOf(roster, connection));
  }
  if (filter.json) return absl::OkStatus();
  if (rows.size() == 1) {
    print("No matching connections.");
  } else {
    PrintRows(rows, print);
  }
  return absl::OkStatus();
}

}  // namespace gyre
