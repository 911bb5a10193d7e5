// Tells a violated property by the events that its check has named.
#include <algorithm>

#include "tools/base/console.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/tellers.h"
#include "tools/explain/words/event_words.h"
#include "tools/trace/chains.h"

namespace gyre {
namespace {

constexpr size_t kMaxEventMoments = 6;
constexpr size_t kWitnessColumns = 160;
constexpr size_t kCausesOfEvent = 4;

// Puts the event into the timeline and the diagram, with the messages that led to it.
void AddToTimeline(const Json& event, const Evidence& evidence, Story* story) {
  const Trace& trace = *evidence.trace();
  const int64_t time = event.IntField("time_ns");
  const uint32_t node = trace.EndpointOf(event.StringField("node"));
  if (node == kNoEndpoint) return;
  const auto require = [&](ReportEvent row) {
    row.relevance = relevance::kRequired;
    story->named_events.push_back(std::move(row));
  };
  const std::string& kind = event.StringField("kind");
  const auto number = static_cast<uint32_t>(event.IntField("id"));
  if (kind == "request" && evidence.calls().CallOf(number) != kNoCall) {
    const uint32_t call = evidence.calls().CallOf(number);
    std::ranges::copy_if(evidence.calls().calls[call].packets, std::back_inserter(story->messages),
                         [&](uint32_t packet) { return trace.messages[packet].size > 0; });
    story->named_calls.insert(call);
    return require(CallEvent(call, evidence));
  }
  if (event.Find("id") != nullptr && number < trace.messages.size()) {
    story->messages.push_back(number);
    require(MessageEvent(number, *story, evidence));
  }
  const std::vector<uint32_t> causes = CausesOf(trace, node, time, kCausesOfEvent);
  story->messages.insert(story->messages.end(), causes.begin(), causes.end());
}

}  // namespace

bool TellEvents(const Anomaly& anomaly, const Evidence& evidence, Story* story) {
  const Json* named = anomaly.witness.Find("events");
  if (named == nullptr || !named->is_array()) return false;
  TellPlainly(anomaly, evidence, story);
  const Json::Array& events = named->AsArray();
  for (size_t i = 0; i < events.size(); ++i) {
    if (evidence.trace() != nullptr) AddToTimeline(events[i], evidence, story);
    if (i >= kMaxEventMoments / 2 && i + kMaxEventMoments / 2 < events.size()) continue;
    story->moments.push_back({Instant(events[i].IntField("time_ns")), Moment::Kind::kOperation,
                              EscapeForTerminal(EventInWords(events[i], kWitnessColumns))});
    story->subject = events[i].StringField("node");
  }
  std::ranges::stable_sort(story->moments, {}, &Moment::time);
  for (Moment& moment : story->moments)
    moment.kind = &moment == &story->moments.back() ? Moment::Kind::kWrong : Moment::Kind::kOperation;
  return true;
}

}  // namespace gyre
