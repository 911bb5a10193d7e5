// Facts about concurrency: overlapping operations, thread switches, and services that respond from a stale state.
#include <algorithm>

#include "absl/functional/function_ref.h"
#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr size_t kMaxRivals = 8;  // of one operation
constexpr size_t kMaxSteps = 2;   // interleavings of one pair of operations
constexpr size_t kMaxWithin = 6;  // operations at the turning point

void Separate(const Fact& fact, Remedies* remedies) {
  const auto [first, second] = std::minmax(remedies->trace()[fact.event].root, remedies->trace()[fact.earlier].root);
  remedies->After(second, first);
  remedies->After(first, second);
}

// Only this message moves, so the experiment tests exactly these steps.
void HoldBack(const Fact& fact, Remedies* remedies) { remedies->HeldBack(fact.event, fact.third); }

void CheckRace(const Fact& fact, CrossCheck* check) {
  Separate(fact, &check->alike);
  check->shams.NearlyHeldBack(fact.event, fact.third);
}

// earlier, third: the deliveries of two requests for one operation at one node; event: one for another between them.
constexpr Pattern kInterleaved{"interleaved", Pattern::Sort::kMishap, 3, HoldBack, CheckRace};
// The same, of two of the failure's own operations; third is the last step of its operation there. Where each has to
// see the other, no single message decides.
constexpr Pattern kConflict{"interleaved", Pattern::Sort::kMishap, 0, Separate, nullptr, Pattern::Proof::kCalm};
// event, earlier: the deliveries of requests for two operations at one node; third: the answer to the earlier one.
constexpr Pattern kOverlap{"overlap", Pattern::Sort::kMishap, 2, HoldBack, CheckRace};
// third: the decision; event, earlier: the deliveries of requests that were open.
constexpr Pattern kPreempted{"preempted", Pattern::Sort::kMishap, 5, [](const Fact& fact, Remedies* remedies) {
                               remedies->Default("not-preempted", {fact.third});
                             }};
constexpr Pattern kOutOfTurn{"out-of-turn", Pattern::Sort::kMishap, 2,
                             [](const Fact& fact, Remedies* remedies) { remedies->Default("in-turn", {fact.third}); }};
// event: a service's answer; third: the decision.
constexpr Pattern kOldState{"old-state", Pattern::Sort::kMishap, 5,
                            [](const Fact& fact, Remedies* remedies) { remedies->Default("newest", {fact.third}); }};

bool IsRead(const TraceEvent& request) { return request.said.type == "read"; }

bool MayConflict(const TraceEvent& one, const TraceEvent& other) {
  if (IsRead(one) && IsRead(other)) return false;
  const NamedValue* key = one.said.Find("key");
  const NamedValue* other_key = other.said.Find("key");
  return key == nullptr || other_key == nullptr || key->value == other_key->value;
}

// The deliveries of requests for either operation, without retries. The node that receives a request holds the state.
// The node that receives the responses only forwards them.
std::vector<EventId> StepsOf(const Trace& trace, EventId first, EventId second) {
  std::vector<EventId> steps;
  for (EventId id = first; id < std::max(trace[first].answer, trace[second].answer); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kReceive || (event.root != first && event.root != second)) continue;
    const TraceEvent& send = trace[event.send];
    if (send.request == kNoEvent && send.end == id && send.repeats == kNoEvent) steps.push_back(id);
  }
  return steps;
}

// Records the last places at which the steps of two operations interleave at a node.
void FindRace(EventId first, EventId second, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const std::vector<EventId> steps = StepsOf(trace, first, second);
  size_t found = 0;
  for (auto step = steps.rbegin(); step != steps.rend() && found < kMaxSteps; ++step) {
    const TraceEvent& intruder = trace[*step];
    const auto meets = [&](EventId other) {
      return trace[other].node == intruder.node && trace[other].root != intruder.root &&
             MayConflict(trace[trace[other].send], trace[intruder.send]);
    };
    const auto before = std::find_if(step, steps.rend(), meets);
    if (before == steps.rend()) continue;
    const auto after = std::find_if(step.base(), steps.end(), meets);
    const EventId answer = trace[trace[*before].send].answer;
    const bool is_open = answer != kNoEvent && trace[answer].time > intruder.time;
    if (after != steps.end() && trace[*before].send != trace[*before].root) {
      facts->Note(kInterleaved, {}, {*step, *before, *after});
      const bool is_own = facts->symptom().Involves(trace[first]) && facts->symptom().Involves(trace[second]);
      if (is_own) facts->Note(kConflict, {}, {*step, *before, *std::find_if(steps.rbegin(), step, meets)});
    } else if (is_open && trace[*before].shape == intruder.shape && trace.IsServer(intruder.node)) {
      facts->Note(kOverlap, {}, {*step, *before, answer});
    } else {
      continue;
    }
    ++found;
  }
}

// `is_covered`: whether another request's concurrent operations are searched too.
void FindRivals(EventId request, absl::FunctionRef<bool(EventId)> is_covered, RunFacts* facts) {
  const Trace& trace = facts->trace();
  if (trace[request].answer == kNoEvent) return;
  size_t rivals = 0;
  for (EventId id = trace[request].answer; id-- > 0;) {
    const TraceEvent& rival = trace[id];
    if (rival.root != id || id == request || rival.answer == kNoEvent || !MayConflict(rival, trace[request])) continue;
    const auto [first, second] = std::minmax(id, request);
    if (trace[first].answer < trace[second].end || trace[second].answer < trace[first].end) continue;
    if (is_covered(id)) continue;
    if (facts->symptom().Involves(rival) || ++rivals <= kMaxRivals) FindRace(first, second, facts);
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
  for (const EventId request : facts->symptom().requests) {
    const auto is_covered = [&](EventId other) { return other > request && facts->symptom().Involves(trace[other]); };
    FindRivals(request, is_covered, facts);
  }
  // Operations overlap in every run. Comparison runs have no failure to search around.
  for (const Pattern* pattern : {&kInterleaved, &kConflict, &kOverlap}) ++facts->TraitOf(*pattern, {}).tally.hits;
  for (EventId id = 0; id < facts->horizon(); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kDecision) continue;
    if (event.text == "preempt") facts->Note(kPreempted, {}, AmidRequests(id, *facts));
    if (event.text == "thread") facts->Note(kOutOfTurn, {}, AmidRequests(id, *facts));
    if (event.text == "service") FindOldState(id, facts);
  }
}

void FindRacesWithin(Instant from, Instant to, RunFacts* facts) {
  const Trace& trace = facts->trace();
  std::vector<EventId> open;
  for (EventId id = 0; id < facts->horizon() && trace[id].time <= to; ++id) {
    const TraceEvent& request = trace[id];
    if (request.root != id || request.answer == kNoEvent || facts->symptom().Involves(request)) continue;
    if (trace[request.answer].time >= from) open.push_back(id);
  }
  if (open.size() > kMaxWithin) return;
  for (const EventId request : open) {
    const auto is_covered = [&](EventId other) {
      const bool is_later = other > request && std::binary_search(open.begin(), open.end(), other);
      return is_later || facts->symptom().Involves(trace[other]);
    };
    FindRivals(request, is_covered, facts);
  }
}

}  // namespace gyre
