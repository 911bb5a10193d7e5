// Facts about responses that a node could not justify: it reported success although one of its own requests got no
// response.
#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "sim/base/check.h"
#include "sim/faults/fault_names.h"
#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr Duration kMinSilence = Milliseconds(150);  // a longer wait suggests a timeout, not a slow response

// The end of the request, or of its answer if it got one.
EventId FateOf(const Trace& trace, EventId request) {
  const EventId answer = trace[request].answer;
  return answer != kNoEvent && trace[answer].end != kNoEvent ? trace[answer].end : trace[request].end;
}

void BreakSilence(const Fact& fact, Remedies* remedies) {
  const Trace& trace = remedies->trace();
  const TraceEvent& request = trace[fact.earlier];
  if (fact.third != kNoEvent && trace[fact.third].text == "partition") return remedies->Healed(request.end);
  const size_t before = remedies->all().size();
  remedies->Hurried(fact.third);
  if (remedies->all().size() > before) return;
  EventId absence = kNoEvent;  // the last fault that stopped the receiver
  for (const char* f : {act_name::kKill, act_name::kPowerOff, act_name::kPause}) {
    const EventId fault = LastFault(trace, fact.event, f, request.peer);
    if (fault != kNoEvent && (absence == kNoEvent || fault > absence)) absence = fault;
  }
  remedies->Spares(absence, request.peer);
}

// Healing a partition fixes every operation that it affected, so this operation must be the relevant one.
void CheckSilence(const Fact& fact, CrossCheck* check) {
  const TraceEvent& request = check->facts.trace()[fact.earlier];
  if (!check->facts.symptom().Involves(request)) check->alike.LeftOut(request.root);
}

// event: an answer to a client; earlier: a request for that operation; third: its end, or that of its answer; amount:
// how often it was sent, if more than once.
constexpr Pattern kUnanswered{"unanswered", Pattern::Sort::kMishap, 10, BreakSilence, CheckSilence};

// A request and its retries.
struct Attempts {
  EventId first = kNoEvent;
  EventId fate = kNoEvent;  // of the attempt that got furthest
  int64_t count = 0;
  bool was_taken = false;
  bool was_lost = false;  // that attempt, or its answer
};

class Exchange {
 public:
  // REQUIRES: the client's request was answered.
  Exchange(const Trace& trace, EventId operation) : trace_(trace), operation_(operation) {
    const EventId answer = trace[operation].answer;
    CHECK(answer != kNoEvent);
    for (EventId id = operation; id < answer; ++id) {
      const TraceEvent& event = trace[id];
      if (event.root != operation || event.node != trace[answer].node) continue;
      if (event.kind == TraceEvent::Kind::kReceive) heard_.push_back(id);
      if (event.kind == TraceEvent::Kind::kSend && event.request == kNoEvent) asked_.push_back(id);
    }
  }

  // The last request that got no answer in time, while nothing else came for the operation either.
  std::optional<Attempts> Unanswered(const std::set<uint64_t>& answerable) const {
    for (auto last = asked_.rbegin(); last != asked_.rend(); ++last) {
      const auto repeats_it = [&](EventId other) { return trace_[other].repeats == *last; };
      if (std::any_of(asked_.rbegin(), last, repeats_it)) continue;
      if (trace_[*last].said.msg_id < 0 && !answerable.contains(trace_[*last].shape)) continue;
      const std::optional<Attempts> attempts = AttemptsUpTo(*last);
      if (!attempts.has_value()) continue;
      const auto next = std::upper_bound(heard_.begin(), heard_.end(), attempts->first);
      const EventId end = next == heard_.end() ? trace_[operation_].answer : *next;
      if (trace_[end].time - trace_[attempts->first].time >= kMinSilence) return attempts;
    }
    return std::nullopt;
  }

