// gyre does not know the format of the nodes' messages, so it searches them for tokens. A *probe* is one write, such as
// key 3 with value 7, and the time of its invocation. A later message carries the write if it has all of these tokens.
//
// Gossip repeats a value thousands of times, and small numbers match by accident. So a message counts most if it is the
// first of its type to carry the value on its link, and if the network dropped, duplicated or reordered it. It brings
// along its response and the message that it overtook. The report has the best of them, within a fixed budget.
#include "tools/explain/story/follow_values.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "sim/base/probe.h"
#include "sim/history/packet_text.h"
#include "tools/explain/story/damage.h"
#include "tools/trace/delivery_order.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kTrailEvents = 52;  // leaves room for faults in a report of 60 events
constexpr size_t kMinTrailEvents = 6;
constexpr size_t kMaxWriters = 3;
constexpr size_t kMaxProbes = 12;
constexpr size_t kMaxScannedMessages = 20'000;  // after each write, and before the failure
constexpr size_t kMaxScannedBytes = 64 << 20;

// The first message that carries a value on a link has a score of 1.
constexpr double kMinTrailScore = 0.2;
constexpr double kScoreForStory = 0.7;
constexpr double kScoreForDisturbed = 0.5;
constexpr double kScoreForKeyOnly = 0.4;
constexpr double kScoreForRequired = 10;

struct ValueProbe {
  std::vector<std::string> tokens;
  Instant since;
  double weight = 1;
};

class ValueFollower {
 public:
  // REQUIRES: the story has moments, and the evidence has a trace.
  ValueFollower(const Story& story, const Evidence& evidence)
      : story_(story), evidence_(evidence), trace_(*evidence.trace()), end_(story.moments.back().time) {}

  ValueTrail Follow() {
    trail_.operations = story_.operations;
    if (evidence_.config().network.duplicate.num > 0 || !evidence_.config().overrides.empty())
      trail_.second_deliveries = SecondDeliveries(trace_);
    AddProbes();
    ScoreCarriers();
    ScoreDisturbed();
    ScoreNeighbors();
    ScoreStory();
    ScoreLines();
    Choose();
    return std::move(trail_);
  }

 private:
  using Link = std::tuple<uint32_t, uint32_t, uint16_t, Fate>;

  Link LinkOf(uint32_t number) const {
    const TraceMessage& m = trace_.messages[number];
    return {m.from, IsOfClient(m) ? kNoEndpoint : m.to, m.type, m.fate};
  }
  bool IsOfClient(const TraceMessage& m) const {
    return !m.is_packet && (trace_.IsClient(m.from) || trace_.IsClient(m.to));
  }
  void Raise(uint32_t number, double score) {
    if (number != kNoMessageNumber && trace_.messages[number].sent <= end_.ns() && !evidence_.IsInternal(number))
      messages_[number] = std::max(messages_[number], score);
  }

  void AddProbe(ValueProbe probe) {
    const auto is_same = [&](const ValueProbe& other) {
      return other.tokens == probe.tokens && other.since <= probe.since;
    };
    if (probe.tokens.empty() || probes_.size() == kMaxProbes || std::any_of(probes_.begin(), probes_.end(), is_same))
      return;
    probes_.push_back(std::move(probe));
  }

  void AddProbes() {
    std::vector<uint32_t>& operations = trail_.operations;
    for (DamagedValue& value : DamagedValuesOf(story_.witness)) {
      const std::optional<uint32_t> writer = WriterOf(value.tokens, story_, evidence_);
      AddProbe({std::move(value.tokens), writer.has_value() ? evidence_.history()[*writer].time : Instant()});
      const bool is_new = writer.has_value() && std::count(operations.begin(), operations.end(), *writer) == 0;
      if (is_new && operations.size() < story_.operations.size() + kMaxWriters) operations.push_back(*writer);
    }
    std::sort(operations.begin(), operations.end());
    for (const std::string_view token : TokensOf(story_.assertion)) {
      if (HasDigit(token) && trace_.EndpointOf(token) == kNoEndpoint) AddProbe({{std::string(token)}, Instant()});
    }
    if (operations.empty() || !evidence_.OperationAt(operations[0]).command.empty()) return;
    ValueTokens keys;
    for (const Json& key : story_.keys) std::ranges::copy(ValueTokensOf(key), std::back_inserter(keys));
    for (const std::string& key : keys)
      AddProbe({{"key", key}, evidence_.history()[operations[0]].time, kScoreForKeyOnly});
    for (const uint32_t invoke : operations) {
      const Op& op = evidence_.history()[invoke];
      for (std::vector<std::string>& step : ArgumentsOf(op.value)) {
        const bool writes_key = step.size() > 1 && std::count(keys.begin(), keys.end(), step[0]) > 0;
        if (keys.empty() || writes_key) AddProbe({std::move(step), op.time});
      }
    }
  }

