#include "tools/run/causes.h"

#include <algorithm>
#include <memory>
#include <set>

#include "sim/base/concat.h"
#include "sim/history/journal.h"

namespace gyre {
namespace {

// Whether `element` is anywhere in the JSON but in the numbers of requests; `text` is how it reads there, as a name or
// within a string.
bool Contains(const Json& json, const Json& element, const std::string& text) {
  if (json == element) return true;
  if (json.is_string()) return json.AsString().find(text) != std::string::npos;
  if (json.is_array()) {
    const Json::Array& parts = json.AsArray();
    return std::any_of(parts.begin(), parts.end(), [&](const Json& part) { return Contains(part, element, text); });
  }
  if (!json.is_object()) return false;
  const Json::Object& members = json.AsObject();
  return std::any_of(members.begin(), members.end(), [&](const auto& member) {
    if (member.first == "msg_id" || member.first == "in_reply_to") return false;
    return member.first.find(text) != std::string::npos || Contains(member.second, element, text);
  });
}

bool Carries(std::string_view body, const Json& element, const std::string& text) {
  if (body.find(text) == std::string_view::npos) return false;  // most of them, which need not be parsed
  const absl::StatusOr<Json> json = ParseJson(body);
  return json.ok() && Contains(*json, element, text);
}

// The node that answered the read which missed the element.
std::string WhoMissedIt(const Json& witness, const RunConfig& config, const History& history) {
  const Json* read = witness.Find("missed-by");
  if (read == nullptr || !read->is_array() || read->AsArray().empty()) return "";
  const Op& op = history[static_cast<size_t>(read->AsArray()[0].AsInt())];
  return config.nodes[static_cast<uint32_t>(op.process.value()) % config.concurrency % config.nodes.size()].name;
}

std::string WhyLost(const Anomaly& lost, const RunConfig& config, const History& history, const std::string& path) {
  const Json* element = lost.witness.is_object() ? lost.witness.Find("element") : nullptr;
  if (element == nullptr) return "";
  const absl::StatusOr<std::unique_ptr<JournalReader>> reader = JournalReader::Open(path);
  if (!reader.ok()) return "";
  const std::string text = element->Dump();
  const std::string missed_by = WhoMissedIt(lost.witness, config, history);
  Roster roster;
  size_t between_nodes = 0;
  std::set<uint64_t> sent;  // between nodes, with the element
  std::string found;
  bool is_to_reader = false;  // what was found
  JournalRecord record;
  for (absl::StatusOr<bool> more = (*reader)->Next(&record); more.ok() && *more; more = (*reader)->Next(&record)) {
    const uint64_t id = record.message.value();
    if (record.kind == JournalRecord::Kind::kEndpoint) roster.Add(std::string(record.text), record.role);
    if (record.kind == JournalRecord::Kind::kPacket) return "";  // whose bytes are the nodes' own matter
    if (record.kind == JournalRecord::Kind::kSend && roster.role(record.node) == NodeRole::kServer &&
        roster.role(record.peer) != NodeRole::kClient) {
      ++between_nodes;
      if (Carries(record.text, *element, text)) sent.insert(id);
    }
    if (!sent.contains(id)) continue;
    // Then it was not the network that kept the element from that node.
    if (record.kind == JournalRecord::Kind::kReceive && roster.name(record.node) == missed_by) return "";
    if (record.kind != JournalRecord::Kind::kDrop || is_to_reader) continue;
    const std::string& from = roster.name(record.peer);
    const std::string& to = roster.name(record.node);
    is_to_reader = to == missed_by;
    if (!found.empty() && !is_to_reader) continue;
    found = Concat("A message with it from ", from, " to ", to, " was lost at ", ToString(record.time), " (",
                   record.text, "): does ", from, " send it again until ", to, " answers?");
  }
  if (!sent.empty() || config.nodes.size() == 1) return found;
  return between_nodes == 0 ? "The nodes sent no messages to one another."
                            : "Until the end of the run, no node sent a message with it to another.";
}

// Whether nodes were silent after the setup, in which they answer init.
bool WereSilent(const std::string& path) {
  const absl::StatusOr<std::unique_ptr<JournalReader>> reader = JournalReader::Open(path);
  if (!reader.ok()) return false;
  Roster roster;
  bool is_setup = true;
  JournalRecord record;
  absl::StatusOr<bool> more = (*reader)->Next(&record);
  for (; more.ok() && *more; more = (*reader)->Next(&record)) {
    if (record.kind == JournalRecord::Kind::kEndpoint) roster.Add(std::string(record.text), record.role);
    if (record.kind == JournalRecord::Kind::kPhase) is_setup = record.text == "setup";
    if (is_setup) continue;
    if (record.kind == JournalRecord::Kind::kPacket) return false;
    if (record.kind == JournalRecord::Kind::kSend && roster.role(record.node) == NodeRole::kServer) return false;
  }
  return more.ok();
}

}  // namespace

std::string CauseOf(const Anomaly& anomaly, const RunConfig& config, const History& history, const std::string& path) {
  if (anomaly.kind == "lost") return WhyLost(anomaly, config, history, path);
  if (anomaly.kind != "no-success" || !WereSilent(path)) return "";
  return "The nodes read requests and sent nothing: does the program answer this type of request?";
}

}  // namespace gyre
