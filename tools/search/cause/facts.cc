#include "tools/search/cause/facts.h"

#include <algorithm>
#include <utility>

#include "sim/base/rng.h"

namespace gyre {
namespace {

// Facts that a trait keeps, apart from those that involve the failure's operations.
constexpr size_t kFirstFacts = 2;
constexpr size_t kMaxOfConduct = 6;
constexpr size_t kMaxMishaps = 64;

// Whether an object within the JSON has all the fields.
bool Quotes(const Json& json, const std::vector<NamedValue>& fields) {
  const auto within = [&](const Json& each) { return Quotes(each, fields); };
  if (json.is_array()) return std::any_of(json.AsArray().begin(), json.AsArray().end(), within);
  if (!json.is_object()) return false;
  const auto has = [&](const NamedValue& field) {
    const Json* member = json.Find(field.name);
    return member != nullptr && *member == field.value;
  };
  return std::all_of(fields.begin(), fields.end(), has) ||
         std::any_of(json.AsObject().begin(), json.AsObject().end(),
                     [&](const Json::Member& member) { return within(member.second); });
}

// Whether the value is an element of a list anywhere in the JSON.
bool HoldsInList(const Json& json, const Json& value) {
  if (json.is_array()) {
    return std::any_of(json.AsArray().begin(), json.AsArray().end(),
                       [&](const Json& each) { return each == value || HoldsInList(each, value); });
  }
  return json.is_object() && std::any_of(json.AsObject().begin(), json.AsObject().end(),
                                         [&](const Json::Member& each) { return HoldsInList(each.second, value); });
}

}  // namespace

bool Symptom::Involves(const TraceEvent& event) const {
  const bool is_message = event.is_sent() || event.send != kNoEvent;
  return std::binary_search(requests.begin(), requests.end(), event.root) ||
         (is_message && std::binary_search(carriers.begin(), carriers.end(), event.message));
}

RunFacts::RunFacts(const Trace& trace, const Symptom& symptom) : trace_(trace), symptom_(symptom) {
  // A decision has the time of its node's own clock.
  const auto is_past = [&](const TraceEvent& event) {
    return event.time > symptom.shown && event.kind != TraceEvent::Kind::kDecision;
  };
  while (horizon_ < trace.size() && !is_past(trace[horizon_])) ++horizon_;
  for (const auto find : {FindAnswers, FindDeliveries, FindFaults, FindNumbers, FindRaces}) find(this);
}

Trait& RunFacts::TraitOf(const Pattern& pattern, std::initializer_list<uint64_t> parts) {
  Key key(pattern.name);
  for (const uint64_t part : parts) key.Add(part);
  Trait& trait = traits_[key.hash()];
  trait.pattern = &pattern;
  return trait;
}

void RunFacts::Note(Trait& trait, Fact fact) {
  ++trait.tally.hits;
  if (symptom_.wrong == kNoEvent) return;  // a run for comparison needs only the tally
  std::vector<Fact>& facts = trait.facts;
  if (facts.size() >= (trait.pattern->sort == Pattern::Sort::kMishap ? kMaxMishaps : kMaxOfConduct)) {
    const auto oldest = std::find_if(facts.begin() + kFirstFacts, facts.end() - 1,
                                     [&](const Fact& each) { return !symptom_.Involves(trace_[each.event]); });
    facts.erase(oldest);
  }
  facts.push_back(std::move(fact));
}

void RunFacts::Note(const Pattern& pattern, std::initializer_list<uint64_t> parts, Fact fact) {
  Note(TraitOf(pattern, parts), std::move(fact));
}

std::vector<uint64_t> CarriersOf(const Trace& trace, const Json& value, EventId from) {
  std::vector<uint64_t> carriers;
  for (EventId id = from; id < trace.size(); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kSend || !trace.IsBetweenNodes(event)) continue;
    if (HoldsInList(ParseJson(event.text).value_or(Json()), value)) carriers.push_back(event.message);
  }
  std::sort(carriers.begin(), carriers.end());
  return carriers;
}

std::vector<uint64_t> BatchesOf(const Trace& trace, const std::vector<EventId>& requests) {
  std::vector<uint64_t> batches;
  for (const EventId request : requests) {
    const Utterance& asked = trace[request].said;
    if (asked.fields.empty() || asked.type == "read") continue;
    for (EventId id = request; id < std::min(trace[request].answer, trace.size()); ++id) {
      const TraceEvent& event = trace[id];
      if (event.kind != TraceEvent::Kind::kSend || !trace.IsBetweenNodes(event)) continue;
      if (Quotes(ParseJson(event.text).value_or(Json()), asked.fields)) batches.push_back(event.message);
    }
  }
  std::sort(batches.begin(), batches.end());
  return batches;
}

EventId OvertakerOf(const Trace& trace, EventId delivery) {
  if (delivery == kNoEvent || !trace[delivery].is_overtaken) return kNoEvent;
  const TraceEvent& late = trace[delivery];
  for (EventId id = late.send; id < delivery; ++id) {
    const TraceEvent& other = trace[id];
    const bool same_link = other.node == late.node && other.peer == late.peer;
    if (other.kind == TraceEvent::Kind::kReceive && same_link && other.send > late.send) return id;
  }
  return kNoEvent;
}

EventId LastAtNode(const Trace& trace, EventId event, TraceEvent::Kind kind) {
  for (EventId id = event; id-- > 0;) {
    if (trace[id].kind == kind && trace[id].node == trace[event].node) return id;
  }
  return kNoEvent;
}

}  // namespace gyre
