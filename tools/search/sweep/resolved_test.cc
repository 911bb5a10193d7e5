#include "tools/search/sweep/resolved_test.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/start_crash.h"
#include "tools/search/sweep/sweep_options.h"

namespace gyre {

absl::StatusOr<ResolvedTest> ResolvedTest::Of(const TestSpec& spec) {
  // Nodes must not see the store.
  struct TestAndStore : TestOptions, StoreOptions {};
  absl::StatusOr<CommandLine<TestAndStore>> line = spec.Read<TestAndStore>();
  if (!line.ok()) return line.status();
  TestAndStore& options = line->options;
  if (absl::Status status = ResolveRun(&*line, &options.run, options.store); !status.ok()) return status;
  options.run.config.found_by = spec.origin;
  ResolvedTest test;
  test.spec_ = spec;
  test.given_ = std::move(line->given);
  test.notes_ = std::move(line->notes);
  test.variation_ = options.variation;
  test.ranges_ = *ParseRanges(options.variation.vary);
  test.config_ = options.run.config;
  test.SetConfig(std::move(options.run.config));
  return test;
}

void ResolvedTest::SetConfig(RunConfig config) {
  is_as_defined_ = is_as_defined_ && ChecksumOfCommand(config) == ChecksumOfCommand(config_);
  config_ = std::move(config);
  if (!variation_.fixed) choices_ = UsualChoices(config_, given_, ranges_);
}

absl::Status ResolvedTest::CheckRanges() const {
  if (ranges_.empty()) return absl::OkStatus();
  for (const bool high : {false, true}) {
    std::vector<OptionRange> ranges = ranges_;
    for (OptionRange& range : ranges) (high ? range.low : range.high) = high ? range.high : range.low;
    const absl::StatusOr<RunConfig> end = ConfigWith(DrawFromRanges(ranges, {}));
    if (absl::Status status = end.ok() ? CheckRun(*end) : end.status(); !status.ok()) return status;
  }
  return absl::OkStatus();
}

DrawSeeds ResolvedTest::SeedsOf(uint64_t seed) const {
  return {seed, FirstOfBlock(seed, config_.seeds_per_start), config_.seeds_per_start};
}

Settings ResolvedTest::DrawnAt(uint64_t seed) const {
  Settings drawn = DrawFromChoices(choices_, SeedsOf(seed));
  const Settings ranged = DrawFromRanges(ranges_, SeedsOf(seed));
  drawn.insert(drawn.end(), ranged.begin(), ranged.end());
  if (variation_.fixed || !DrawsStartCrashes(config_, given_, ranges_)) return drawn;
  // The other options decide how long the plan is.
  if (const absl::StatusOr<RunConfig> config = ConfigWith(drawn); config.ok()) {
    const std::string crash = StartCrashOfSweep(seed, *config);
    if (!crash.empty()) drawn.push_back(OptionSetting::Of("start-crash", crash));
  }
  return drawn;
}

// Only the number of nodes needs the files again. Reading them for each seed would also pick up an image that was
// rebuilt in the middle of a sweep.
absl::StatusOr<RunConfig> ResolvedTest::ConfigWith(const Settings& drawn) const {
  if (std::ranges::count(drawn, "node-count", &OptionSetting::name) == 0)
    return WithSettings(config_, given_, spec_.command, drawn);
  absl::StatusOr<ResolvedTest> again = Of(spec_.With(drawn));
  if (!again.ok()) return again.status();
  // SetConfig may have changed these two.
  again->config_.seeds_per_start = config_.seeds_per_start;
  again->config_.found_by = config_.found_by;
  return std::move(again->config_);
}

RunConfig ResolvedTest::At(Seed seed) const {
  const bool is_varied = seed.is_varied && varies();
  absl::StatusOr<RunConfig> config = is_varied ? ConfigWith(DrawnAt(seed.number)) : config_;
  CHECK_THAT(config.ok(), "a range with valid ends contains an invalid value");
  config->seed = seed.number;
  config->is_varied = is_varied;
  // A short run has little to save. A run of --fixed must equal that of `gyre test`.
  constexpr Duration kLongestShortRun = Seconds(20);
  if (is_varied && !choices_.empty() && config->time_limit > kLongestShortRun) config->fails_fast = true;
  if (is_varied && variation_.swarm) TurnOffSome(SeedsOf(seed.number), &*config);
  ScheduleFaults(&*config);
  if (is_as_defined_) config->found_by.command = ChecksumOfCommand(*config);
  return *std::move(config);
}

std::string ResolvedTest::UnaskedFaults(uint64_t seed) const {
  if (variation_.swarm && At({seed, true}).network.loss.num == 0) return "";
  const Settings drawn = DrawFromChoices(choices_, {seed, seed});
  const auto loss = std::ranges::find(drawn, "p-loss", &OptionSetting::name);
  return loss == drawn.end() || loss->value == "0" ? "" : absl::StrJoin(loss->words, " ");
}

}  // namespace gyre
