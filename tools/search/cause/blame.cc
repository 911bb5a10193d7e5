#include "tools/search/cause/blame.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace gyre {
namespace {

constexpr size_t kQuotedMembers = 3;
constexpr size_t kQuotedBytes = 56;  // per field
constexpr size_t kMaxLaneValues = 200;
constexpr size_t kControlStride = 4;  // neighbouring messages often take part in the same race

const TraceEvent& MessageOf(const Trace& trace, EventId id) {
  return trace[id].send != kNoEvent ? trace[trace[id].send] : trace[id];
}

// The body without uninformative fields. Also strips them from a forwarded body nested in it.
Json WithoutPlumbing(Json body) {
  if (!body.is_object()) return body;
  std::erase_if(body.AsObject(), [](const Json::Member& member) {
    const std::string& name = member.first;
    return name == "msg_id" || name == "in_reply_to" || name == "text" || name == "create_if_not_exists";
  });
  for (auto& [name, value] : body.AsObject()) value = WithoutPlumbing(std::move(value));
  return body;
}

// The fields that the fact is about, or otherwise the first short fields.
Json QuotedOf(const TraceEvent& message, const std::vector<std::string>& fields) {
  Json quoted = Json::Object();
  for (const NamedValue& field : message.said.fields) {
    if (std::count(fields.begin(), fields.end(), field.name) > 0) quoted.Set(field.name, field.value);
  }
  const bool is_enough = !quoted.AsObject().empty();
  const Json body = WithoutPlumbing(ParseJson(message.text).value_or(Json()));
  if (!body.is_object()) return quoted;
  if (const Json* key = body.Find("key"); key != nullptr && key->Dump().size() <= kQuotedBytes) quoted.Set("key", *key);
  for (const auto& [name, value] : body.AsObject()) {
    if (name == "type" || (is_enough && !value.is_bool())) continue;
    if (quoted.AsObject().size() < kQuotedMembers && value.Dump().size() <= kQuotedBytes) quoted.Set(name, value);
  }
  return quoted;
}

std::optional<EventSummary> SightingOf(const Trace& trace, EventId id, const std::vector<std::string>& fields) {
  if (id == kNoEvent) return std::nullopt;
  const TraceEvent& event = trace[id];
  const TraceEvent& message = MessageOf(trace, id);
  EventSummary seen;
  seen.kind = event.kind;
  seen.time = seen.sent = event.time;
  if (event.kind != TraceEvent::Kind::kFault && event.kind != TraceEvent::Kind::kDecision) {
    seen.node = trace.endpoints[event.node].name;
  }
  if (!message.is_sent()) {
    seen.details = DetailsOf(event);
    if (seen.details.is_null()) seen.text = event.text;
    return seen;
  }
  seen.text = message.said.type;
  seen.details = QuotedOf(message, fields);
  seen.peer = trace.endpoints[event.peer].name;
  seen.message = message.message;
  seen.sent = message.time;
  seen.is_packet = message.kind == TraceEvent::Kind::kPacket;
  if (event.kind == TraceEvent::Kind::kDrop) seen.dropped = event.text;
  if (event.root != kNoEvent) seen.client = trace.endpoints[trace[event.root].node].name;
  return seen;
}

// The fact's own fields. For two messages of the same type, the numbers in which they differ.
std::vector<std::string> FieldsOf(const Trace& trace, const Fact& fact) {
  if (!fact.fields.empty() || fact.earlier == kNoEvent) return fact.fields;
  const TraceEvent& one = MessageOf(trace, fact.event);
  const TraceEvent& other = MessageOf(trace, fact.earlier);
  std::vector<std::string> fields;
  for (const NamedValue& field : one.said.fields) {
    const NamedValue* same = one.shape == other.shape ? other.said.Find(field.name) : nullptr;
    const bool differs = same != nullptr && field.value.is_int() && same->value != field.value;
    if (differs && field.name != "key" && fields.size() < kQuotedMembers) fields.push_back(field.name);
  }
  return fields;
}

// The values of the named field between `from` and `to`, for the key of `about`: as nodes sent them, or as nodes
// received them in messages like `about`.
std::vector<ValueLane> LanesOf(const Trace& trace, const std::string& name, const TraceEvent& about, bool heard,
                               Instant from, Instant to) {
  const NamedValue* key = about.said.Find("key");
  std::vector<ValueLane> lanes(trace.endpoints.size());
  for (EventId id = 0; id < trace.size(); ++id) {
    const TraceEvent& event = trace[id];
    const bool counts = heard ? event.shape == about.shape && event.kind != TraceEvent::Kind::kDrop : event.is_output();
    if (!counts || event.time > to || trace.IsClient(event.node)) continue;
    const Utterance& said = MessageOf(trace, id).said;
    const NamedValue* field = said.Find(name);
    if (field == nullptr || !field->value.is_int()) continue;
    if (key != nullptr && (said.Find("key") == nullptr || said.Find("key")->value != key->value)) continue;
    auto& values = lanes[event.node].values;
    lanes[event.node].node = trace.endpoints[event.node].name;
    if (!values.empty() && values.back().second == field->value.AsInt()) continue;
    if (event.time < from) values.clear();
    if (values.size() == kMaxLaneValues) values.erase(values.begin());
    values.emplace_back(event.time, field->value.AsInt());
  }
  std::erase_if(lanes, [](const ValueLane& lane) { return lane.values.empty(); });
  return lanes;
}

// The next start of the event's node before the failure, or kNoEvent.
EventId NextStart(const RunFacts& failing, EventId event) {
  const Trace& trace = failing.trace();
  for (EventId id = event; id < failing.horizon(); ++id) {
    if (trace[id].kind == TraceEvent::Kind::kStart && trace[id].node == trace[event].node) return id;
  }
  return kNoEvent;
}

}  // namespace

