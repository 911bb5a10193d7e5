#include "tools/search/failure_sorter.h"

#include <algorithm>
#include <vector>

#include "tools/base/interrupt.h"
#include "tools/search/changes.h"
#include "tools/search/failure_rates.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// In ns: no pauses, pauses that only reorder threads, and pauses that also switch Python's GIL.
constexpr int64_t kPauseCaps[] = {0, 250'000, 6'000'000};
// Shorter pauses change the order of all later events, so a race can vanish from one seed by chance.
constexpr size_t kSeedsWithShortPauses = 3;

// A runner that crashed or stopped early may not have reached the test.
void CountSeed(const FailureGate& failure, const RunSummary& run, OtherSeeds* others) {
  if (!failure.IsAbsentFrom(run)) {
    others->failures += run.valid == Validity::kInvalid ? 1 : 0;
  } else if (run.valid == Validity::kValid || run.failed_tests.is_complete) {
    others->has_pass = true;
  }
}

}  // namespace

FailureClass ClassOf(const SortedFailure& sorted, const PauseCause& cause, std::optional<Duration> delay) {
  using enum FailureClass;
  if (cause.kind == PauseCause::Kind::kAlways) return kAlways;
  if (cause.kind == PauseCause::Kind::kVirtualTime) return kSimulation;
  if (cause.kind == PauseCause::Kind::kUnfinished || !delay.has_value()) return sorted.kind;
  const auto is_fault = [](const Disturbance& each) { return each.kind == Disturbance::Kind::kFault; };
  if (*delay <= kMaxDelayOfBug || std::ranges::any_of(cause.disturbances, is_fault)) return kBug;
  const bool is_tested = cause.reruns.has_value() && cause.reruns->RulesOutRandomness();
  if ((cause.is_smallest && is_tested) || sorted.kind == kStall) return kStall;
  return sorted.needs_only_order ? kBug : kUnsorted;
}

SortedFailure FailureSorter::Unsorted(const FailureGate& failure, const RunSummary& first) const {
  SortedFailure sorted = {.command = aimer_.CommandOf(first.seed), .config = aimer_.ConfigOf(first.seed), .run = first};
  for (const auto& [seed, run] : runs_) CountSeed(failure, run, &sorted.others);
  return sorted;
}

void FailureSorter::TryMoreSeeds(const FailureGate& failure, OtherSeeds* others) {
  const auto is_known = [&] { return others->has_pass || others->failures >= kSeedsOfAlways; };
  if (is_known() || trials_.stopped()) return;
  std::vector<uint64_t> seeds;
  for (uint64_t seed = 1; seeds.size() < 2 * kSeedsOfAlways; ++seed) {
    if (!runs_.contains(seed)) seeds.push_back(seed);
  }
  aimer_.Calibrate();
  const auto is_last = [&](const Trial& trial) {
    CountSeed(failure, trial.summary, others);
    return is_known();
  };
  trials_.First(seeds.size(), [&](size_t i) { return aimer_.ConfigOf(seeds[i]); }, is_last);
}

std::optional<bool> FailureSorter::FailsWithShortPauses(const FailureGate& failure, const RunSummary& run,
                                                        SortedFailure* sorted) {
  const RunConfig config = aimer_.ConfigOf(run.seed);
  const absl::StatusOr<Trial> again = trials_.Once(config);
  if (!again.ok() || again->summary.digest != run.digest) return std::nullopt;
  const auto capped = [&](size_t i) {
    std::vector<Pause> pauses = kPauseCaps[i] == 0 ? std::vector<Pause>() : PausesIn(*again);
    for (Pause& pause : pauses) pause[0].value = std::min(pause[0].value, kPauseCaps[i]);
    return WithMachine(WithPauses(config, pauses), MachineOf(*again));
  };
  bool fails = false;
  trials_.RunEach(std::size(kPauseCaps), capped, {}, [&](size_t i, const Trial& trial) {
    if (!failure.IsIn(trial.summary)) return false;
    *sorted = {FailureClass::kBug, aimer_.CommandOf(run.seed),   capped(i), trial.summary,
               sorted->others,     i + 1 < std::size(kPauseCaps)};
    return fails = true;
  });
  return fails || !trials_.stopped() ? std::optional(fails) : std::nullopt;
}

bool FailureSorter::NeedsLongPauses(const FailureGate& failure, const RunSummary& run) {
  SortedFailure sorted;
  return run.valid == Validity::kInvalid && FailsWithShortPauses(failure, run, &sorted) == false;
}

// Shorter pauses also change the random numbers, so a random failure can look like a stall.
void FailureSorter::TestStall(const FailureGate& failure, SortedFailure* sorted) {
  sorted->kind = FailureClass::kUnsorted;
  const absl::StatusOr<Trial> run = trials_.Once(sorted->config);
  if (!run.ok()) return;
  const RunConfig with = WithMachine(WithPauses(sorted->config, PausesIn(*run)), MachineOf(*run));
  // All failures share the runs without pauses.
  const RateComparison result = CompareRates(with, PlainRun(aimer_.ConfigOf(kCalibrationSeed)), failure, &trials_);
  if (result.rates.RulesOutRandomness()) sorted->kind = FailureClass::kStall;
  if (result.counterexample.has_value()) sorted->kind = FailureClass::kBug;
}

SortedFailure FailureSorter::Sort(const FailureGate& failure, const RunSummary& first) {
  SortedFailure sorted = Unsorted(failure, first);
  if (first.valid != Validity::kInvalid) return sorted;
  TryMoreSeeds(failure, &sorted.others);
  if (!sorted.others.has_pass) {
    if (sorted.others.failures < kSeedsOfAlways) return sorted;
    const bool passes = real_time_.Lack(failure);
    if (!Interrupted()) sorted.kind = passes ? FailureClass::kSimulation : FailureClass::kAlways;
    return sorted;
  }
  size_t tries = 0;
  for (const auto& [seed, run] : runs_) {
    if (seed < first.seed || !failure.IsIn(run) || tries++ >= kSeedsWithShortPauses) continue;
    if (FailsWithShortPauses(failure, run, &sorted).value_or(true)) break;
    sorted.kind = FailureClass::kStall;
  }
  if (sorted.kind == FailureClass::kStall) TestStall(failure, &sorted);
  return sorted;
}

}  // namespace gyre
