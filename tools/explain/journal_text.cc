#include "tools/explain/journal_text.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "sim/base/utf8.h"
#include "sim/events/findings.h"
#include "sim/history/packet.h"
#include "tools/base/console.h"
#include "tools/trace/body_scan.h"
#include "tools/trace/record_reader.h"

namespace gyre {
namespace {

constexpr size_t kPacketColumns = 64;  // of what a packet carries

bool IsMessage(JournalRecord::Kind kind) {
  return kind == JournalRecord::Kind::kSend || kind == JournalRecord::Kind::kPacket ||
         kind == JournalRecord::Kind::kReceive || kind == JournalRecord::Kind::kDrop ||
         kind == JournalRecord::Kind::kHold;
}

// OK if a node, client or service of this name was there.
absl::Status CheckName(const Roster& roster, const std::string& name) {
  NodeId id;
  if (roster.Find(name, &id)) return absl::OkStatus();
  std::vector<std::string> nodes;
  for (uint32_t i = 0; i < roster.size(); ++i) {
    if (roster.role(NodeId(i)) == NodeRole::kServer) nodes.push_back(roster.name(NodeId(i)));
  }
  return absl::NotFoundError(EscapeForTerminal(
      Concat("There is no node or client '", name, "' in this run; its nodes are ", NameNodes(nodes, nodes), ".")));
}

// How many messages its sender had sent before: with the sender's name, which stands beside it, that identifies it.
uint32_t NumberOf(const JournalRecord& record) { return static_cast<uint32_t>(record.message.value()); }

std::string RecordLine(const RecordReader& source, const JournalRecord& record, const Wording& wording = {}) {
  const std::string text = EscapeForTerminal(InWords(record, source.Name(record.node), wording));
  std::string what;
  PacketSummary packet;
  if (record.kind == JournalRecord::Kind::kPacket && ParseSummary(record.text, &packet)) {
    what = Concat(InWords(packet, source.Name(record.node), source.Name(record.peer)), "  #", NumberOf(record));
    const std::string_view start = ContentOf(packet).start;
    if (!start.empty()) what += Concat("  ", PacketText(start, kPacketColumns));
  } else if (IsMessage(record.kind)) {
    const bool sent = record.kind == JournalRecord::Kind::kSend;
    const std::string from = source.Name(sent ? record.node : record.peer);
    const std::string to = source.Name(sent ? record.peer : record.node);
    what = absl::StrFormat("%s -> %s  #%d", from, to, NumberOf(record));
    if (!text.empty()) what += Concat("  ", text);
  } else if (record.kind == JournalRecord::Kind::kFault || record.kind == JournalRecord::Kind::kPhase) {
    what = text;
  } else {
    what = Concat(source.Name(record.node), record.kind == JournalRecord::Kind::kEndpoint || text.empty() ? "" : "  ",
                  record.kind == JournalRecord::Kind::kEndpoint ? "" : text);
  }
  return absl::StrFormat("%14s  %-8s  %s", ToString(record.time), ToString(record.kind), what);
}

Json RecordToJson(const RecordReader& source, const JournalRecord& record, const Wording& wording) {
  using Kind = JournalRecord::Kind;
  Json json = Json::ObjectOf({{"time", record.time.ns()}, {"kind", ToString(record.kind)}});
  if (IsMessage(record.kind)) {
    const bool is_sent = record.kind == Kind::kSend || record.kind == Kind::kPacket;
    json.Set("from", source.Name(is_sent ? record.node : record.peer));
    json.Set("to", source.Name(is_sent ? record.peer : record.node));
    json.Set("number", uint64_t{NumberOf(record)});
  } else if (record.kind != Kind::kFault && record.kind != Kind::kPhase) {
    json.Set("node", source.Name(record.node));
  }
  if (PacketSummary packet; record.kind == Kind::kPacket && ParseSummary(record.text, &packet)) {
    json.Set("packet", ToString(packet.kind));
    json.Set("from_port", int{packet.src_port});
    json.Set("to_port", int{packet.dest_port});
    json.Set("size", ContentOf(packet).size);
    json.Set("text", PacketText(ContentOf(packet).start, kPacketColumns));
  } else if (record.kind == Kind::kSend || record.kind == Kind::kFault) {
    json.Set("body", ParseJson(record.text).value_or(Json(record.text)));
  } else {
    json.Set("text", InWords(record, source.Name(record.node), wording));
  }
  return json;
}

// Decides record by record, in order: only a send has the body, so what becomes of a message later is chosen by
// whether its send was.
class RecordFilter {
 public:
  RecordFilter(const RecordReader& source, const JournalFilter& filter) : source_(source), filter_(filter) {}

