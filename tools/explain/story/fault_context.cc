#include "tools/explain/story/fault_context.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/plain_words.h"
#include "sim/clients/recovery.h"
#include "tools/explain/story/report_events.h"
#include "tools/trace/tokens.h"

namespace gyre {
namespace {

constexpr size_t kMaxFaultsWithContext = 3;
constexpr size_t kMaxWarnings = 8;  // for each fault
constexpr size_t kEventsOfNode = 2;
constexpr Duration kTimeToReact = Seconds(2);

bool IsWarning(const std::string& line) {
  const std::string lower = absl::AsciiStrToLower(line);
  return std::ranges::any_of(std::array{"error", "fail", "warn"},
                             [&](const char* word) { return lower.contains(word); });
}

bool IsContinuation(const LogLine& line) { return line.text.starts_with(' ') || line.text.starts_with('\t'); }

// A warning that was also logged before the fault is routine.
void AddWarnings(Instant from, Instant to, const Evidence& evidence, Story* story) {
  std::set<std::string> shapes;
  size_t count = 0;
  const std::vector<LogLine>& log = evidence.log();
  for (uint32_t i = 0; i < std::min<size_t>(log.size(), story->first_dying_line) && log[i].time <= to; ++i) {
    if (IsContinuation(log[i]) || !IsWarning(log[i].text)) continue;
    if (!shapes.insert(PlainWordsOf(AsText(log[i]))).second || log[i].time < from) continue;
    story->context.emplace_back(LogEvent(i, evidence)).relevance = relevance::kWarning;
    if (++count == kMaxWarnings) return;
  }
}

void AddFirstRequests(Instant from, Instant to, const Evidence& evidence, Story* story) {
  std::map<uint32_t, size_t> counts;
  for (uint32_t i = 0; i < evidence.calls().calls.size(); ++i) {
    const ServiceCall& call = evidence.calls().calls[i];
    if (call.sent < from.ns() || call.sent > to.ns() || !evidence.trace()->IsServer(call.from)) continue;
    if (call.protocol == "tls" || ++counts[call.from] > kEventsOfNode) continue;
    story->context.emplace_back(CallEvent(i, evidence)).relevance = relevance::kNearFault;
  }
}

// A node that keeps retrying repeats its lines, so the last new lines count.
void AddLastEvents(Instant from, Instant end, const Evidence& evidence, Story* story) {
  std::map<uint32_t, std::vector<uint32_t>> lines;
  std::set<std::string> shapes;
  for (uint32_t i = 0; i < evidence.log().size(); ++i) {
    const LogLine& line = evidence.log()[i];
    if (line.time < from || line.time >= end || IsContinuation(line)) continue;
    if (shapes.insert(Concat(line.node, PlainWordsOf(AsText(line)))).second) lines[line.node].push_back(i);
  }
  for (const auto& [node, own] : lines) {
    for (size_t i = own.size() - std::min(own.size(), kEventsOfNode); i < own.size(); ++i) {
      story->context.emplace_back(LogEvent(own[i], evidence)).relevance = relevance::kNearFault;
    }
  }
  std::map<uint32_t, size_t> counts;
  const Instant silent_since = from + Duration((end - from).ns() / 2);
  for (auto i = static_cast<uint32_t>(evidence.calls().calls.size()); i-- > 0;) {
    const ServiceCall& call = evidence.calls().calls[i];
    if (++counts[call.from] > kEventsOfNode || call.sent < from.ns() || call.sent > silent_since.ns()) continue;
    story->context.emplace_back(CallEvent(i, evidence)).relevance = relevance::kDisturbed;
  }
}

}  // namespace

void AddFaultContext(const Evidence& evidence, Story* story) {
  if (story->moments.empty() || evidence.trace() == nullptr) return;
  const Instant end = story->moments.back().time;
  const std::vector<size_t>& needed = story->needed_faults;
  for (size_t i = needed.size() - std::min(needed.size(), kMaxFaultsWithContext); i < needed.size(); ++i) {
    const FaultSpan& fault = evidence.faults()[needed[i]];
    AddWarnings(fault.from, std::min(std::min(fault.to, end) + kTimeToReact, end), evidence, story);
    AddFirstRequests(fault.from, end, evidence, story);
    AddFirstRequests(fault.to, end, evidence, story);
  }
  if (story->kind == kNoRecovery) AddLastEvents(story->moments.front().time, end, evidence, story);
}

}  // namespace gyre
