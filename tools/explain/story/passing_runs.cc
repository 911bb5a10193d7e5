// Two runs differ in most times, ids and values. So events are compared by their shape: their words without digits.
#include "tools/explain/story/passing_runs.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/plain_words.h"
#include "tools/base/console.h"
#include "tools/explain/story/phrases.h"
#include "tools/explain/story/report_events.h"
#include "tools/explain/story/stack_words.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxExtraEvents = 24;
constexpr size_t kMaxMissingEvents = 4;
constexpr size_t kWordsOfRequestShape = 5;
constexpr Duration kLastSecond = Seconds(1);
constexpr size_t kEventColumns = 50;

struct ShapedEvent {
  int64_t time = 0;
  ReportEvent::Kind kind = ReportEvent::Kind::kLog;
  uint32_t number = 0;
};

// The first event of each shape.
using EventShapes = std::map<std::string, ShapedEvent>;

std::string ShapeOfCall(const ServiceCall& call) {
  // A call that is pending at the end of one run has a response in a longer run.
  const bool is_normal = !call.has_failed() || call.outcome == ServiceCall::Outcome::kNoResponse;
  return Concat(call.from, ">", call.to, " ", ShapeOfText(call.request, kWordsOfRequestShape),
                is_normal ? "" : Concat(static_cast<int>(call.outcome)));
}

EventShapes ShapesOf(const Evidence& run, Instant from, Instant to) {
  using Kind = ReportEvent::Kind;
  EventShapes shapes;
  const auto is_within = [&](int64_t time) { return from.ns() <= time && time <= to.ns(); };
  for (uint32_t i = 0; i < run.log().size(); ++i) {
    const LogLine& line = run.log()[i];
    if (!is_within(line.time.ns()) || absl::ascii_isblank(static_cast<unsigned char>(line.text[0]))) continue;
    shapes.try_emplace(Concat(line.node, " ", PlainWordsOf(AsText(line))), ShapedEvent{line.time.ns(), Kind::kLog, i});
  }
  for (uint32_t i = 0; i < run.calls().calls.size(); ++i) {
    const ServiceCall& call = run.calls().calls[i];
    if (is_within(call.sent)) shapes.try_emplace(ShapeOfCall(call), ShapedEvent{call.sent, Kind::kCall, i});
  }
  const Trace& trace = *run.trace();
  for (auto i = static_cast<uint32_t>(trace.FirstSent(from.ns())); i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if (m.is_packet || !is_within(m.sent) || trace.IsClient(m.from) || trace.IsClient(m.to)) continue;
    shapes.try_emplace(Concat(m.from, "-", trace.types[m.type]), ShapedEvent{m.sent, Kind::kMessage, i});
  }
  return shapes;
}

ReportEvent ToReportEvent(const ShapedEvent& event, const Evidence& run) {
  if (event.kind == ReportEvent::Kind::kLog) return LogEvent(event.number, run);
  if (event.kind == ReportEvent::Kind::kCall) return CallEvent(event.number, run);
  return MessageEvent(event.number, Story(), run);
}

// The shapes of `ours` that `theirs` lacks, in order of time.
std::vector<std::pair<std::string, ShapedEvent>> ShapesOnlyIn(const EventShapes& ours, const EventShapes& theirs,
                                                              const Evidence& run) {
  std::vector<std::pair<std::string, ShapedEvent>> only;
  for (const auto& [shape, event] : ours) {
    if (theirs.contains(shape)) continue;
    const bool is_log = event.kind == ReportEvent::Kind::kLog;
    if (is_log && PlainWordsOf(run.log()[event.number].text).empty()) continue;
    if (!is_log || !run.RepeatsMessage(run.log()[event.number])) only.emplace_back(shape, event);
  }
  std::ranges::sort(
      only, {}, [](const auto& each) { return std::tuple(each.second.time, each.second.kind, each.second.number); });
  return only;
}

// Calls `visit` with the time, the message, and whether that is the time of sending.
template <typename Visit>
void VisitEventsOfTargets(const Evidence& run, const FaultSpan& fault, Visit visit) {
  const Trace& trace = *run.trace();
  std::vector<bool> is_target;
  is_target.reserve(trace.endpoints.size());
  for (const TraceEndpoint& endpoint : trace.endpoints) is_target.push_back(Targets(fault, endpoint.name));
  for (auto i = static_cast<uint32_t>(trace.FirstSent(trace.main_start.ns())); i < trace.messages.size(); ++i) {
    const TraceMessage& m = trace.messages[i];
    if ((m.is_packet && m.size == 0) || run.IsInternal(i) || !(is_target[m.from] || is_target[m.to])) continue;
    visit(Instant(m.sent), i, true);
    if (m.fate == Fate::kTaken) visit(Instant(m.ended), i, false);
  }
}

