// The cue of a step is the last new thing that a single node did since the step before. That is mostly what the fault
// was aimed at: a new leader's first heartbeat, a vote, a reply, or the log line of a snapshot.
#include "tools/variants/cues.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

constexpr size_t kMaxWords = 8;
constexpr size_t kMaxAimedMessages = 32;  // more than these are noise that the shrinker could not remove

// Numbers, ids and paths differ between runs.
std::string PlainWordsOf(absl::string_view line) {
  std::string words;
  size_t count = 0;
  for (const absl::string_view word : absl::StrSplit(line, absl::ByAnyChar(" \t\",:;"), absl::SkipEmpty())) {
    if (!std::ranges::all_of(word, absl::ascii_isalpha)) continue;
    words += Concat(words.empty() ? "" : " ", ToStd(word));
    if (++count == kMaxWords) break;
  }
  return words;
}

}  // namespace

void NodeWatch::Listen(const RunConfig* config, RunSurroundings* surroundings) {
  surroundings->recorded = [this](const JournalRecord& record) {
    now_ = record.time;
    if (record.kind != JournalRecord::Kind::kPhase) return;
    main_start_ = record.text == "main" ? std::optional(record.time) : std::nullopt;
  };
  surroundings->sent = [this, config](const Message& message, const Roster& roster) {
    if (!main_start_.has_value()) return;
    const std::string& from = roster.name(message.src);
    const std::string& to = roster.name(message.dest);
    on_message({from, to, message.type, ++sent_[{from, to, message.type}], "", 0});
    if (message.type.empty() || FindNode(config->nodes, from) == nullptr) return;
    // A node reports its role to c0.
    const bool is_reply = IsClientName(to) && to != ClientName(0);
    on_event({now_ - *main_start_, from, is_reply ? Cue::Kind::kReplies : Cue::Kind::kSends, message.type});
  };
  surroundings->logged = [this, config](size_t node, Instant time, std::string_view bytes) {
    if (!main_start_.has_value() || node >= config->nodes.size()) return;
    for (const absl::string_view line : absl::StrSplit(ToAbsl(bytes), '\n')) {
      std::string words = PlainWordsOf(line);
      if (!words.empty()) on_event({time - *main_start_, config->nodes[node].name, Cue::Kind::kLogs, std::move(words)});
    }
  };
}

std::vector<Duration> StepTimesOf(const RunConfig& config) {
  std::set<Duration> times;
  for (const Fault& fault : config.faults) times.insert(fault.at);
  for (size_t i = 0; HasShortScript(config) && i < config.script->main.size(); ++i) {
    times.insert(config.script->main[i].at);
  }
  return {times.begin(), times.lower_bound(config.time_limit)};
}

CueRecorder::CueRecorder(const RunConfig* config, RunSurroundings* surroundings)
    : config_(*config), steps_(StepTimesOf(*config)) {
  watch_.Listen(config, surroundings);
  watch_.on_event = [this](const Cue& event) {
    for (; next_step_ < steps_.size() && steps_[next_step_] <= event.at; ++next_step_) EndWindow();
    const bool is_at_step = event.at == (next_step_ == 0 ? Duration() : steps_[next_step_ - 1]);
    const bool is_of_load = event.kind == Cue::Kind::kReplies && !HasShortScript(config_);
    if (next_step_ == steps_.size() || is_at_step || is_of_load) return;
    FirstEvent& first = window_.try_emplace({event.kind, event.text}, FirstEvent{event}).first->second;
    first.is_shared = first.is_shared || first.cue.node != event.node;
  };
  watch_.on_message = [this](const AimedMessage& message) { sending_ = message; };
  std::set<std::pair<std::string, std::string>> forced;
  for (const Decision& each : config->overrides) {
    if (IsOfMessage(each)) forced.emplace(each.kind, each.key);
  }
  surroundings->recorded = [this, inner = surroundings->recorded](const JournalRecord& record) {
    sending_.reset();  // the decisions about a message come before the next record
    inner(record);
  };
  surroundings->decided = [this, forced = std::move(forced)](const Decision& decision) {
    if (!sending_.has_value() || !forced.contains({decision.kind, decision.key})) return;
    messages_.push_back(*sending_);
    messages_.back().decision = decision.kind;
    messages_.back().value = std::max<int64_t>(decision.value, 0);
  };
}

void CueRecorder::EndWindow() {
  const Cue* last = nullptr;
  // A message is preferred to a log line of the same moment, since logs change more often.
  for (const auto& [what, first] : window_) {
    if (!first.is_shared && (last == nullptr || first.cue.at > last->at)) last = &first.cue;
  }
  if (last != nullptr) cues_.push_back(*last);
  window_.clear();
}

void CueRecorder::Finish(SavedFailure* failure) {
  EndWindow();
  failure->cues = std::move(cues_);
  if (messages_.size() > kMaxAimedMessages) messages_.clear();
  failure->messages = std::move(messages_);
}

}  // namespace gyre
