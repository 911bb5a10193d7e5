// Registers that were not linearizable. The checker's paths end in what the register could be when the impossible
// operation began; the operation that made it so is the last one of a path that wrote.
#include <algorithm>
#include <optional>

#include "sim/base/concat.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/tellers.h"
#include "tools/trace/traffic.h"

namespace gyre {
namespace {

// What a read returned, or what a cas found.
std::string ValueIn(const Operation& operation) {
  const bool keyed = operation.value->is_array() && operation.value->AsArray().size() == 2;
  const Json* value = keyed ? &operation.value->AsArray()[1] : operation.value;
  if (operation.f == "cas" && value->is_array() && !value->AsArray().empty()) value = &value->AsArray()[0];
  return value->is_null() ? "absent" : Brief(*value);
}

// What the paths end in.
std::vector<std::string> StatesOf(const Json::Array& paths) {
  std::vector<std::string> states;
  for (const Json& path : paths) {
    if (!path.is_array() || path.AsArray().empty()) continue;
    const Json* model = path.AsArray().back().Find("model");
    std::string state = model == nullptr || model->is_null() ? "absent" : Brief(*model);
    if (std::find(states.begin(), states.end(), state) == states.end()) states.push_back(std::move(state));
  }
  return states;
}

// The last read that was answered before `wrong` began, of those that the witness shows; but not if the key had become
// something else since.
std::optional<Operation> LastRead(const Evidence& evidence, const Json& witness, const Operation& wrong,
                             const std::vector<std::string>& states) {
  std::optional<Operation> last;
  for (const Json& positions : witness.ArrayField("operations")) {
    const Json holder = Json::ObjectOf({{"op", positions}});
    if (!NamesOperation(evidence, holder, "op")) continue;
    const Operation operation = OperationIn(evidence, holder, "op");
    if (operation.f != "read" || operation.end != OpType::kOk || operation.to >= wrong.from) continue;
    if (!last.has_value() || operation.to > last->to) last = operation;
  }
  const bool still = last.has_value() && std::find(states.begin(), states.end(), ValueIn(*last)) != states.end();
  return still ? last : std::nullopt;
}

// The last operation of the path that changed the register.
std::optional<Operation> LastWriter(const Evidence& evidence, const Json::Array& path) {
  for (size_t i = path.size(); i-- > 0;) {
    const Json* op = path[i].Find("op");
    const Json* place = op == nullptr ? nullptr : op->Find("index");
    if (place == nullptr || !place->is_int() || static_cast<size_t>(place->AsInt()) >= evidence.history().size()) break;
    const Operation operation = evidence.OperationAt(static_cast<size_t>(place->AsInt()));
    if (operation.f != "read") return operation;
  }
  return std::nullopt;
}

// What the impossible operation showed: "a read at n1 returned ", "1". Empty: not known.
struct ShownValue {
  std::string how;
  std::string what;
  bool is_absent = false;
};

ShownValue ShownBy(const Operation& wrong) {
  constexpr const char* kNoKey = "no such key";
  if (!wrong.value->is_array() || wrong.value->AsArray().size() != 2) return {};
  const Json* value = &wrong.value->AsArray()[1];
  const std::string read = Concat("a read at ", wrong.node);
  if (wrong.f == "read" && wrong.end == OpType::kFail) return {read + " found ", kNoKey, true};
  if (wrong.f == "read" && value->is_null()) return {read + " found ", "nothing", true};
  if (wrong.f == "read") return {read + " returned ", Brief(*value)};
  if (wrong.f != "cas" || !value->is_array() || value->AsArray().empty()) return {};
  const std::string cas = Concat("a compare-and-set at ", wrong.node);
  if (wrong.end == OpType::kFail) return {cas + " found ", kNoKey, true};
  return {cas + " succeeded with the old value ", Brief(value->AsArray()[0])};
}

// All that the key could be while the wrong operation was open; `states`, in which the checker's search ended, where
// that does not show the mistake.
std::vector<std::string> DuringOr(const std::vector<std::string>& states, const Operation& wrong,
                                  const std::string& shown, const std::vector<PossibleValues>& values) {
  std::vector<std::string> during;
  for (size_t i = 0; i < values.size(); ++i) {
    if (values[i].from > wrong.to || (i + 1 < values.size() && values[i + 1].from <= wrong.from)) continue;
    for (const std::string& value : values[i].values) {
      if (value == shown) return states;
      if (std::find(during.begin(), during.end(), value) == during.end()) during.push_back(value);
    }
  }
  return during.empty() ? states : during;
}

// That a real server answered when it had read a packet that was older than the request, and late. Empty: it had not.
std::string LateAnswer(const Evidence& evidence, const Operation& operation) {
  for (const uint32_t number : evidence.MessagesOf(operation)) {
    const std::vector<TraceMessage>& messages = evidence.trace()->messages;
    const TraceMessage& answer = messages[number];
    if (answer.is_packet || answer.ended != operation.to.ns() || answer.read == kNoMessageNumber) continue;
    const TraceMessage& packet = messages[answer.read];
    const bool is_old = packet.sent < operation.from.ns() && packet.ended - packet.sent >= LateFrom(*evidence.trace());
    if (!packet.is_packet || !is_old) continue;
    const std::vector<TraceEndpoint>& endpoints = evidence.trace()->endpoints;
    return Concat(" ", operation.node, " responded on receiving a delayed packet that ", endpoints[packet.from].name,
                  " had sent ", LengthInWords(Duration(packet.ended - packet.sent)), " earlier.");
  }
  return "";
}

// Who had asked for a value that was found: nobody, or only operations that were refused. Empty: somebody who may have
// written it.
std::string WhoAskedFor(const std::string& value, const Json& key, const Evidence& evidence, const Operation& wrong,
                        Story* story) {
  std::optional<Operation> refused;
  int count = 0;
  const History& history = evidence.history();
  for (uint32_t i = 0; i < history.size() && history[i].time <= wrong.to; ++i) {
    const Op& op = history[i];
    if (op.type != OpType::kInvoke || i == wrong.invoke || (op.f != Atom("write") && op.f != Atom("cas"))) continue;
    if (!op.value.is_array() || op.value.AsArray().size() != 2 || op.value.AsArray()[0] != key) continue;
    const Json& change = op.value.AsArray()[1];
    const bool is_pair = op.f == Atom("cas") && change.is_array() && change.AsArray().size() == 2;
    if (Brief(is_pair ? change.AsArray()[1] : change) != value) continue;
    const Operation operation = evidence.OperationAt(i);
    if (operation.end != OpType::kFail) return "";
    refused = operation;
    ++count;
  }
  if (!refused.has_value()) return Concat("No operation ever wrote ", value, ".");
  story->moments.push_back(MomentOf(evidence, *refused));
  story->operations.push_back(refused->invoke);
  if (count > 1) return Concat("Every operation that tried to write ", value, " was reported as failed.");
  return Concat("The only attempt to write ", value, " was a ", refused->f == "cas" ? "compare-and-set" : "write",
                " that ", refused->node, " reported as failed.");
}

// How what was known at `before` could miss the nodes that answered `wrong`.
std::string WhyApart(const Evidence& evidence, const Operation& before, const Operation& wrong, Story* story) {
  const std::vector<uint32_t> knew = evidence.NodesReachedBy(before);
  const std::vector<uint32_t> answered = evidence.NodesReachedBy(wrong);
  if (evidence.trace() == nullptr || knew.empty() || answered.empty()) return "";
  const auto in = [](const std::vector<uint32_t>& nodes, uint32_t node) {
    return std::binary_search(nodes.begin(), nodes.end(), node);
  };
  const std::string who = NodesInWords(evidence, answered);
  if (std::any_of(answered.begin(), answered.end(), [&](uint32_t node) { return in(knew, node); })) {
    return "";
  }
  const Separation apart = AddSeparation(knew, answered, before.from.ns(), wrong.to.ns(), evidence, story);
  const bool is_read = before.f == "read";
  const std::string first = Concat(before.node, is_read ? " served the first read" : " acknowledged the write");
  const std::string late = LateAnswer(evidence, wrong);
  if (apart.has_arrived) return late.empty() ? "" : late.substr(1);  // who answered is no reason
  if (apart.lost != kNoMessageNumber) {
    const char* const how = apart.is_partition ? ". A partition blocked messages" : ". Messages were lost on the way";
    return Concat(first, how, " to ", who, ", which served the later request.", late);
  }
  return Concat(first, ". Since then, no message from ", NodesInWords(evidence, knew), " had reached ", who,
                ", which served the later request.", late);
}

// Whether the JSON, or an object within it, gives the value to the key: {"key": 3, "value": 1}, {"3": 1}. An answer
// that names no key has that of its request.
bool Carries(const Json& json, const Json* implied, const Json& key, const std::string& value) {
  if (json.is_array()) {
    return std::any_of(json.AsArray().begin(), json.AsArray().end(),
                       [&](const Json& each) { return Carries(each, nullptr, key, value); });
  }
  if (!json.is_object()) return false;
  const Json* own = json.Find("key") != nullptr ? json.Find("key") : implied;
  return std::any_of(json.AsObject().begin(), json.AsObject().end(), [&](const Json::Member& member) {
    const auto& [name, inner] = member;
    const bool is_value = name == key.Dump() || (own != nullptr && *own == key && (name == "value" || name == "to"));
    return (is_value && Brief(inner) == value) || Carries(inner, nullptr, key, value);
  });
}

// The last message that brought the wrong value to the node that answered, back to the request that it followed from.
void AddSource(const std::string& value, const Json& key, const Evidence& evidence, const Operation& wrong,
               Story* story) {
  constexpr size_t kMostRead = 2000;  // bodies
  constexpr size_t kMostSteps = 4;
  if (evidence.trace() == nullptr || evidence.trace()->has_packets) return;
  const Trace& trace = *evidence.trace();
  const std::vector<TraceMessage>& messages = trace.messages;
  const uint32_t node = trace.EndpointOf(wrong.node);
  const auto body = [&](size_t number) { return ParseJson(trace.Body(number).value_or("")).value_or(Json()); };
  size_t read = 0;
  for (size_t i = trace.FirstSent(wrong.to.ns()); i-- > 0 && read < kMostRead;) {
    const TraceMessage& m = messages[i];
    if (m.to != node || m.fate != Fate::kTaken || m.ended > wrong.to.ns()) continue;
    ++read;
    const Json asked = m.cause == kNoMessageNumber ? Json() : body(m.cause);
    if (!Carries(body(i), asked.Find("key"), key, value)) continue;
    auto number = static_cast<uint32_t>(i);
    for (size_t step = 0; step < kMostSteps && number != kNoMessageNumber; ++step, number = messages[number].cause) {
      story->messages.push_back(number);
      if (trace.endpoints[messages[number].from].role == NodeRole::kClient) break;
    }
    return;
  }
}

}  // namespace

bool TellOldValue(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* paths = anomaly.witness.Find("paths");
  const Json* key = anomaly.witness.Find("key");
  if (paths == nullptr || !paths->is_array() || paths->AsArray().empty() || key == nullptr) return false;
  if (!NamesOperation(evidence, anomaly.witness, "op")) return false;
  const Operation wrong = OperationIn(evidence, anomaly.witness, "op");
  const ShownValue shown = ShownBy(wrong);
  const MarkedText showed = Marked(shown.how, MarkWrong(shown.what), ".");
  const std::vector<std::string> states = StatesOf(paths->AsArray());
  if (shown.how.empty() || states.empty()) return false;
  const std::string name = Concat("Key ", Brief(*key));
  // What the key was. A write that was confirmed says it best; where several were open, what was read last.
  std::optional<Operation> before = LastWriter(evidence, paths->AsArray()[0].AsArray());
  const bool is_sure = states.size() == 1 && before.has_value() && before->end == OpType::kOk;
  const std::optional<Operation> read = is_sure ? std::nullopt : LastRead(evidence, anomaly.witness, wrong, states);
  if (read.has_value()) before = read;
  story->values = PossibleValuesOf(evidence.history(), *key, wrong.invoke,
                                   evidence.config().parity.empty() ? Parity::kOurs : Parity::kMaelstrom);
  std::string was = OneOf(states);
  if (before.has_value() && before->to < wrong.from && (states.size() == 1 || read.has_value())) {
    if (read.has_value()) was = ValueIn(*read);
    story->headline = Marked(name, read.has_value() ? " was read as " : " was set to ", MarkRight(was), ". ",
                             LengthInWords(wrong.from - before->to), " later, ", showed);
  } else {
    was = OneOf(DuringOr(states, wrong, shown.is_absent ? "absent" : shown.what, story->values));
    story->headline = Marked(name, " had to hold ", MarkRight(was), ", but ", showed);
  }
  story->expected = was;
  story->subject = Concat("key ", Brief(*key));
  if (before.has_value()) {
    story->moments.push_back(MomentOf(evidence, *before));
    story->operations.push_back(before->invoke);
  }
  if (!shown.is_absent) story->why = WhoAskedFor(shown.what, *key, evidence, wrong, story);
  if (!shown.is_absent) AddSource(shown.what, *key, evidence, wrong, story);
  if (story->why.empty() && before.has_value()) story->why = WhyApart(evidence, *before, wrong, story);
  story->moments.push_back(MomentOf(evidence, wrong, true));
  story->operations.push_back(wrong.invoke);
  return true;
}

}  // namespace gyre