  bool IsDisturbed(uint32_t number) const {
    const TraceMessage& m = trace_.messages[number];
    return m.fate == Fate::kLost || m.sent_again || trail_.second_deliveries.contains(number) ||
           MessageThatOvertook(trace_, number) != kNoMessageNumber;
  }

  std::string TextOf(uint32_t number, BodyReader* bodies) const {
    const std::string_view body = bodies->Read(number).value_or("");
    PacketSummary packet;
    if (!trace_.messages[number].is_packet || !ParseSummary(body, &packet)) return std::string(body);
    // The story's requests are a better selection of the decoded packets.
    if (!story_.requests.empty() && evidence_.calls().CallOf(number) != kNoCall) return "";
    return evidence_.DecodedTextOf(number).value_or(TextIn(ContentOf(packet).start));
  }

  void ScoreCarriers() {
    const size_t end = trace_.FirstSent(end_.ns() + 1);
    std::set<size_t> starts = {end - std::min(end, kMaxScannedMessages)};
    for (const ValueProbe& probe : probes_) starts.insert(trace_.FirstSent(probe.since.ns()));
    std::map<std::pair<size_t, Link>, double> earlier;  // by probe
    BodyReader bodies(trace_);
    size_t bytes = 0;
    uint32_t number = 0;
    for (const size_t start : starts) {
      number = std::max(number, static_cast<uint32_t>(start));
      for (; number < std::min(end, start + kMaxScannedMessages) && bytes < kMaxScannedBytes; ++number) {
        const TraceMessage& m = trace_.messages[number];
        const auto applies = [&](const ValueProbe& probe) { return probe.since.ns() <= m.sent; };
        if (IsOfClient(m) || std::none_of(probes_.begin(), probes_.end(), applies)) continue;
        const std::string text = TextOf(number, &bodies);
        bytes += text.size();
        const std::vector<std::string_view> tokens = TokensWithoutIds(text);
        for (size_t i = 0; i < probes_.size(); ++i) {
          const double carrying = applies(probes_[i]) ? CarryingOf(tokens, probes_[i].tokens) : 0;
          if (carrying == 0) continue;
          PROBE("values: a message carries one");
          const double repetition = ++earlier[{i, LinkOf(number)}];
          const double score =
              1 / (repetition * repetition) + (IsDisturbed(number) ? kScoreForDisturbed / repetition : 0);
          Raise(number, score * carrying * probes_[i].weight);
        }
      }
    }
  }

  // A counter's value is a sum, which no message carries. Without a trail, the best leads are the last messages that
  // the network disturbed.
  void ScoreDisturbed() {
    if (!messages_.empty() || trace_.has_packets || !story_.named_events.empty()) return;
    const size_t end = trace_.FirstSent(end_.ns() + 1);
    std::map<std::pair<Link, bool>, double> later;
    for (auto i = static_cast<uint32_t>(end); i-- > end - std::min(end, kMaxScannedMessages);) {
      if (IsOfClient(trace_.messages[i]) || !IsDisturbed(i)) continue;
      PROBE("values: only disturbed messages");
      Raise(i, kScoreForDisturbed / ++later[{LinkOf(i), trail_.second_deliveries.contains(i)}]);
    }
  }

