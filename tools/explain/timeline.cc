#include "tools/explain/timeline.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"
#include "tools/explain/story/story.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/findings.h"
#include "tools/explain/words/outcome.h"
#include "tools/run/summary.h"

namespace gyre {
namespace {

constexpr size_t kMessagesShown = 16;
constexpr size_t kOperationsShown = 32;
constexpr size_t kOfOneShape = 4;
constexpr size_t kBodyColumns = 56;
constexpr size_t kValueColumns = 36;

struct TimedLine {
  Instant time;  // of the run
  std::string text;
};

// A message between nodes, or a node and a service.
struct ShownMessage {
  uint64_t id = 0;
  Instant time;
  std::string what;  // "n1 -> n2  vote term=3"
  std::string type;
  std::string shape;  // its body but for numbers: heartbeats are alike
  std::string end;    // "arrives 1.2s", "dropped: partition"
};

std::string ShapeOf(std::string_view body) {
  std::string shape;
  for (const char c : body) {
    if (c < '0' || c > '9') shape.push_back(c);
  }
  return shape;
}

// "vote term=3 granted=true". The type comes first, so that it survives when a long body is cut.
std::string CompactBody(std::string_view body) {
  const Json json = ParseJson(body).value_or(Json());
  const Json* type = json.is_object() ? json.Find("type") : nullptr;
  if (type == nullptr || !type->is_string()) return std::string(body);
  std::string text = type->AsString();
  for (const auto& [name, value] : json.AsObject()) {
    if (name != "type") text += Concat(" ", name, "=", value.Dump());
  }
  return text;
}

// In the order in which they were sent; empty when the journal cannot be read.
std::vector<ShownMessage> MessagesIn(const std::string& path) {
  std::vector<ShownMessage> messages;
  const absl::StatusOr<std::unique_ptr<Trace>> read = ReadTrace(path);
  if (!read.ok()) return messages;
  const Trace& trace = **read;
  BodyReader bodies(trace);
  for (size_t i = 0; i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.is_packet || trace.IsClient(m.from) || trace.IsClient(m.to)) continue;
    const std::string_view body = bodies.Read(i).value_or("");
    const std::string end = m.fate == Fate::kTaken  ? Concat("  arrives ", TimeInList(Instant(m.ended)))
                            : m.fate == Fate::kLost ? Concat("  dropped: ", EscapeForTerminal(trace.reasons[m.lost]))
                                                    : "";
    messages.push_back({m.id, Instant(m.sent),
                        Concat(trace.endpoints[m.from].name, " -> ", trace.endpoints[m.to].name, "  ",
                               Shortened(EscapeForTerminal(CompactBody(body)), kBodyColumns)),
                        trace.types[m.type].empty() ? "?" : trace.types[m.type], ShapeOf(body), end});
  }
  return messages;
}

// Which to show: those that the config singles out; then shapes of which there are few, as the many are heartbeats and
// the like. In the order of their sending.
std::vector<ShownMessage> Choose(const std::vector<ShownMessage>& messages, const std::set<uint64_t>& singled) {
  std::map<std::string, size_t> of_shape;
  for (const ShownMessage& sent : messages) ++of_shape[sent.shape];
  const auto rank = [&](const ShownMessage& sent) { return singled.contains(sent.id) ? 0 : of_shape[sent.shape]; };
  std::map<std::string, size_t> taken;
  std::vector<ShownMessage> chosen;
  for (const ShownMessage& sent : messages) {
    if (singled.contains(sent.id) || taken[sent.shape]++ < kOfOneShape) chosen.push_back(sent);
  }
  std::stable_sort(chosen.begin(), chosen.end(),
                   [&](const ShownMessage& a, const ShownMessage& b) { return rank(a) < rank(b); });
  if (chosen.size() > kMessagesShown) chosen.resize(kMessagesShown);
  std::stable_sort(chosen.begin(), chosen.end(),
                   [](const ShownMessage& a, const ShownMessage& b) { return a.time < b.time; });
  return chosen;
}

// "and 300 messages more: 200 append_entries, 100 append_entries_res"
std::string Rest(std::string_view nouns, const std::map<std::string, int64_t>& more) {
  int64_t count = 0;
  std::vector<std::string> parts;
  for (const auto& [name, of_name] : more) {
    count += of_name;
    if (of_name > 0) parts.push_back(Concat(of_name, " ", EscapeForTerminal(name)));
  }
  return count == 0 ? "" : Concat("and ", count, " ", nouns, " more: ", absl::StrJoin(parts, ", "), "\n");
}

std::string RestOfMessages(const std::vector<ShownMessage>& messages, const std::vector<ShownMessage>& chosen) {
  std::map<std::string, int64_t> more;
  for (const ShownMessage& sent : messages) ++more[sent.type];
  for (const ShownMessage& sent : chosen) --more[sent.type];
  return Rest("messages", more);
}

// Where invocations are in the history. Of many those that the first anomaly names, and those that came last before it
// could be seen.
std::vector<uint32_t> ChooseOperations(const RunResult& result) {
  const History& history = result.simulation.history;
  const std::vector<int64_t> named =
      OperationsOfFailure(result);
  const int64_t last = named.empty() ? static_cast<int64_t>(history.size()) : named.back();
  const auto rank = [&](uint32_t i) {
    if (std::binary_search(named.begin(), named.end(), int64_t{i})) return int64_t{-1};
    return i < last ? last - i : int64_t{i} + last;
  };
  std::vector<uint32_t> chosen;
  for (uint32_t i = 0; i < history.size(); ++i) {
    if (history[i].recovery && (named.empty() || i > last)) break;
    if (history[i].process != kNemesis && history[i].type == OpType::kInvoke) chosen.push_back(i);
  }
  std::stable_sort(chosen.begin(), chosen.end(), [&](uint32_t a, uint32_t b) { return rank(a) < rank(b); });
  if (chosen.size() > kOperationsShown) chosen.resize(kOperationsShown);
  std::sort(chosen.begin(), chosen.end());
  return chosen;
}

std::string RestOfOperations(const History& history, const std::vector<uint32_t>& chosen) {
  std::map<std::string, int64_t> more;
  for (const Op& op : history.ops()) {
    if (op.process != kNemesis && op.type == OpType::kInvoke && !op.recovery) ++more[std::string(op.f.text())];
  }
  for (const uint32_t i : chosen) {
    if (!history[i].recovery) --more[std::string(history[i].f.text())];
  }
  return Rest("operations", more);
}

std::string OperationLine(const Operation& operation, const History& history) {
  const std::string at = Concat(" at ", TimeInList(operation.to));
  if (!operation.command.empty()) {
    return Concat(operation.node, " runs ", operation.command,
                  operation.end == OpType::kOk ? Concat("  status ", operation.status, at) : "  never exits");
  }
  const auto brief = [](const Json& value) { return Shortened(value.Dump(), kValueColumns); };
  const std::string text = Concat(operation.Who(), "  ", operation.f, " ", brief(*operation.asked));
  if (operation.completion == History::kNone) return text + "  never completes";
  const Json& error = history[operation.completion].error;
  return Concat(text, "  ", OutcomeInWords(operation.end),
                *operation.value == *operation.asked ? "" : Concat(" ", brief(*operation.value)),
                operation.end != OpType::kOk && !error.is_null() ? Concat(" ", error.Dump()) : "", at);
}

}  // namespace

