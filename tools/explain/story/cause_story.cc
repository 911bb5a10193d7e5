#include "tools/explain/story/cause_story.h"

#include <algorithm>
#include <cstdlib>

#include "sim/base/concat.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/fault_moments.h"
#include "tools/explain/story/pause_story.h"
#include "tools/explain/story/tellers.h"

namespace gyre {
namespace {

constexpr size_t kMaxAncestors = 3;  // messages that led to a blamed one
constexpr size_t kMaxFollowers = 4;
constexpr size_t kLinesAtCause = 6;  // before it, and as many after it
constexpr size_t kMaxOperationMessages = 16;
constexpr size_t kMaxTurningPointMessages = 10;
constexpr Duration kAroundCause = Seconds(1);

// Ids count each sender's messages, so two runs have the same ids until they diverge.
uint32_t MessageWithId(const Trace& trace, uint64_t id, int64_t sent) {
  const std::vector<TraceMessage>& messages = trace.messages;
  for (size_t i = trace.FirstSent(sent); i < messages.size() && messages[i].sent == sent; ++i) {
    if (messages[i].id == id) return static_cast<uint32_t>(i);
  }
  return kNoMessageNumber;
}

// Adds the message, the messages that caused it, and the messages that its receiver sent in response.
void AddWithNeighbours(const Trace& trace, uint32_t number, std::vector<uint32_t>* numbers) {
  const std::vector<TraceMessage>& messages = trace.messages;
  numbers->push_back(number);
  if (messages[number].is_packet) return;
  uint32_t before = messages[number].cause;
  for (size_t i = 0; i < kMaxAncestors && before != kNoMessageNumber; ++i, before = messages[before].cause) {
    numbers->push_back(before);
  }
  const size_t end = trace.FirstSent(messages[number].ended + kReaction.ns());
  size_t followers = 0;
  for (size_t i = trace.FirstSent(messages[number].ended); i < end; ++i) {
    if (messages[i].read == number && ++followers <= kMaxFollowers) numbers->push_back(static_cast<uint32_t>(i));
  }
}

void SortUnique(std::vector<uint32_t>* numbers) {
  std::sort(numbers->begin(), numbers->end());
  numbers->erase(std::unique(numbers->begin(), numbers->end()), numbers->end());
}

void AddBlamedMessages(const Blame& blame, const Trace& trace, Story* story) {
  for (const std::optional<EventSummary>& seen :
       {std::optional(blame.changed), std::optional(blame.event), blame.earlier, blame.third, blame.trigger}) {
    if (!seen.has_value() || seen->peer.empty()) continue;
    const uint32_t number = MessageWithId(trace, seen->message, seen->sent.ns());
    if (number == kNoMessageNumber) continue;
    AddWithNeighbours(trace, number, &story->messages);
    const auto is = [&](const EventSummary& other) { return !other.peer.empty() && other.message == seen->message; };
    if (is(blame.event) || is(blame.changed)) story->blamed.push_back(number);
  }
  SortUnique(&story->messages);
  SortUnique(&story->blamed);
}

void AddLinesAround(const EventSummary& seen, const Evidence& evidence, Instant end, Story* story) {
  const std::vector<LogLine>& log = evidence.log();
  // Real servers log so much that nearby lines are rarely related.
  if (evidence.trace() != nullptr && evidence.trace()->has_packets && seen.kind != TraceEvent::Kind::kLog) return;
  const auto later = [](Instant time, const LogLine& line) { return time < line.time; };
  const auto at = static_cast<size_t>(std::upper_bound(log.begin(), log.end(), seen.time, later) - log.begin());
  for (size_t i = at - std::min(at, kLinesAtCause); i < std::min(at + kLinesAtCause, log.size()); ++i) {
    const bool is_near = std::abs((log[i].time - seen.time).ns()) <= kAroundCause.ns() && log[i].time <= end;
    if (is_near) story->lines.push_back(static_cast<uint32_t>(i));
  }
  SortUnique(&story->lines);
}

// Adds a moment for the deciding window, and the messages between nodes in that window. Prefers rare message types.
void AddTurningPoint(const TurningPoint& turn, const Evidence& evidence, Story* story) {
  const auto later = std::find_if(story->moments.begin(), story->moments.end(),
                                  [&](const Moment& moment) { return moment.time > turn.from; });
  if (later == story->moments.end()) return;
  const std::string words = Concat("The failure is decided within the next ", LengthInWords(turn.to - turn.from), ".");
  story->moments.insert(later, {turn.from, Moment::Kind::kCause, words});
  if (evidence.trace() == nullptr || evidence.trace()->has_packets) return;
  const Trace& trace = *evidence.trace();
  const std::vector<TraceMessage>& messages = trace.messages;
  std::vector<size_t> of_type(trace.types.size());
  for (const TraceMessage& message : messages) ++of_type[message.type];
  const auto is_client = [&](uint32_t endpoint) { return trace.endpoints[endpoint].role == NodeRole::kClient; };
  std::vector<uint32_t> sent;
  for (size_t i = trace.FirstSent(turn.from.ns()), end = trace.FirstSent(turn.to.ns()); i < end; ++i) {
    if (!is_client(messages[i].from) && !is_client(messages[i].to)) sent.push_back(static_cast<uint32_t>(i));
  }
  std::stable_sort(sent.begin(), sent.end(),
                   [&](uint32_t a, uint32_t b) { return of_type[messages[a].type] < of_type[messages[b].type]; });
  sent.resize(std::min(sent.size(), kMaxTurningPointMessages));
  story->messages.insert(story->messages.end(), sent.begin(), sent.end());
  SortUnique(&story->messages);
}

// Finds the operation in the other run that has the same request and the closest start time.
std::optional<uint32_t> SameOperation(const Op& op, const History& other) {
  std::optional<uint32_t> best;
  const auto distance = [&](uint32_t i) {
    return std::pair(std::abs((other[i].time - op.time).ns()), other[i].process != op.process);
  };
  for (uint32_t i = 0; i < other.size(); ++i) {
    const Op& each = other[i];
    if (each.type != OpType::kInvoke || each.process == kNemesis || each.f != op.f || each.value != op.value) continue;
    if (!best.has_value() || distance(i) < distance(*best)) best = i;
  }
  return best;
}

}  // namespace

void AddCause(const Cause& cause, const Evidence& evidence, Story* story) {
  story->cause = cause;
  if (cause.pauses.has_value()) return AddPauses(*cause.pauses, story);
  if (story->moments.empty() || cause.is_elsewhere) return;
  if (!cause.blame.has_value()) {
    const std::optional<TurningPoint>& turn = cause.turning_point;
    if (turn.has_value() && !cause.needs_no_luck()) AddTurningPoint(*turn, evidence, story);
    return;
  }
  const Blame& blame = *cause.blame;
  const Instant end = story->moments.back().time;
  // The experiment replaces the lost message and the rarest line.
  std::erase_if(story->moments, [](const Moment& moment) {
    return moment.kind == Moment::Kind::kFault || moment.kind == Moment::Kind::kLog;
  });
  for (const FaultSpan& fault : evidence.faults()) {
    const bool is_told = blame.event.kind == TraceEvent::Kind::kDeath && blame.event.time == fault.from;
    if (blame.changed.kind != TraceEvent::Kind::kFault || fault.from != blame.changed.time || is_told) continue;
    story->moments.push_back(MomentOfFault(fault));
  }
  for (const std::optional<EventSummary>& seen : {blame.earlier, std::optional(blame.event)}) {
    if (!seen.has_value() || seen->time > end || seen->kind == TraceEvent::Kind::kStart) continue;
    AddLinesAround(*seen, evidence, end, story);
    const bool is_operation = !seen->peer.empty() && seen->peer == seen->client;  // which has its own moment
    const std::string words = InWords(*seen);
    if (is_operation || words.empty()) continue;
    story->moments.push_back({seen->time, Moment::Kind::kCause, Concat(words, ".")});
  }
  std::stable_sort(story->moments.begin(), story->moments.end(),
                   [](const Moment& a, const Moment& b) { return a.time < b.time; });
  if (evidence.trace() != nullptr) AddBlamedMessages(blame, *evidence.trace(), story);
}

Story PassingStory(const Story& story, const Evidence& failing, const Evidence& passing) {
  Story other;
  other.subject = story.subject;
  Instant end = story.moments.empty() ? Instant() : story.moments.back().time;
  for (const uint32_t invoke : story.operations) {
    const std::optional<uint32_t> same = SameOperation(failing.history()[invoke], passing.history());
    if (!same.has_value()) continue;
    const Operation operation = passing.OperationAt(*same);
    other.operations.push_back(*same);
    end = std::max(end, operation.to);
    std::vector<uint32_t> messages = passing.MessagesOf(operation);
    messages.resize(std::min(messages.size(), kMaxOperationMessages));
    other.messages.insert(other.messages.end(), messages.begin(), messages.end());
  }
  // These two empty moments only set the time range in which faults are shown.
  if (!story.moments.empty()) other.moments = {{story.moments.front().time, {}, ""}, {end, {}, ""}};
  if (failing.trace() == nullptr || passing.trace() == nullptr) return other;
  for (const uint32_t number : story.messages) {
    const TraceMessage& message = failing.trace()->messages[number];
    const uint32_t same = MessageWithId(*passing.trace(), message.id, message.sent);
    if (same != kNoMessageNumber) other.messages.push_back(same);
  }
  AddBlamedMessages(*story.cause->blame, *passing.trace(), &other);
  return other;
}

}  // namespace gyre