Blame BlameOf(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing, const Trace& passing) {
  const Trace& trace = failing.trace();
  const Fact& fact = suspect.fact;
  const std::vector<std::string> fields = FieldsOf(trace, fact);
  const bool is_conduct = suspect.pattern->sort != Pattern::Sort::kMishap;
  Blame blame;
  blame.pattern = suspect.pattern->name;
  blame.event = *SightingOf(trace, fact.event, fields);
  blame.earlier = SightingOf(trace, fact.earlier, fields);
  blame.third = SightingOf(trace, fact.third, fields);
  if (trace[fact.event].is_output()) blame.trigger = SightingOf(trace, trace[fact.event].trigger, fields);
  if (fact.earlier != kNoEvent) {
    const auto [first, last] = std::minmax(fact.event, fact.earlier);
    const EventId start = LastAtNode(trace, last, TraceEvent::Kind::kStart);
    if (start > first) blame.restart = SightingOf(trace, start, fields);
  }
  // Damage from a disk fault often shows only when the node rereads its files.
  if (blame.event.kind == TraceEvent::Kind::kFinding && !blame.restart.has_value() && !blame.third.has_value()) {
    blame.restart = SightingOf(trace, NextStart(failing, fact.event), fields);
  }
  for (const uint32_t node : fact.nodes) blame.nodes.push_back(trace.endpoints[node].name);
  blame.amount = fact.amount;
  blame.passing = suspect.passing;
  blame.failing = suspect.failing;
  blame.remedy = remedy.how;
  blame.changed = *SightingOf(trace, remedy.about, fields);
  blame.spared = remedy.node;
  if (fields.empty()) return blame;
  const Symptom& symptom = failing.symptom();
  Instant from = std::min({blame.event.sent, blame.earlier->sent, blame.changed.sent});
  if (!symptom.requests.empty()) from = std::min(from, trace[symptom.requests.front()].time);
  const TraceEvent& about = MessageOf(trace, fact.event);
  blame.number = fields[0];
  blame.lanes = LanesOf(trace, fields[0], about, !is_conduct, from, symptom.shown);
  blame.passing_lanes = LanesOf(passing, fields[0], about, !is_conduct, from, symptom.shown);
  return blame;
}

std::vector<Remedy> ControlsFor(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing,
                                const RunConfig& config, size_t most) {
  const Trace& trace = failing.trace();
  const auto is_related = [&](EventId id) {
    const auto shares = [&](EventId own) {
      return own != kNoEvent && (own == id || (trace[id].root != kNoEvent && trace[id].root == trace[own].root));
    };
    return failing.symptom().Involves(trace[id]) || shares(remedy.about) || shares(suspect.fact.event) ||
           shares(suspect.fact.earlier);
  };
  std::vector<EventId> others;
  for (EventId id = 0; id < failing.horizon(); ++id) {
    // A change during the setup would shift the whole run.
    const bool is_delivery = trace[id].kind == TraceEvent::Kind::kReceive && trace[id].time > trace.main_start;
    if (is_delivery && trace.IsBetweenNodes(trace[id]) && !is_related(id)) others.push_back(id);
  }
  const auto distance = [&](EventId id) { return std::abs((trace[id].time - trace[remedy.about].time).ns()); };
  std::stable_sort(others.begin(), others.end(), [&](EventId a, EventId b) { return distance(a) < distance(b); });
  const size_t stride = std::clamp<size_t>(others.size() / most, 1, kControlStride);
  const bool is_drastic = remedy.how != "in-order" && remedy.how != "at-once";
  Remedies controls(config, trace);
  for (size_t i = stride - 1; i < others.size() && controls.all().size() < most; i += stride) {
    // A control must disturb the run about as much as the remedy does.
    const size_t before = controls.all().size();
    if (is_drastic && before % 2 == 0) controls.Lost(others[i]);
    if (controls.all().size() == before) controls.InTime(others[i]);
  }
  return controls.all();
}

uint64_t ToleratedControls(const Suspect& suspect, uint64_t controls) {
  // Even in a fragile run, a trait that no passing run has is worth reporting.
  if (suspect.stands_out && suspect.passing.count == 0) return controls;
  const bool is_in_failures = 5 * suspect.failing.count >= 4 * suspect.failing.of;
  switch (suspect.pattern->proof) {
    case Pattern::Proof::kDirect:
    case Pattern::Proof::kCalm:
      return controls * 3 / 8;
    case Pattern::Proof::kUsual:
    case Pattern::Proof::kRepeated:
      if (suspect.is_close && is_in_failures) return suspect.stands_out ? controls / 2 : controls * 3 / 8;
      break;
    case Pattern::Proof::kStrict:
    case Pattern::Proof::kUnusual:
    case Pattern::Proof::kTied:
    case Pattern::Proof::kContrast:
      break;
  }
  return suspect.tells_apart ? controls / 4 : 0;
}

}  // namespace gyre