void StoryTeller::Listen(RunSurroundings* surroundings) {
  std::set<std::pair<std::string, std::string>> own;
  for (const Decision& each : config_.overrides) {
    if (each.key != "*") own.emplace(each.kind, each.key);
  }
  surroundings->sent = [this](const Message& message, const Roster&) { message_ = message.id; };
  surroundings->decided = [this, own](const Decision& decision) {
    if (IsOfMessage(decision) && own.contains({decision.kind, decision.key})) singled_.insert(message_.value());
  };
}

std::string StoryTeller::Tell(const RunResult& result, const std::string& journal) const {
  std::vector<TimedLine> lines;
  const std::vector<uint32_t> operations = ChooseOperations(result);
  const History& history = result.simulation.history;
  const CheckOptions options = CheckOptionsOf(config_);
  for (const uint32_t position : operations) {
    const Operation operation = OperationAt(history, position, options);
    lines.push_back({operation.from, EscapeForTerminal(OperationLine(operation, history))});
  }
  for (const Fault& fault : config_.faults) {
    const Instant time = result.simulation.main_start + fault.at;
    lines.push_back({time, Concat("fault  ", InWords(AsApplied(fault, time, history)))});
  }
  const std::vector<ShownMessage> messages = MessagesIn(journal);
  const std::vector<ShownMessage> chosen = Choose(messages, singled_);
  for (const ShownMessage& sent : chosen) {
    lines.push_back({sent.time, Concat(singled_.contains(sent.id) ? "* " : "  ", sent.what, sent.end)});
  }
  for (const RunFinding& finding : result.simulation.findings) {
    if (!finding.invalidates) continue;
    const std::string words = InWords(finding, WordingOf(config_));
    const std::string said = EscapeForTerminal(words.substr(0, words.find('\n')));
    lines.push_back({finding.time, Concat(finding.kind, "  ", said)});
  }
  std::stable_sort(lines.begin(), lines.end(), [](const TimedLine& a, const TimedLine& b) { return a.time < b.time; });
  std::string text;
  int width = 0;
  for (const TimedLine& line : lines) width = std::max(width, static_cast<int>(TimeInList(line.time).size()));
  for (const TimedLine& line : lines) {
    absl::StrAppendFormat(&text, "%*s  %s\n", width, TimeInList(line.time), line.text);
  }
  text += RestOfOperations(result.simulation.history, operations);
  text += RestOfMessages(messages, chosen);
  if (std::any_of(chosen.begin(), chosen.end(), [&](const ShownMessage& sent) { return singled_.contains(sent.id); })) {
    text += "* marks a message whose delay, loss or duplication matters. All other messages have the same delay.\n";
  }
  if (FirstProblemOf(result).anomaly == nullptr) return text;
  const Anomaly& first = result.anomalies[0];
  const std::string headline = HeadlineOf(first, config_, result.simulation.history);
  if (!headline.empty()) text = Concat(headline, "\n\n", text);
  const std::string words = TextOf(first, result.simulation.history, CheckOptionsOf(config_));
  return Concat(text, first.kind, ": ", EscapeLines(words), "\n");
}

}  // namespace gyre