 private:
  // Nothing if one of them was answered in time.
  std::optional<Attempts> AttemptsUpTo(EventId last) const {
    Attempts attempts;
    for (EventId id = last; id != kNoEvent && id > operation_; id = trace_[id].repeats) {
      const EventId fate = FateOf(trace_, id);
      const bool was_taken = trace_[id].end != kNoEvent && trace_[trace_[id].end].kind == TraceEvent::Kind::kReceive;
      const bool was_answered = fate != trace_[id].end && trace_[fate].kind == TraceEvent::Kind::kReceive;
      if (was_answered && fate < trace_[operation_].answer) return std::nullopt;
      attempts = {id, was_taken || !attempts.was_taken ? fate : attempts.fate, attempts.count + 1,
                  was_taken || attempts.was_taken, false};
    }
    attempts.was_lost = attempts.fate != kNoEvent && trace_[attempts.fate].kind == TraceEvent::Kind::kDrop;
    return attempts;
  }

  const Trace& trace_;
  const EventId operation_;
  std::vector<EventId> asked_;  // the node's own requests for the operation
  std::vector<EventId> heard_;  // deliveries to the node for the operation
};

// The same request to another node, before the client had its answer; or kNoEvent.
EventId ToAnother(const Trace& trace, EventId request, EventId answer) {
  const TraceEvent& first = trace[request];
  for (EventId id = request; id < answer; ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind != TraceEvent::Kind::kSend || event.node != first.node) continue;
    if (event.said.content != first.said.content || event.peer == first.peer) continue;
    const bool went_to_all = event.time - first.time < kMinSilence || event.repeats != kNoEvent;
    return went_to_all ? kNoEvent : id;
  }
  return kNoEvent;
}

// Whether the node could have learned the request's outcome another way: by querying a service for the same key, from a
// message of the silent peer, or from the event that triggered its response.
bool HasFoundOut(const Trace& trace, EventId request, EventId answer) {
  const TraceEvent& asked = trace[request];
  const NamedValue* key = asked.said.Find("key");
  if (trace.IsServer(asked.peer) || key == nullptr) {
    return trace[answer].trigger != kNoEvent || std::any_of(&asked, &trace[answer], [&](const TraceEvent& event) {
             const bool is_news = event.kind == TraceEvent::Kind::kReceive && event.send > request;
             return is_news && event.node == asked.node && event.peer == asked.peer;
           });
  }
  return std::any_of(&asked + 1, &trace[answer], [&](const TraceEvent& event) {
    const NamedValue* other = event.said.Find("key");
    return event.kind == TraceEvent::Kind::kSend && event.node == asked.node && event.repeats == kNoEvent &&
           other != nullptr && other->value == key->value;
  });
}

void FindOfOperation(EventId operation, const std::set<uint64_t>& answerable, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const EventId answer = trace[operation].answer;
  const std::optional<Attempts> silent = Exchange(trace, operation).Unanswered(answerable);
  if (!silent.has_value() || trace[answer].said.type == "error") return;
  // A node whose request was only slow may have moved on for good reasons.
  if (silent->fate != kNoEvent && !silent->was_lost && silent->fate > answer) return;
  const TraceEvent& request = trace[silent->first];
  // A request that arrived promptly and simply got no response has no delivery worth reporting.
  const bool is_plain = silent->was_taken && silent->fate == request.end && silent->fate < answer;
  Fact fact{answer, silent->first, is_plain ? kNoEvent : silent->fate, {}, {}, silent->count > 1 ? silent->count : 0};
  if (ToAnother(trace, silent->first, answer) == kNoEvent && !HasFoundOut(trace, silent->first, answer)) {
    facts->Note(kUnanswered, {request.shape}, fact);
  }
}

}  // namespace

void FindAnswers(RunFacts* facts) {
  const Trace& trace = facts->trace();
  std::set<uint64_t> answerable;  // shapes of messages
  for (const TraceEvent& event : trace.events) {
    if (event.kind == TraceEvent::Kind::kSend && event.answer != kNoEvent) answerable.insert(event.shape);
  }
  for (EventId id = 0; id < facts->horizon(); ++id) {
    if (trace[id].root == id && trace[id].answer != kNoEvent) FindOfOperation(id, answerable, facts);
  }
}

}  // namespace gyre
