// Facts about faults: what a node had just answered when it was killed, or when it lost power.
#include <algorithm>
#include <cstdlib>

#include "sim/faults/fault_names.h"
#include "sim/faults/nemesis.h"
#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr Duration kSoon = Milliseconds(250);
static_assert(kSoon < kPostponed);

// Excludes the node from the fault, or otherwise all nodes, because the other targets may fail in the same way.
void Spare(EventId fault, uint32_t node, Remedies* remedies) {
  remedies->Spares(fault, node);
  remedies->Without(fault);
}

void SpareDeath(const Fact& fact, Remedies* remedies) {
  Spare(FaultOfDeath(remedies->trace(), fact.event), remedies->trace()[fact.event].node, remedies);
}

// Only postponing the kill shows that its timing relative to a message matters. A kill near the end of the run cannot
// be postponed.
void PostponeDeath(const Fact& fact, Remedies* remedies) {
  const size_t before = remedies->all().size();
  remedies->Later(FaultOfDeath(remedies->trace(), fact.event));
  if (remedies->all().size() == before) SpareDeath(fact, remedies);
}

// A node that is only paused for the same time loses no state. Later restarts may do the same harm, so they are removed
// too.
void PauseInstead(const Fact& fact, Remedies* remedies) {
  remedies->Paused(fact.event, remedies->trace()[fact.event].node);
}
void KeepWrites(const Fact& fact, Remedies* remedies) {
  const Trace& trace = remedies->trace();
  std::vector<EventId> decisions;
  for (EventId id = fact.event; id-- > 0 && trace[id].time + kSoon >= trace[fact.event].time;) {
    if (trace[id].kind == TraceEvent::Kind::kDecision && trace[id].text == "disk") decisions.push_back(id);
  }
  remedies->Default("nothing-lost", decisions);
}

// event: a death; earlier: an answer that the node had just given.
constexpr Pattern kDiedAfter{"died-after", Pattern::Sort::kMishap, 3, PostponeDeath,
                             [](const Fact& fact, CrossCheck* check) { PauseInstead(fact, &check->alike); }};
// event: the finding that says what a power failure took; earlier: an answer that the node had given.
constexpr Pattern kLostWrites{"lost-writes", Pattern::Sort::kMishap, 7, KeepWrites, nullptr, Pattern::Proof::kDirect};

void NoteDeath(EventId id, RunFacts* facts) {
  const Trace& trace = facts->trace();
  bool is_last = true;
  for (EventId before = id; before-- > 0 && trace[before].time + kSoon >= trace[id].time;) {
    const TraceEvent& sent = trace[before];
    if (sent.kind != TraceEvent::Kind::kSend || sent.node != trace[id].node || sent.root == kNoEvent) continue;
    const bool is_own = facts->symptom().Involves(sent);
    if (sent.said.type == "error" || sent.request == kNoEvent) continue;
    if (!is_own && trace[sent.root].said.type == "read") continue;
    if (std::exchange(is_last, false) || is_own) facts->Note(kDiedAfter, {}, {id, before});
    if (is_own) return;
  }
}

}  // namespace

void FindFaults(RunFacts* facts) {
  const Trace& trace = facts->trace();
  // By node: the last answer for one of the failure's operations.
  std::vector<EventId> answers(trace.endpoints.size(), kNoEvent);
  for (EventId id = 0; id < facts->horizon(); ++id) {
    const TraceEvent& event = trace[id];
    if (event.node >= answers.size() || !trace.IsServer(event.node)) continue;
    const bool is_answer = event.kind == TraceEvent::Kind::kSend && event.request != kNoEvent;
    if (is_answer && facts->symptom().Involves(event)) answers[event.node] = id;
    if (event.kind == TraceEvent::Kind::kDeath) NoteDeath(id, facts);
    const Json details = event.kind == TraceEvent::Kind::kFinding ? DetailsOf(event) : Json();
    if (const Json* what = details.Find("what"); what != nullptr && *what == "power")
      facts->Note(kLostWrites, {}, {id, std::exchange(answers[event.node], kNoEvent)});
  }
}

}  // namespace gyre