  bool Wants(const JournalRecord& record) {
    // The type first, since it must see every send.
    return HasType(record) && record.time >= filter_.from && record.time <= filter_.to && HasNode(record);
  }

 private:
  bool HasType(const JournalRecord& record) {
    if (filter_.type.empty() || ToString(record.kind) == filter_.type) return true;
    if (!IsMessage(record.kind)) return false;
    if (record.kind != JournalRecord::Kind::kSend) return messages_.contains(record.message.value());
    if (ScanBody(record.text).type != filter_.type) return false;
    messages_.insert(record.message.value());
    return true;
  }

  bool HasNode(const JournalRecord& record) const {
    if (filter_.node.empty()) return true;
    if (record.kind == JournalRecord::Kind::kFault || record.kind == JournalRecord::Kind::kPhase) return false;
    return source_.Name(record.node) == filter_.node ||
           (IsMessage(record.kind) && source_.Name(record.peer) == filter_.node);
  }

  const RecordReader& source_;
  const JournalFilter& filter_;
  absl::flat_hash_set<uint64_t> messages_;  // looked up only
};

}  // namespace

absl::Status PrintJournal(const std::string& path, const JournalFilter& filter,
                          absl::FunctionRef<void(std::string_view line)> print) {
  absl::StatusOr<RecordReader> source = RecordReader::Open(path);
  if (!source.ok()) return source.status();
  RecordFilter chooser(*source, filter);
  JournalRecord record;
  while (true) {
    const absl::StatusOr<bool> more = source->Next(&record);
    if (!more.ok()) return more.status();
    if (!*more) return filter.node.empty() ? absl::OkStatus() : CheckName(source->roster(), filter.node);
    if (!filter.facts) record.facts = {};
    if (!chooser.Wants(record)) continue;
    print(filter.json ? RecordToJson(*source, record, filter.wording).Dump()
                      : RecordLine(*source, record, filter.wording));
  }
}

std::string PacketText(std::string_view bytes, size_t columns) {
  std::string text;
  while (!bytes.empty()) {
    const std::string_view next = bytes.substr(0, std::max<size_t>(Utf8SequenceLength(bytes), 1));
    const std::string shown = EscapeForTerminal(next);
    const bool is_text = shown == next || next == "\r" || next == "\n" || next == "\t";
    text += is_text ? shown : ".";
    bytes.remove_prefix(next.size());
  }
  return Shortened(text, columns);
}

absl::StatusOr<std::optional<JournalDifference>> FirstDifference(const std::string& left, const std::string& right) {
  absl::StatusOr<RecordReader> a = RecordReader::Open(left);
  if (!a.ok()) return a.status();
  absl::StatusOr<RecordReader> b = RecordReader::Open(right);
  if (!b.ok()) return b.status();
  for (uint64_t record = 0;; ++record) {
    JournalRecord x;
    JournalRecord y;
    const absl::StatusOr<bool> more_a = a->Next(&x);
    if (!more_a.ok()) return more_a.status();
    const absl::StatusOr<bool> more_b = b->Next(&y);
    if (!more_b.ok()) return more_b.status();
    if (!*more_a && !*more_b) return std::nullopt;
    if (x.text == y.text) x.facts = y.facts = {};  // digests do not cover them
    std::string line_a = *more_a ? RecordLine(*a, x) : "(end)";
    std::string line_b = *more_b ? RecordLine(*b, y) : "(end)";
    if (line_a != line_b || x.text != y.text) return JournalDifference{record, std::move(line_a), std::move(line_b)};
  }
}

}  // namespace gyre