  void ScoreNeighbors() {
    std::erase_if(messages_, [](const auto& each) { return each.second < kMinTrailScore; });
    const std::map<uint32_t, double> carriers = messages_;
    for (const auto& [number, score] : carriers) {
      const TraceMessage& m = trace_.messages[number];
      if (m.is_packet) continue;
      Raise(MessageOvertakenBy(trace_, number), 0.8 * score);
      Raise(MessageThatOvertook(trace_, number), 0.8 * score);
      Raise(m.cause, 0.5 * score);
    }
    for (uint32_t i = 0; i < trace_.messages.size(); ++i) {
      const auto request = trace_.messages[i].is_response ? carriers.find(trace_.messages[i].cause) : carriers.end();
      if (request != carriers.end()) Raise(i, (IsDisturbed(i) ? 1 : 0.6) * request->second);
    }
  }

  void ScoreStory() {
    std::map<Link, double> later;
    for (size_t i = story_.messages.size(); i-- > 0;) {
      const uint32_t number = story_.messages[i];
      const bool is_required = IsOfClient(trace_.messages[number]);
      messages_[number] +=
          is_required ? kScoreForRequired : std::max(kScoreForStory / ++later[LinkOf(number)], kMinTrailScore);
    }
    for (const RequestTrace& request : story_.requests) {
      for (const CallSpan& span : request.spans) {
        for (const uint32_t packet : evidence_.calls().calls[span.call].packets) messages_.erase(packet);
      }
    }
  }

  void ScoreLines() {
    const std::vector<LogLine>& log = evidence_.log();
    double later = 0;
    for (size_t i = story_.lines.size(); i-- > 0;) {
      const bool is_required = !story_.requests.empty() || log[story_.lines[i]].is_known;
      lines_[story_.lines[i]] = is_required ? kScoreForRequired : std::max(1 / (1 + later++ / 4), kMinTrailScore);
    }
    std::map<std::tuple<size_t, uint32_t, uint32_t>, double> earlier;  // by probe, node and kind of line
    for (uint32_t i = 0; i < log.size() && log[i].time < end_ && story_.requests.empty(); ++i) {
      const std::vector<std::string_view> tokens = TokensWithoutIds(log[i].text);
      for (size_t probe = 0; probe < probes_.size(); ++probe) {
        if (log[i].time < probes_[probe].since || CarryingOf(tokens, probes_[probe].tokens) < 1) continue;
        const double score = kScoreForStory * probes_[probe].weight / ++earlier[{probe, log[i].node, log[i].alike}];
        if (score < kMinTrailScore || evidence_.RepeatsMessage(log[i])) continue;
        PROBE("values: a log line carries one");
        lines_[i] += score;
      }
    }
  }

  void Choose() {
    size_t used = 2 * trail_.operations.size();
    for (const RequestTrace& request : story_.requests) used += request.spans.size();
    const size_t budget = std::max(kTrailEvents - std::min(used, kTrailEvents), kMinTrailEvents);
    std::vector<std::tuple<double, bool, uint32_t>> ranked;  // the negated score, whether it is a line, and its number
    for (const auto& [number, score] : messages_) ranked.emplace_back(-score, false, number);
    for (const auto& [number, score] : lines_) ranked.emplace_back(-score, true, number);
    std::sort(ranked.begin(), ranked.end());
    std::set<uint32_t> chosen;
    for (const auto& [rank, is_line, number] : ranked) {
      if (-rank < (chosen.size() + trail_.lines.size() < budget ? kMinTrailScore : kScoreForRequired)) break;
      if (is_line) {
        trail_.lines.push_back(number);
        continue;
      }
      chosen.insert(number);
      const TraceMessage& m = trace_.messages[number];
      if (m.is_response && !m.is_packet && !trace_.IsClient(m.to)) chosen.insert(m.cause);
    }
    trail_.messages.assign(chosen.begin(), chosen.end());
    std::sort(trail_.lines.begin(), trail_.lines.end());
  }

  const Story& story_;
  const Evidence& evidence_;
  const Trace& trace_;
  const Instant end_;
  std::vector<ValueProbe> probes_;
  std::map<uint32_t, double> messages_;  // scores
  std::map<uint32_t, double> lines_;
  ValueTrail trail_;
};

}  // namespace

ValueTrail FollowValues(const Story& story, const Evidence& evidence) {
  if (evidence.trace() == nullptr || story.moments.empty()) return {story.operations, story.messages, story.lines, {}};
  return ValueFollower(story, evidence).Follow();
}

}  // namespace gyre
