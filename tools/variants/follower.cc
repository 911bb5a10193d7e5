#include "tools/variants/follower.h"

#include <algorithm>
#include <utility>

#include "tools/search/changes.h"

namespace gyre {
namespace {

// A step waits this long for a cue that is late, or as long as the saved run waited for it. That covers an election.
constexpr Duration kPatience = Seconds(1);
constexpr Duration kNever(INT64_MAX);

}  // namespace

Follower::Follower(const Variant* variant, RunSurroundings* surroundings)
    : variant_(*variant), config_(variant->config), map_(&config_), saved_steps_(StepTimesOf(config_)) {
  surroundings->director = this;
  watch_.Listen(&config_, &steps_, surroundings);
  watch_.on_event = [this](const Cue& event) { OnEvent(event); };
  watch_.on_message = [this](const AimedMessage& message) { OnMessage(message); };
  surroundings->decided = [this](const Decision& decision) {
    const auto has_kind = [&](const Decision& each) { return each.kind == decision.kind; };
    if (std::erase_if(forcing_, has_kind) > 0) forced_.push_back(decision);
  };
  next_cue_ = std::ranges::count(variant_.cues, Duration(), &Cue::at);
  // A long script is a steady load, which needs no aim.
  if (config_.script.has_value()) (HasShortScript(config_) ? waiting_ : feed_.ops) = config_.script->main;
  feed_.end = config_.time_limit * 3 + kPatience * (1 + std::ssize(variant_.cues));  // until the last cue has come
}

void Follower::Begin(Decisions* decisions) {
  decisions_ = decisions;
  const auto leader = std::ranges::max_element(role_cues_, {}, [](const auto& each) { return each.second.size(); });
  if (leader != role_cues_.end()) map_.Bind(variant_.cues[0].node, leader->first, {});
}

void Follower::OnEvent(const Cue& event) {
  for (size_t i = 0; decisions_ == nullptr && i < next_cue_; ++i) {
    if (IsEventOf(variant_.cues[i], event)) role_cues_[event.node].insert(i);
  }
  if (next_cue_ == variant_.cues.size() || seen_.has_value() ||
      event.at <= (steps_.empty() ? Duration() : steps_.back()))
    return;
  const Cue& cue = variant_.cues[next_cue_];
  if (!IsEventOf(cue, event)) return;
  // A reply shows no role, since the client has chosen the node.
  if (cue.kind == Cue::Kind::kReplies || map_.Bind(cue.node, event.node, faults_)) seen_ = event.at;
}

void Follower::OnMessage(const AimedMessage& message) {
  forcing_.clear();
  for (const AimedMessage& aimed : variant_.messages) {
    const bool has_link = map_.ActorOf(aimed.from) == message.from && map_.ActorOf(aimed.to) == message.to;
    if (has_link && aimed.type == message.type && aimed.step == message.step && aimed.number == message.number) {
      forcing_.push_back({aimed.decision, "", aimed.value, 0});
    }
  }
  decisions_->ForceNext(forcing_);
}

Duration Follower::NextStepTime() const {
  const Duration fault = faults_.size() < config_.faults.size() ? config_.faults[faults_.size()].at : kNever;
  return std::min({fault, next_op_ < waiting_.size() ? waiting_[next_op_].at : kNever, config_.time_limit});
}

Director::Orders Follower::Look(Duration next_event, Duration earliest) {
  if (!std::exchange(has_begun_, true)) return Release(earliest);
  if (next_cue_ == variant_.cues.size() || (!seen_.has_value() && deadline_ >= next_event)) return {};
  shift_ = seen_.has_value() ? *seen_ - variant_.cues[next_cue_].at : deadline_ - NextStepTime();
  seen_.reset();
  ++next_cue_;
  return Release(earliest);
}

Director::Orders Follower::Release(Duration earliest) {
  const bool is_last = next_cue_ == variant_.cues.size();
  const Duration until = is_last ? kNever : variant_.cues[next_cue_].at;
  shift_ = std::max(shift_, earliest - NextStepTime());
  while (steps_.size() < saved_steps_.size() && saved_steps_[steps_.size()] <= until) {
    steps_.push_back(saved_steps_[steps_.size()] + shift_);
  }
  const Duration last_step = steps_.empty() ? Duration() : steps_.back();
  Orders orders;
  while (faults_.size() < config_.faults.size() && config_.faults[faults_.size()].at <= until) {
    Fault fault = map_.Mapped(config_.faults[faults_.size()]);
    fault.at = fault.at + shift_;
    faults_.push_back(fault);
    orders.faults.push_back(std::move(fault));
  }
  for (; next_op_ < waiting_.size() && waiting_[next_op_].at <= until; ++next_op_) {
    ScriptedOp& op = feed_.ops.emplace_back(map_.Mapped(waiting_[next_op_]));
    op.at = op.at + shift_;
    orders.wakes_clients = orders.wakes_clients.value_or(op.at);
  }
  if (!is_last) {
    deadline_ = NextStepTime() + shift_ + std::max(kPatience, until + shift_ - last_step);
  } else if (config_.script.has_value()) {
    feed_.end = config_.time_limit + (HasShortScript(config_) ? shift_ : std::max(shift_, Duration()));
    orders.wakes_clients = orders.wakes_clients.value_or(feed_.end);
  }
  return orders;
}

RunConfig Follower::Followed() const {
  RunConfig config = config_;
  config.faults = faults_;
  config.overrides.insert(config.overrides.end(), forced_.begin(), forced_.end());
  if (!config.script.has_value()) return config;
  config.script->main = feed_.ops;
  config.time_limit = feed_.end;
  return config;
}

}  // namespace gyre
