// Facts about things that happen at once: operations, threads, and services that answer from an old state.
#include <algorithm>
#include <map>

#include "tools/cause/facts.h"

namespace gyre {
namespace {

constexpr size_t kMostRivals = 8;  // of one operation

void Separate(const Fact& fact, Remedies* remedies) {
  const EventId one = remedies->trace()[fact.event].root;
  const EventId other = remedies->trace()[fact.earlier].root;
  remedies->After(std::max(one, other), std::min(one, other));
}

// earlier, third: two deliveries for one operation at one node; event: a delivery for another operation between them.
constexpr Pattern kInterleaved{"interleaved", Pattern::Sort::kMishap, 2, Separate};
// event, earlier: the deliveries of two requests at one node, the second before the first is answered.
constexpr Pattern kOverlap{"overlap", Pattern::Sort::kMishap, 1, Separate};
// third: the decision; event, earlier: the deliveries of requests that were open.
constexpr Pattern kPreempted{"preempted", Pattern::Sort::kMishap, 5, [](const Fact& fact, Remedies* remedies) {
                               remedies->Default("not-preempted", {fact.third});
                             }};
constexpr Pattern kOutOfTurn{"out-of-turn", Pattern::Sort::kMishap, 2, [](const Fact& fact, Remedies* remedies) {
                               remedies->Default("in-turn", {fact.third});
                             }};
// event: a service's answer; third: the decision.
constexpr Pattern kOldState{"old-state", Pattern::Sort::kMishap, 5, [](const Fact& fact, Remedies* remedies) {
                              remedies->Default("newest", {fact.third});
                            }};

// The last place at which a delivery for one operation lies between two for the other.
std::optional<Fact> Interleaving(const Trace& trace, EventId first, EventId second) {
  std::optional<Fact> found;
  std::map<uint32_t, std::pair<EventId, EventId>> last;  // by node: the last delivery, and the other's before it
  for (EventId id = first; id < std::max(trace[first].answer, trace[second].answer); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kReceive || (event.root != first && event.root != second)) continue;
    auto& [latest, before] = last.try_emplace(event.node, id, kNoEvent).first->second;
    if (trace[latest].root != event.root) {
      // The node that is asked holds the state; the one that gets the answers only passes them on.
      const bool is_asked = trace[event.send].request == kNoEvent;
      if (before != kNoEvent && (is_asked || !found.has_value())) found = Fact{latest, before, id};
      before = latest;
    }
    latest = id;
  }
  return found;
}

bool MayConflict(const TraceEvent& one, const TraceEvent& other) {
  if (one.said.type == "read" && other.said.type == "read") return false;
  const NamedValue* key = one.said.Find("key");
  const NamedValue* other_key = other.said.Find("key");
  return key == nullptr || other_key == nullptr || key->value == other_key->value;
}

void FindRivals(EventId request, RunFacts* facts) {
  const Trace& trace = facts->trace();
  if (trace[request].answer == kNoEvent) return;
  size_t rivals = 0;
  for (EventId id = trace[request].answer; id-- > 0;) {
    const TraceEvent& rival = trace[id];
    if (rival.root != id || id == request || rival.answer == kNoEvent || !MayConflict(rival, trace[request])) continue;
    const auto [first, second] = std::minmax(id, request);
    if (trace[first].answer < trace[second].end || trace[second].answer < trace[first].end) continue;
    if (facts->symptom().Involves(rival) ? id > request : ++rivals > kMostRivals) continue;
    if (const std::optional<Fact> fact = Interleaving(trace, first, second)) {
      facts->Note(kInterleaved, {}, *fact);
    } else if (trace[first].peer == trace[second].peer) {
      const auto [earlier, later] = std::minmax(trace[first].end, trace[second].end);
      facts->Note(kOverlap, {}, {later, earlier});
    }
  }
}

// The deliveries of the failure's requests that were not answered yet, or else the decision alone.
Fact AmidRequests(EventId decision, const RunFacts& facts) {
  Fact fact{.third = decision, .amount = facts.trace()[decision].value};
  for (const EventId request : facts.symptom().requests) {
    const TraceEvent& asked = facts.trace()[request];
    if (asked.end < decision && decision < asked.answer) fact.earlier = std::exchange(fact.event, asked.end);
  }
  if (fact.event == kNoEvent) fact.event = decision;
  return fact;
}

void FindOldState(EventId decision, RunFacts* facts) {
  const Trace& trace = facts->trace();
  EventId read = decision;  // a service decides right after it has read
  while (read > 0 && trace[read].kind != TraceEvent::Kind::kReceive) --read;
  const EventId answer = read == 0 ? kNoEvent : trace[trace[read].send].answer;
  if (answer != kNoEvent) facts->Note(kOldState, {trace[answer].shape}, {answer, read, decision});
}

}  // namespace

void FindRaces(RunFacts* facts) {
  const Trace& trace = facts->trace();
  for (const EventId request : facts->symptom().requests) FindRivals(request, facts);
  // Operations overlap in every run; those for comparison have no failure whose rivals could be sought.
  for (const Pattern* pattern : {&kInterleaved, &kOverlap}) ++facts->TraitOf(*pattern, {}).tally.hits;
  for (EventId id = 0; id < facts->horizon(); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kDecision) continue;
    if (event.text == "preempt") facts->Note(kPreempted, {}, AmidRequests(id, *facts));
    if (event.text == "thread") facts->Note(kOutOfTurn, {}, AmidRequests(id, *facts));
    if (event.text == "service") FindOldState(id, facts);
  }
}

}  // namespace gyre
