// No single kind of variant survives every edit. A renamed message defeats cues, a longer timeout needs longer faults,
// and a race may need the saved times exactly. So variants mix these changes, and calibration measures the mix.
#include "tools/variants/variant.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "sim/faults/active_faults.h"
#include "sim/loop/disturbance.h"
#include "tools/search/changes.h"
#include "tools/variants/cues.h"
#include "tools/variants/node_map.h"

namespace gyre {
namespace {

enum class Timing : uint8_t { kSaved, kLonger, kJittered };

struct VariantStyle {
  bool follows = false;
  Timing timing = Timing::kSaved;
  bool frees_decisions = false;  // those that the shrinker has pinned are drawn again
};
constexpr VariantStyle kStyles[] = {
    {true, Timing::kSaved},  {true, Timing::kLonger},       {false, Timing::kSaved, true}, {true, Timing::kJittered},
    {false, Timing::kLonger}, {true, Timing::kSaved, true}, {true, Timing::kLonger, true}, {false, Timing::kJittered},
};
// A shorter gap is probably part of a race, so it is never stretched.
constexpr Duration kTightGap = Milliseconds(50);

bool IsOfDelayedThread(const Decision& decision) {
  return IsOfPause(decision.kind) || decision.kind == kAimedSiteKind ||
         std::ranges::count(kDisturbanceKinds, decision.kind) > 0;
}

RunConfig WithoutPauses(RunConfig config) {
  std::erase_if(config.overrides, IsOfDelayedThread);
  config.has_aimed_pauses = false;
  return config;
}

bool HasFaultAt(const RunConfig& config, Duration time) {
  ActiveFaults active;
  for (const Fault& fault : config.faults) {
    if (fault.at > time) break;
    if (IsBeginning(fault)) active.Begin(fault);
    if (!IsBeginning(fault)) active.End(fault);
  }
  return std::ranges::any_of(Nemeses(), [&](const Nemesis& nemesis) { return !active.Of(nemesis).empty(); });
}

// A user's test may rightly fail if a fault lasts longer than any that it was written for.
bool MayTakeLonger(const RunConfig& config, Duration time) { return !HasUsersTest(config) || !HasFaultAt(config, time); }

// Scales each gap between two steps or cues.
void Retime(Timing timing, Draw& draw, Variant* variant) {
  RunConfig& config = variant->config;
  const std::vector<Duration> steps = StepTimesOf(config);
  std::map<Duration, Duration> moved = {{Duration(), Duration()}, {config.time_limit, Duration()}};
  for (const Duration step : steps) moved[step] = {};
  for (const Cue& cue : variant->cues) moved[cue.at] = {};
  const int64_t longer = draw.Between(110, 200);  // percent
  for (auto from = moved.begin(), to = std::next(from); to != moved.end(); from = to++) {
    const Duration gap = to->first - from->first;
    int64_t percent = timing == Timing::kJittered ? draw.Between(75, 133) : gap < kTightGap ? 100 : longer;
    if (!MayTakeLonger(config, from->first)) percent = std::min<int64_t>(percent, 100);
    to->second = from->second + std::max(gap / 100 * percent, Nanoseconds(1));
  }
  const auto move = [&](Duration* time) {
    const auto to = moved.upper_bound(*time);
    const auto from = std::prev(to);
    __int128_t rest = (*time - from->first).ns();
    if (to != moved.end()) rest = rest * (to->second - from->second).ns() / (to->first - from->first).ns();
    *time = from->second + Duration(static_cast<int64_t>(rest));
  };
  for (Fault& fault : config.faults) move(&fault.at);
  for (Duration& change : config.pace_changes) move(&change);
  for (Cue& cue : variant->cues) move(&cue.at);
  for (size_t i = 0; config.script.has_value() && i < config.script->main.size(); ++i) move(&config.script->main[i].at);
  move(&config.time_limit);
}

// The exceptions to a pinned kind were needed for the failure, but their keys rarely occur under another seed.
void FreeDecisions(RunConfig* config) {
  std::set<std::string> kinds;
  for (const Decision& each : config->overrides) {
    if (each.key != kAnyKey && IsChance(each)) kinds.insert(each.kind);
  }
  std::erase_if(config->overrides, [&](const Decision& each) { return kinds.contains(each.kind); });
  *config = WithoutPauses(std::move(*config));
}

void ShuffleNodes(Draw& draw, RunConfig* config) {
  NodeMap map(config);
  map.Shuffle(draw);
  for (Fault& fault : config->faults) fault = map.Mapped(std::move(fault));
  for (size_t i = 0; config->script.has_value() && i < config->script->main.size(); ++i) {
    config->script->main[i] = map.Mapped(std::move(config->script->main[i]));
  }
}

}  // namespace

VariantMaker::VariantMaker(const RunConfig* config, const SavedFailure* failure)
    : config_(*config), failure_(*failure), aimer_(WithoutPauses(*config)) {
  if (LoneTestOf(config_) != nullptr) aimer_.Calibrate();
}

Variant VariantMaker::Make(uint64_t number) {
  if (LoneTestOf(config_) != nullptr) return {aimer_.ConfigOf(config_.seed + number)};
  const VariantStyle style = number == 0 ? kStyles[0] : kStyles[(number - 1) % std::size(kStyles)];
  Variant variant = {config_};
  RunConfig& config = variant.config;
  Draw draw(config_.seed, "variant", number);
  if (style.follows) {
    // Some cues are coincidences, so later rounds leave out half of them.
    const bool keeps_all = number <= std::size(kStyles) || draw.Below(2) == 0;
    std::ranges::copy_if(failure_.cues, std::back_inserter(variant.cues), [&](const Cue& cue) {
      return cue.at < config.time_limit && MayTakeLonger(config, cue.at) && (keeps_all || draw.Below(2) == 0);
    });
  }
  if (!style.frees_decisions) variant.messages = failure_.messages;
  if (number == 0) return variant;
  config.seed += number * config.seeds_per_start;
  if (style.frees_decisions) FreeDecisions(&config);
  // The delays of a real server's start, and the messages that are aimed at, have other keys now.
  std::erase_if(config.overrides, [&](const Decision& each) {
    const bool is_stale = each.key != kAnyKey && (each.kind == kDelay || (IsOfMessage(each) && !failure_.messages.empty()));
    return is_stale || each.kind == "reseed";
  });
  if (!variant.needs_follower() && draw.Below(2) == 0) ShuffleNodes(draw, &config);
  // Without a script, overrides may have the times of the operations.
  const bool has_forced_times = std::ranges::count(config.overrides, kOperationKind, &Decision::kind) > 0;
  if (style.timing != Timing::kSaved && !has_forced_times) Retime(style.timing, draw, &variant);
  return variant;
}

}  // namespace gyre