std::string NameOfMessage(uint32_t number, const Evidence& run) {
  const TraceMessage& m = run.trace()->messages[number];
  const uint32_t call = run.calls().CallOf(number);
  if (call == kNoCall || run.calls().calls[call].is_opaque()) {
    if (m.is_packet) return Concat("a packet [", LabelOf(*run.trace(), number, run.BodyOf(number)), "]");
    return run.trace()->types[m.type].empty() ? "a message" : run.trace()->types[m.type];
  }
  const ServiceCall& decoded = run.calls().calls[call];
  return Concat(m.from == decoded.from ? "" : "the response to ",
                Shortened(JoinedLines(decoded.request), kEventColumns));
}

}  // namespace

Experiments CompareWithPassing(const Story& story, const Evidence& failing, const std::vector<PassingRun>& passing) {
  Experiments result;
  if (passing.empty() || story.moments.empty()) return result;
  const Instant end = story.moments.back().time;
  const PassingRun& nearest = passing[0];
  result.without = nearest.without;
  result.from = nearest.from;
  std::vector<EventShapes> theirs;
  theirs.reserve(passing.size());
  for (const PassingRun& run : passing) theirs.push_back(ShapesOf(*run.evidence, Instant(), Instant::Max()));
  const EventShapes since = ShapesOf(*nearest.evidence, nearest.from, Instant::Max());

  for (const auto& [shape, event] : ShapesOnlyIn(ShapesOf(failing, nearest.from, end), since, failing)) {
    if (event.kind == ReportEvent::Kind::kLog && event.number >= story.first_dying_line) continue;
    // The passing run may only have ended too early for this event.
    if (event.time >= nearest.evidence->trace()->end - kLastSecond.ns() && theirs[0].contains(shape)) continue;
    result.extra.emplace_back(ToReportEvent(event, failing)).novelty = 1;
    for (const EventShapes& other : theirs) result.extra.back().novelty += other.contains(shape) ? 0u : 1u;
  }
  std::ranges::stable_sort(result.extra, std::greater(), &ReportEvent::novelty);
  result.extra.resize(std::min(result.extra.size(), kMaxExtraEvents));
  std::ranges::stable_sort(result.extra, {}, &ReportEvent::time);

  const Evidence& other = *nearest.evidence;
  const EventShapes ours = ShapesOf(failing, nearest.from, Instant::Max());
  for (const auto& [shape, event] : ShapesOnlyIn(ShapesOf(other, nearest.from, end), ours, other)) {
    if (result.missing.size() < kMaxMissingEvents)
      result.missing.emplace_back(ToReportEvent(event, other)).connection = 0;
  }
  return result;
}

std::vector<Instant> EventTimesOf(const Evidence& run, const FaultSpan& fault) {
  std::set<Instant> times;
  VisitEventsOfTargets(run, fault, [&](Instant time, uint32_t, bool) { times.insert(time); });
  return {times.begin(), times.end()};
}

ProgramEvent ProgramEventAt(Instant time, const Evidence& run, const FaultSpan& fault) {
  ProgramEvent event = {time, ""};
  VisitEventsOfTargets(run, fault, [&](Instant at, uint32_t number, bool is_send) {
    if (at != time || !event.text.empty()) return;
    const TraceMessage& m = run.trace()->messages[number];
    const std::string& from = run.trace()->endpoints[m.from].name;
    const std::string& to = run.trace()->endpoints[m.to].name;
    const std::string name = EscapeForTerminal(NameOfMessage(number, run));
    event.text = is_send ? Concat(from, " sends ", name, " to ", to) : Concat(to, " receives ", name, " from ", from);
    // A server usually sends all responses from one place, so the code of the request says more.
    const uint32_t call = run.calls().CallOf(number);
    if (call != kNoCall) event.source = CallEvent(call, run).source;
    if (event.source.empty()) event.source = SourceOfPacket(number, run);
  });
  return event;
}

}  // namespace gyre
