// No single kind of variant survives every edit. A renamed message defeats cues, a longer timeout needs longer faults,
// and a race may need the saved times exactly. So variants mix these changes, and calibration measures the mix.
#include "tools/variants/variant.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "sim/loop/disturbance.h"
#include "tools/search/changes.h"
#include "tools/search/node_map.h"
#include "tools/search/start_cache.h"
#include "tools/variants/timing.h"

namespace gyre {
namespace {

struct VariantStyle {
  bool follows = false;
  Timing timing = Timing::kSaved;
  bool frees_decisions = false;  // those that the shrinker has pinned are drawn again
};
constexpr VariantStyle kStyles[] = {
    {true, Timing::kSaved},    {true, Timing::kRoomy},        {false, Timing::kLongFaults},
    {true, Timing::kJittered}, {false, Timing::kRoomy, true}, {true, Timing::kOutages, true},
    {true, Timing::kSettled},  {false, Timing::kSaved, true},
};

bool IsOfDelayedThread(const Decision& decision) {
  return IsOfPause(decision.kind) || decision.kind == kAimedSiteKind ||
         std::ranges::count(kDisturbanceKinds, decision.kind) > 0;
}

RunConfig WithoutPauses(RunConfig config) {
  std::erase_if(config.overrides, IsOfDelayedThread);
  // Fresh seeds draw their machine, except for the properties that the failure needed.
  std::erase_if(config.overrides,
                [](const Decision& each) { return each.kind == kMachineKind && each.key == kAnyKey; });
  config.has_aimed_pauses = false;
  return config;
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
  if (HasNode(config_, &NodeTraits::takes_aimed_pauses)) aimer_.Calibrate();
}

Variant VariantMaker::Make(uint64_t number) {
  Variant variant = MakeWithoutWaits(number);
  for (const auto& [op, wait] : waits_) InsertWait(op, wait, &variant);
  return variant;
}

std::vector<Variant> VariantMaker::MakeAll(const std::vector<uint64_t>& numbers) {
  std::vector<Variant> variants(numbers.size());
  std::vector<RunConfig*> configs;
  size_t known = 0;  // variants at the front that failed before the change
  for (size_t i = 0; i < numbers.size(); ++i) {
    variants[i] = Make(numbers[i]);
    configs.push_back(&variants[i].config);
    if (known == i && std::ranges::binary_search(failure_.failing, numbers[i])) ++known;
  }
  // If some variants passed before the change, the others may have failed because of their starts.
  if (shares_starts_) GroupByStart(configs, failure_.failing.size() < failure_.variants ? known : 0);
  return variants;
}

Variant VariantMaker::MakeWithoutWaits(uint64_t number) {
  if (HasNode(config_, &NodeTraits::takes_aimed_pauses)) {
    // Seeds that share a runner's start also share its random numbers.
    Variant fresh = {aimer_.ConfigOf(config_.seed + number)};
    if (number > 0 && fresh.config.runner_start.loads > 0) fresh.config.runner_start.seed = fresh.config.seed + 1;
    return fresh;
  }
  VariantStyle style = number == 0 ? kStyles[0] : kStyles[(number - 1) % std::size(kStyles)];
  if (style.timing == Timing::kOutages && !AllowsAnyOutage(config_, failure_.identity))
    style.timing = Timing::kLongFaults;
  Variant variant = {config_};
  RunConfig& config = variant.config;
  Draw draw(config_.seed, "variant", number);
  if (style.follows) {
    // Some cues are coincidences, so later rounds leave out half of them.
    const bool keeps_all = number <= std::size(kStyles) || draw.Below(2) == 0;
    std::ranges::copy_if(failure_.cues, std::back_inserter(variant.cues), [&](const Cue& cue) {
      return cue.at == Duration() ||
             (cue.at < config.time_limit && MayWaitAt(config, cue.at) && (keeps_all || draw.Below(2) == 0));
    });
  }
  if (!style.frees_decisions) variant.messages = failure_.messages;
  if (number == 0) return variant;
  config = WithSeed(config_, config_.seed + number * config_.seeds_per_start);
  if (style.frees_decisions) FreeDecisions(&config);
  // The delays of a real server's start, and the messages that are aimed at, have other keys now.
  std::erase_if(config.overrides, [&](const Decision& each) {
    const bool is_stale =
        each.key != kAnyKey && (each.kind == kDelay || (IsOfMessage(each) && !failure_.messages.empty()));
    return is_stale || each.kind == "reseed";
  });
  if (!variant.needs_follower() && draw.Below(2) == 0) ShuffleNodes(draw, &config);
  // A repeated test has no script, and its overrides may have the times of its runs.
  const bool has_forced_times = std::ranges::count(config.overrides, kOperationKind, &Decision::kind) > 0;
  if (style.timing != Timing::kSaved && !has_forced_times) Retime(style.timing, draw, &variant);
  return variant;
}

}  // namespace gyre
