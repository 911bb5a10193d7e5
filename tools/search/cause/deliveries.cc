// Facts about the fate of messages: reordered, duplicated, lost or delayed.
#include <algorithm>

#include "tools/search/cause/facts.h"

namespace gyre {
namespace {

constexpr size_t kMaxOvertakers = 6;  // of one message
constexpr size_t kLookBack = 64;      // deliveries to search for them
// A message is late if it takes this many times as long as the fastest quarter, and at least kMinLate.
constexpr int64_t kTimesLate = 12;
constexpr Duration kMinLate = Milliseconds(20);

void PutInOrder(const Fact& fact, Remedies* remedies) { remedies->InOrder(fact.event, fact.earlier); }
void CheckOrder(const Fact& fact, CrossCheck* check) {
  if (fact.earlier == kNoEvent) return;
  check->alike.HeldBack(fact.earlier, fact.event);
  check->shams.RightAfter(fact.event, fact.earlier);
}
void DeliverInTime(const Fact& fact, Remedies* remedies) { remedies->InTime(fact.event); }

// An immediate response would shift all later operations of its client, so it is delivered as late as possible.
void AskOnce(const Fact& fact, Remedies* remedies) {
  const size_t before = remedies->all().size();
  remedies->JustInTime(fact.third, remedies->trace()[fact.event].send);
  if (remedies->all().size() == before) remedies->Hurried(fact.third);
  remedies->OnlyThis(fact.earlier);
}
void HurryEvent(const Fact& fact, Remedies* remedies) { remedies->Hurried(fact.event); }

// event: a delivery; earlier: that of a later message of the same sender.
constexpr Pattern kOvertaken{"overtaken", Pattern::Sort::kMishap, 4, PutInOrder, CheckOrder, Pattern::Proof::kTied};
// The same; third: the line that the node logged on reading it.
constexpr Pattern kOvertakenAndLogged{"overtaken", Pattern::Sort::kMishap, 7, PutInOrder,
                                      CheckOrder,  Pattern::Proof::kTied};
// event, earlier: the deliveries of a message that the network has duplicated.
constexpr Pattern kTwice{"twice", Pattern::Sort::kMishap, 7,
                         [](const Fact& fact, Remedies* remedies) { remedies->Once(fact.event); },
                         [](const Fact& fact, CrossCheck* check) { check->alike.OnlyCopy(fact.event); }};
// event, earlier: the deliveries of a request that was sent again; third: the end of the first answer.
constexpr Pattern kAskedAgain{"asked-again",
                              Pattern::Sort::kMishap,
                              6,
                              AskOnce,
                              [](const Fact& fact, CrossCheck* check) { check->alike.OnlyThis(fact.event); },
                              Pattern::Proof::kRepeated};
// event: a drop.
constexpr Pattern kLostForGood{"lost-for-good",
                               Pattern::Sort::kMishap,
                               4,
                               DeliverInTime,
                               [](const Fact& fact, CrossCheck* check) { check->alike.Belated(fact.event); },
                               Pattern::Proof::kUnusual};
// event: a delivery.
constexpr Pattern kLate{"late", Pattern::Sort::kMishap, 2, HurryEvent, nullptr, Pattern::Proof::kContrast};
// event: the late delivery of a message that is older than a request; earlier: the answer to that request.
constexpr Pattern kOldNews{"old-news", Pattern::Sort::kMishap, 6, HurryEvent};
// event: the end of a message that followed from a request; earlier: the answer to that request.
constexpr Pattern kAnsweredEarly{"answered-early", Pattern::Sort::kMishap, 3, HurryEvent,
                                 nullptr,          Pattern::Proof::kStrict};

Duration LeastLate(const Trace& trace) {
  std::vector<Duration> delays;
  for (const TraceEvent& event : trace.events) {
    if (event.kind != TraceEvent::Kind::kReceive || !trace.IsBetweenNodes(event)) continue;
    delays.push_back(event.time - trace[event.send].time);
  }
  if (delays.empty()) return kMinLate;
  const auto quarter = delays.begin() + static_cast<std::ptrdiff_t>(delays.size() / 4);
  std::nth_element(delays.begin(), quarter, delays.end());
  return std::max(*quarter * kTimesLate, kMinLate);
}

// `taken`: the node's deliveries before this one.
void FindOvertakers(EventId id, const std::vector<EventId>& taken, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const TraceEvent& late = trace[id];
  size_t found = 0;
  for (size_t i = taken.size(); i-- > 0 && taken[i] > late.send && taken.size() - i <= kLookBack;) {
    const TraceEvent& other = trace[taken[i]];
    if (other.peer != late.peer || other.send <= late.send) continue;
    if (++found > kMaxOvertakers && !facts->symptom().Involves(other)) continue;
    facts->Note(kOvertaken, {late.shape, other.shape}, {id, taken[i]});
  }
}

void FindRepeatedRequest(EventId id, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const EventId send = trace[id].send;
  // Two reads of a key are separate requests, not a retry.
  if (trace[send].repeats == kNoEvent || trace[send].said.type == "read") return;
  EventId before = trace[send].repeats;
  const auto was_taken = [&](EventId each) {
    return trace[each].end != kNoEvent && trace[trace[each].end].kind == TraceEvent::Kind::kReceive;
  };
  while (before != kNoEvent && !was_taken(before)) before = trace[before].repeats;
  if (before == kNoEvent) return;
  const TraceEvent& first = trace[before];
  const bool is_unanswered = first.answer == kNoEvent || trace[first.answer].end == kNoEvent;
  if (is_unanswered || first.end > send) return;
  const EventId answered = trace[first.answer].end;
  // A heartbeat repeats even though it got a response.
  if (answered < send && trace[answered].kind == TraceEvent::Kind::kReceive) return;
  facts->Note(kAskedAgain, {first.shape}, {id, first.end, answered});
}

// Whether the same request went to another node, which had answered it by then.
bool HasQuorum(const Trace& trace, EventId request, EventId answer) {
  const TraceEvent& send = trace[request];
  return std::any_of(&trace[send.root], &trace[answer], [&](const TraceEvent& other) {
    const bool is_same = other.kind == TraceEvent::Kind::kSend && other.said.content == send.said.content;
    return is_same && other.node == send.node && other.answer != kNoEvent && trace[other.answer].end < answer;
  });
}

void FindOfMessage(EventId id, bool is_repeated, Duration late, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const TraceEvent& send = trace[id];
  const TraceEvent& end = trace[send.end];
  if (end.kind == TraceEvent::Kind::kReceive) {
    if (end.time - send.time >= late) facts->Note(kLate, {send.shape}, {send.end});
  } else if (send.request == kNoEvent && !is_repeated) {
    facts->Note(kLostForGood, {end.shape}, {send.end});
  }
  if (send.root == kNoEvent || send.request != kNoEvent || trace[send.root].said.type == "read") return;
  const EventId answer = trace[send.root].answer;
  if (answer >= send.end || trace[answer].said.type == "error") return;
  const EventId wrong = facts->symptom().wrong;
  if (wrong != kNoEvent && !facts->symptom().Involves(send)) return;
  // The update matters only at the node that gave the wrong response.
  if (wrong != kNoEvent && trace.IsServer(send.peer) && send.peer != trace[wrong].node) return;
  if (!facts->symptom().carriers.empty()) return;  // an element may be passed on after the answer
  // A node that retries has waited.
  if (is_repeated || send.repeats != kNoEvent || HasQuorum(trace, id, answer)) return;
  facts->Note(kAnsweredEarly, {send.shape, trace[answer].shape}, {send.end, answer});
}

void FindOldNews(EventId answer, Duration late, RunFacts* facts) {
  const Trace& trace = facts->trace();
  const TraceEvent& event = trace[answer];
  if (event.trigger == kNoEvent || event.root == kNoEvent) return;
  const TraceEvent& news = trace[event.trigger];
  if (news.send < event.root && news.time - trace[news.send].time >= late) {
    facts->Note(kOldNews, {event.shape, news.shape}, {event.trigger, answer});
  }
}

}  // namespace

void FindDeliveries(RunFacts* facts) {
  const Trace& trace = facts->trace();
  const Duration late = LeastLate(trace);
  std::vector<bool> is_repeated(trace.size());
  for (const TraceEvent& event : trace.events) {
    if (event.repeats != kNoEvent) is_repeated[event.repeats] = true;
  }
  std::vector<std::vector<EventId>> taken(trace.endpoints.size());
  for (EventId id = 0; id < facts->horizon(); ++id) {
    const TraceEvent& event = trace[id];
    if (event.kind == TraceEvent::Kind::kSend && trace.IsClient(event.peer)) FindOldNews(id, late, facts);
    if (event.kind == TraceEvent::Kind::kSend && trace.IsBetweenNodes(event) && event.end != kNoEvent) {
      FindOfMessage(id, is_repeated[id], late, facts);
    }
    if (event.kind == TraceEvent::Kind::kLog && event.trigger != kNoEvent && trace[event.trigger].is_overtaken) {
      facts->Note(kOvertakenAndLogged, {event.shape}, {event.trigger, OvertakerOf(trace, event.trigger), id});
    }
    if (event.kind != TraceEvent::Kind::kReceive || !trace.IsBetweenNodes(event)) continue;
    const TraceEvent& send = trace[event.send];
    if (send.kind == TraceEvent::Kind::kPacket) continue;
    if (send.end != id) {
      facts->Note(kTwice, {event.shape}, {id, send.end});
      continue;
    }
    FindOvertakers(id, taken[event.node], facts);
    FindRepeatedRequest(id, facts);
    taken[event.node].push_back(id);
  }
}

}  // namespace gyre
