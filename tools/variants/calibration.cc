#include "tools/variants/calibration.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "sim/base/check.h"
#include "tools/run/config_fields.h"
#include "tools/search/changes.h"
#include "tools/variants/follower.h"
#include "tools/variants/misses.h"
#include "tools/variants/witness.h"

namespace gyre {
namespace {

constexpr uint64_t kRound = 8;  // one variant of each style
constexpr uint64_t kEnoughFailures = 6;
// The fields of a configuration that a Follower decides, in addition to the time limit.
constexpr std::string_view kFollowedFields[] = {"operations", "overrides", "faults"};

Json FollowedToJson(const RunConfig& config) {
  Json json = Json::ObjectOf({{"time-limit", config.time_limit.ns()}});
  for (const ConfigField& field : ConfigFields()) {
    if (std::ranges::count(kFollowedFields, field.name) > 0) json.Set(field.name, field.write(config));
  }
  return json;
}

RunConfig WithFollowed(RunConfig config, const Json& json) {
  config.time_limit = Duration(json.Find("time-limit")->AsInt());
  config.overrides.clear();
  config.faults.clear();
  for (const ConfigField& field : ConfigFields()) {
    const Json* value = json.Find(field.name);
    if (value != nullptr && !value->is_null()) CHECK(field.read(*value, &config).ok());
  }
  return config;
}

bool HasExercisedScript(const RunConfig& config, const RunResult& result) {
  return !config.script.has_value() || !result.scripted_successes.empty() ||
         std::ranges::count(config.script->main, OpType::kOk, &ScriptedOp::outcome) == 0;
}

absl::StatusOr<RunResult> RunVariant(const Variant& variant, RunSurroundings surroundings, Json* report) {
  std::optional<Follower> follower;
  if (variant.needs_follower()) follower.emplace(&variant, &surroundings);
  RestartWatch watch;
  // Without the recovery check, the longest wait may end before a restart does.
  const bool may_miss_restart = HasUsersTest(variant.config) || variant.config.recover_within == Duration();
  if (may_miss_restart && !variant.config.faults.empty()) watch.Listen(&surroundings);
  absl::StatusOr<RunResult> result = Run(variant.config, surroundings);
  if (!result.ok()) return result;
  const bool has_begun = result->simulation.reason != EndReason::kSetupFailed;
  std::set<size_t> missed = MissedOperations(variant.config, result->scripted_successes);
  const std::optional<MissedRestart> restart = watch.Missed();
  if (restart.has_value() && variant.config.script.has_value()) {
    const std::vector<ScriptedOp>& ops = follower ? follower->feed().ops : variant.config.script->main;
    const auto next = std::ranges::lower_bound(ops, restart->at - result->simulation.main_start, {}, &ScriptedOp::at);
    if (next != ops.end()) missed.insert(next - ops.begin());
  }
  *report = Json::ObjectOf({{"exercised", HasExercisedScript(variant.config, *result) && !restart.has_value()},
                            {"unreached", restart.has_value() ? restart->node : ""},
                            {"successes", SuccessesOf(*result)},
                            {"missed", Json::Array(missed.begin(), missed.end())},
                            {"length", (result->simulation.end - result->simulation.main_start).ns()},
                            {"followed", follower && has_begun ? FollowedToJson(follower->Followed()) : Json()}});
  return result;
}

}  // namespace

FailureGate GateOf(const SavedFailure& failure) { return {.failure = failure.identity, .is_edited = true}; }

std::vector<VariantRun> RunVariants(VariantMaker& maker, const std::vector<uint64_t>& numbers, const FailureGate* last,
                                    Trials* trials) {
  const std::vector<Variant> variants = maker.MakeAll(numbers);
  const auto make = [&](size_t i) { return variants[i].config; };
  TrialRequest request = {.describe = trials->describe};
  request.run = [&](size_t i, const RunConfig&, RunSurroundings surroundings, Json* report) {
    return RunVariant(variants[i], std::move(surroundings), report);
  };
  std::map<size_t, VariantRun> finished;
  trials->RunEach(numbers.size(), make, request, [&](size_t i, const Trial& trial) {
    const bool passes = trial.summary.valid == Validity::kValid && trial.report.Find("exercised")->AsBool();
    RunConfig config = make(i);
    const Json& followed = *trial.report.Find("followed");
    if (!followed.is_null()) config = WithFollowed(std::move(config), followed);
    finished[i] = {numbers[i], trial.summary, std::move(config), passes,
                   !followed.is_null() || trial.is_restored || trials->has_shared()};
    for (const Json& op : trial.report.Find("missed")->AsArray()) finished[i].missed.insert(op.AsUint());
    finished[i].unreached = trial.report.Find("unreached")->AsString();
    finished[i].successes = *trial.report.Find("successes");
    finished[i].length = Duration(trial.report.Find("length")->AsInt());
    return last != nullptr && last->IsIn(trial.summary);
  });
  // Only an unbroken prefix counts, so that the result does not depend on the number of jobs.
  std::vector<VariantRun> runs;
  while (finished.contains(runs.size()) && (runs.empty() || last == nullptr || !last->IsIn(runs.back().summary))) {
    runs.push_back(std::move(finished.at(runs.size())));
  }
  return runs;
}

std::vector<VariantRun> Calibrate(const RunConfig& config, uint64_t most, Trials* trials, SavedFailure* failure) {
  failure->variants = 0;
  failure->failing.clear();
  std::vector<VariantRun> failing;
  if (most == 0) return failing;
  VariantMaker maker(&config, failure);
  while (failure->variants < most && failing.size() < kEnoughFailures && !trials->stopped()) {
    // If the first variants all fail, the rest of the round cannot change PassesNeeded.
    const uint64_t round = failure->variants == 0 ? kEnoughFailures : kRound - failure->variants % kRound;
    std::vector<uint64_t> numbers(std::min(round, most - failure->variants));
    std::iota(numbers.begin(), numbers.end(), failure->variants + 1);
    std::vector<VariantRun> runs = RunVariants(maker, numbers, nullptr, trials);
    failure->variants += runs.size();
    for (VariantRun& run : runs) {
      if (!GateOf(*failure).IsIn(run.summary)) continue;
      failure->failing.push_back(run.number);
      failing.push_back(std::move(run));
    }
    if (runs.size() < numbers.size()) break;
  }
  return failing;
}

uint64_t PassesNeeded(const SavedFailure& failure) {
  constexpr uint64_t kUnmeasured = 2 * kRound;
  constexpr uint64_t kMaxVariants = 100;
  if (failure.failing.empty()) return kUnmeasured;
  return std::clamp(kEnoughFailures * failure.variants / failure.failing.size(), kRound, kMaxVariants);
}

}  // namespace gyre
