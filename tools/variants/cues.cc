// The cue of a step is the last new thing that a single node did since the step before. That is mostly what the fault
// was aimed at: a new leader's first heartbeat, a vote, a reply, or the log line of a snapshot.
#include "tools/variants/cues.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/plain_words.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

constexpr size_t kMaxWords = 8;
constexpr size_t kMaxRoleCues = 8;
constexpr size_t kMaxAimedMessages = 32;  // more than these are noise that the shrinker could not remove

}  // namespace

void NodeWatch::Listen(const RunConfig* config, const std::vector<Duration>* steps, RunSurroundings* surroundings) {
  surroundings->recorded = [this](const JournalRecord& record) {
    now_ = record.time;
    if (record.kind == JournalRecord::Kind::kPhase && record.text == "main") main_start_ = record.time;
  };
  surroundings->sent = [this, config, steps](const Message& message, const Roster& roster) {
    const std::string& from = roster.name(message.src);
    const std::string& to = roster.name(message.dest);
    if (main_start_.has_value()) {
      for (; step_ < steps->size() && (*steps)[step_] <= now_ - *main_start_; ++step_) sent_.clear();
      on_message({from, to, message.type, step_, ++sent_[{from, to, message.type}], "", 0});
    }
    if (message.type.empty() || FindNode(config->nodes, from) == nullptr) return;
    // A node reports its role to c0.
    const bool is_reply = IsClientName(to) && to != ClientName(0);
    on_event(
        {now_ - main_start_.value_or(now_), from, is_reply ? Cue::Kind::kReplies : Cue::Kind::kSends, message.type});
  };
  surroundings->logged = [this, config](size_t node, Instant time, std::string_view bytes) {
    if (node >= config->nodes.size()) return;
    for (const absl::string_view line : absl::StrSplit(ToAbsl(bytes), '\n')) {
      std::string words = PlainWordsOf(ToStd(line), kMaxWords);
      if (!words.empty()) {
        on_event({time - main_start_.value_or(time), config->nodes[node].name, Cue::Kind::kLogs, std::move(words)});
      }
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
  watch_.Listen(config, &steps_, surroundings);
  watch_.on_event = [this](const Cue& event) {
    if (event.at > Duration() && !std::exchange(has_begun_, true)) EndSetup();
    for (; has_begun_ && next_step_ < steps_.size() && steps_[next_step_] <= event.at; ++next_step_) EndWindow();
    const bool is_at_step = next_step_ > 0 && event.at == steps_[next_step_ - 1];
    const bool is_of_load = event.kind == Cue::Kind::kReplies && !(has_begun_ && HasShortScript(config_));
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

// A real cluster elects its leader during the setup. That node then logs the most lines that no other node logs.
void CueRecorder::EndSetup() {
  std::map<std::string, std::vector<Cue>> by_node;
  for (const auto& [what, first] : std::exchange(window_, {})) {
    if (!first.is_shared && FindNode(config_.nodes, first.cue.node)->traits.is_server) {
      by_node[first.cue.node].push_back(first.cue);
    }
  }
  const auto leader = std::ranges::max_element(by_node, {}, [](const auto& each) { return each.second.size(); });
  if (leader == by_node.end() || ServerNames(config_.nodes).size() < 2) return;
  cues_ = leader->second;
  cues_.resize(std::min(cues_.size(), kMaxRoleCues));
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
  has_begun_ ? EndWindow() : EndSetup();
  failure->cues = std::move(cues_);
  if (messages_.size() > kMaxAimedMessages) messages_.clear();
  failure->messages = std::move(messages_);
}

}  // namespace gyre
