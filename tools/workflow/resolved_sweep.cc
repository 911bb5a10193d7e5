#include "tools/workflow/resolved_sweep.h"

#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/resolve/stack.h"
#include "tools/search/sweep/shared_starts.h"
#include "tools/workflow/coverage_file.h"
#include "tools/workflow/named_tests.h"
#include "tools/workflow/saved_test.h"
#include "tools/workflow/sweep_engine.h"

namespace gyre {
namespace {

constexpr Duration kDefaultTimeBudget = Seconds(60);

absl::Status ResolveSeeds(SweepOptions* options) {
  if (options->seed.has_value() && options->seeds.has_value()) {
    return absl::InvalidArgumentError("Give --seed or --seeds, not both.");
  }
  if (options->seed.has_value()) options->seeds = {options->seed->number, options->seed->number};
  if (!options->seeds.has_value() && options->is_whole()) {
    options->time_budget = options->time_budget.value_or(kDefaultTimeBudget);
    options->seeds = {options->first_seed.value_or(1), kLastOfEndlessSweep};
  }
  if (options->seeds.has_value()) return absl::OkStatus();
  return absl::InvalidArgumentError("Which seeds? --batch and --engine need a range, such as --seeds 1-1000.");
}

// One job of an array runs only its part of the seeds.
absl::Status TakePart(SweepOptions* options) {
  if (!options->batch.has_value() || options->engine != "local") return absl::OkStatus();
  const absl::StatusOr<SeedRange> part = PartOf(*options->seeds, *options->batch);
  if (part.ok()) options->seeds = *part;
  return part.status();
}

absl::Status ResolveOldVersion(ResolvedSweep* sweep) {
  if (!sweep->options.against.has_value()) return absl::OkStatus();
  const RunConfig& config = sweep->test.config();
  const std::string& text = *sweep->options.against;
  absl::StatusOr<OldVersion> old = IsDirectory(text) && !HasContainers(config.nodes)
                                       ? VersionInCheckout(text, sweep->test)
                                       : OldVersion::Of("--against", text, config);
  if (!old.ok()) return old.status();
  if (HasContainers(config.nodes) && ChangesOfStack(old->In(config), config).empty()) {
    sweep->notes.emplace_back(
        "--against: both versions have the same images and services. If the new build replaced the old "
        "images, save those first with `docker save`, and add the archive: --against DIR,old.tar");
  }
  sweep->old = *std::move(old);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ResolvedSweep> ResolveSweep(const TestSpec& spec, SweepOptions options) {
  absl::Status status = RunPrepareCommand(PrepareCommandOf(spec));
  absl::StatusOr<ResolvedTest> test = status.ok() ? ResolvedTest::Of(spec) : status;
  if (!test.ok()) return test.status();
  if (!options.coverage.empty() && (!options.db.empty() || options.engine != "local")) {
    return absl::InvalidArgumentError("--coverage needs all seeds to run here; omit --db and --engine.");
  }
  options.shrink = options.shrink || options.save;
  if (options.shrink && !options.is_whole()) {
    return absl::InvalidArgumentError(
        Concat(options.save ? "--save" : "--shrink", " needs all seeds to run here; omit --batch and --engine."));
  }
  const bool stops_at_assumptions = !options.save || options.stop_after.has_value();
  if (options.shrink && !options.stop_after.has_value()) options.stop_after = 1;
  const bool resumes = !options.seed && !options.seeds && !options.first_seed && options.db.empty();
  RunConfig config = test->config();
  std::vector<std::string> notes = test->notes();
  status = ResolveSharedStarts(options, &config, &notes);
  status.Update(CheckCoveragePath(options.coverage));
  status.Update(ResolveSeeds(&options));
  if (status.ok()) status = TakePart(&options);
  if (!status.ok()) return status;
  config.found_by.first_seed = options.seeds->first;
  test->SetConfig(std::move(config));
  ResolvedSweep sweep = {*std::move(test), std::move(options), std::nullopt, resumes, std::move(notes)};
  sweep.stops_at_assumptions = stops_at_assumptions;
  status = sweep.test.CheckRanges();
  if (status.ok()) status = ResolveOldVersion(&sweep);
  if (!status.ok()) return status;
  return sweep;
}

}  // namespace gyre
