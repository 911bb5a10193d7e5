#include "tools/search/pauses.h"

#include <algorithm>
#include <set>
#include <vector>

#include "tools/base/interrupt.h"
#include "tools/resolve/user_command.h"
#include "tools/run/cores.h"
#include "tools/run/thread_schedule.h"
#include "tools/search/changes.h"
#include "tools/search/failure_rates.h"
#include "tools/search/passes.h"
#include "tools/search/source_text.h"

namespace gyre {
namespace {

constexpr size_t kSeedsWithoutPauses = 12;

// The uses of a single property with which a run passes that fails on the plain machine. Empty if none was found.
std::vector<MachineEvent> PropertyThatPasses(RunConfig config, const FailureGate& failure, Trials* trials) {
  if (!MachineChoiceOf(config).has_value()) return {};
  config.runner_start = {};
  const auto drawn = [&](size_t i) {
    return WithSeed(WithOverrides(WithPauses(config, {}), kMachineKind, {}), config.seed + i + 1);
  };
  const auto passes = [&](const Trial& run) { return failure.IsAbsentFrom(run.summary); };
  const std::optional<size_t> seed = trials->First(kSeedsWithoutPauses, drawn, passes);
  const absl::StatusOr<Trial> passing = seed.has_value() ? trials->Once(drawn(*seed)) : absl::NotFoundError("");
  if (!passing.ok()) return {};
  std::map<const MachineRow*, std::vector<Decision>> properties;
  for (const Decision& each : MachineOf(*passing)) properties[MachineRowOfKey(each.key)].push_back(each);
  const auto with_one = [&](size_t i) {
    return WithMachine(drawn(*seed), std::next(properties.begin(), static_cast<ptrdiff_t>(i))->second);
  };
  const std::optional<size_t> property = trials->First(properties.size(), with_one, passes);
  std::vector<MachineEvent> events;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.varied = [&](const MachineEvent& event) { events.push_back(event); };
  if (property.has_value()) Run(with_one(*property), surroundings).IgnoreError();
  return events;
}

// Finds the cause of a run that fails without any pause, on the plain machine.
PauseCause WhatElseDecides(const RunConfig& config, const FailureGate& failure, OtherSeeds others, Trials* trials) {
  uint64_t seeds = 1;
  const auto passes_one = [&](const RunConfig& base, size_t count) {
    const auto next_seed = [&](size_t i) {
      RunConfig other = WithSeed(base, base.seed + i + 1);
      other.runner_start = {};  // the runner's start draws random numbers too
      return other;
    };
    const auto passes = [&](const Trial& run) {
      seeds = std::max(seeds, run.summary.seed - base.seed + 1);
      return failure.IsAbsentFrom(run.summary);
    };
    return trials->First(count, next_seed, passes).has_value();
  };
  RunConfig drawn = config;
  drawn.overrides.clear();
  drawn.has_aimed_pauses = false;
  PauseCause cause = EmptyPauseCause(config);
  using enum PauseCause::Kind;
  const bool never_passes = !others.has_pass && others.failures >= kSeedsOfAlways;
  if (!never_passes && passes_one(PlainRun(config), kSeedsWithoutPauses)) {
    cause.kind = kRandomNumbers;
  } else if (!never_passes && !trials->stopped() && (others.has_pass || passes_one(drawn, kSeedsOfAlways - 1))) {
    cause.kind = kPlainOrder;
  } else if (!never_passes && trials->stopped()) {
    cause.kind = kUnfinished;
  } else {
    cause.kind = RealTimeRuns(config).Lack(failure) ? kVirtualTime : kAlways;
  }
  cause.seeds = std::max(seeds, others.failures);
  if (cause.kind == PauseCause::Kind::kPlainOrder) cause.machine = PropertyThatPasses(config, failure, trials);
  if (cause.kind != PauseCause::Kind::kAlways) return cause;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> result = Run(PlainRun(config), surroundings);
  if (result.ok()) cause.unsupported = result->nodes[0].unsupported;
  return cause;
}

// Returns none if the run behaves differently when traced: a program can detect breakpoints.
std::vector<ThreadEvent> Watch(const RunConfig& config, const FailureGate& failure,
                               std::vector<MachineEvent>* machine) {
  std::vector<ThreadEvent> events;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.watch = [&](const ThreadEvent& event) { events.push_back(event); };
  surroundings.varied = [&](const MachineEvent& event) { machine->push_back(event); };
  absl::StatusOr<RunResult> result = Run(config, surroundings);
  if (result.ok()) MarkWantedText(failure.text, &*result);
  if (!result.ok() || !failure.IsIn(Summarize(config, *result))) return {};
  // A thread that was paused inside a runtime is attributed to the line that it runs next.
  for (auto event = events.begin(); event != events.end(); ++event) {
    if (!event->is_pause() || !event->line.file.empty()) continue;
    const auto next = std::find_if(event, events.end(), [&](const ThreadEvent& later) {
      return later.node == event->node && later.thread == event->thread && !later.line.file.empty();
    });
    if (next == events.end()) continue;
    event->line = next->line;
    event->goroutine = next->goroutine;
  }
  AddSourceText(config, &events);
  return events;
}

RunConfig PinnedResultOf(const Shrinker& shrinker) {
  return WithMachine(WithPauses(shrinker.Result(), PausesIn(shrinker.trial())), MachineOf(shrinker.trial()));
}

size_t CountPausesAndProperties(const Shrinker& shrinker) {
  return shrinker.size().pauses + MachineOf(shrinker.trial()).size();
}

// The runs that lack one pause, or one property of the machine.
std::vector<RunConfig> RunsWithoutOnePart(const Shrinker& shrinker) {
  const RunConfig whole = PinnedResultOf(shrinker);
  std::vector<RunConfig> runs;
  for (size_t i = 0; i < shrinker.size().pauses; ++i) {
    std::vector<Pause> pauses = PausesIn(shrinker.trial());
    pauses.erase(pauses.begin() + static_cast<ptrdiff_t>(i));
    runs.push_back(WithPauses(whole, pauses));
  }
  std::set<const MachineRow*> properties;
  for (const Decision& use : MachineOf(shrinker.trial())) {
    std::vector<Decision> machine = MachineOf(shrinker.trial());
    std::erase_if(machine, [&](const Decision& each) { return MachineRowOfKey(each.key) == MachineRowOfKey(use.key); });
    if (properties.insert(MachineRowOfKey(use.key)).second) runs.push_back(WithMachine(whole, machine));
  }
  return runs;
}

// One part of a real cause may only have changed the random numbers that the other parts need.
bool DropRandomPart(Shrinker* shrinker, Trials* trials) {
  constexpr size_t kMaxParts = 4;
  constexpr size_t kSeedsOfPart = 15;
  const std::vector<RunConfig> runs = RunsWithoutOnePart(*shrinker);
  return runs.size() > 1 && runs.size() <= kMaxParts && std::ranges::any_of(runs, [&](const RunConfig& without) {
           const RateComparison part =
               CompareRates(PinnedResultOf(*shrinker), without, shrinker->failure(), trials, kSeedsOfPart);
           return part.counterexample.has_value() && part.rates.without.count * 2 > part.rates.with.count &&
                  shrinker->Try(*part.counterexample);
         });
}

absl::Status PassingRunError() { return absl::FailedPreconditionError("This run does not fail."); }

}  // namespace

RealTimeRuns::RealTimeRuns(const RunConfig& config) : plain_(PlainRun(config)) {}

bool RealTimeRuns::Lack(const FailureGate& failure) {
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.needs_manifest = false;
  surroundings.charges_real_time = true;
  for (size_t run = 0; run < 2; ++run) {
    if (run == runs_.size()) {
      AllowedCores();
      const absl::StatusOr<RunResult> result = Run(plain_, surroundings);
      Unpin();
      runs_.push_back(result.ok() ? Summarize(plain_, *result) : RunSummary());
    }
    if (!failure.IsAbsentFrom(runs_[run])) return false;
  }
  return true;
}

bool IsPassingRun(const absl::Status& error) { return error == PassingRunError(); }

PauseCause EmptyPauseCause(const RunConfig& config) {
  PauseCause cause;
  cause.is_of_cluster = !HasNode(config, &NodeTraits::is_standalone);
  cause.directory = SourceDirectoryOf(config);
  if (!cause.is_of_cluster) cause.native_command = NativeCommand(config);
  return cause;
}

std::optional<FailureRates> ShrinkAndTestPauses(Shrinker* shrinker, Trials* trials) {
  constexpr size_t kRerunSeedsOfCluster = 22;  // each needs its own start
  const bool is_reserved = CountPausesAndProperties(*shrinker) > 0;
  trials->BeginPhase(is_reserved ? 0.75 : 1);
  shrinker->Shrink();
  trials->BeginPhase(1);
  if (CountPausesAndProperties(*shrinker) == 0) {
    if (is_reserved && !shrinker->is_finished()) shrinker->Shrink();
    return std::nullopt;
  }
  const size_t seeds = EmptyPauseCause(shrinker->best()).is_of_cluster ? kRerunSeedsOfCluster : kMaxRerunSeeds;
  for (;;) {
    const RunConfig with = PinnedResultOf(*shrinker);
    const RateComparison whole = CompareRates(with, PlainRun(with), shrinker->failure(), trials, seeds);
    if (whole.counterexample.has_value()) shrinker->Adopt(*whole.counterexample);
    if (whole.counterexample.has_value() || !DropRandomPart(shrinker, trials)) return whole.rates;
  }
}

std::optional<PauseCause> RemainingPauses(const Shrinker& shrinker, std::optional<FailureRates> reruns) {
  const size_t count = CountPausesAndProperties(shrinker);
  PauseCause cause = EmptyPauseCause(shrinker.best());
  cause.reruns = reruns;
  if (count == 0 || (cause.is_of_cluster && count > kMaxShortenedPauses)) return std::nullopt;
  cause.is_smallest = shrinker.is_finished() && count <= kMaxShortenedPauses;
  cause.events = Watch(PinnedResultOf(shrinker), shrinker.failure(), &cause.machine);
  return cause;
}

absl::StatusOr<FoundPauses> FindPauses(Shrinker* shrinker, Trials* trials, OtherSeeds others,
                                       const std::optional<FailureGate>& wanted) {
  const RunConfig config = shrinker->best();
  if (wanted.has_value()) trials->wanted_text = wanted->text;
  if (const absl::Status status = shrinker->Begin(nullptr, wanted); !status.ok()) {
    return trials->failure().ok() && !Interrupted() ? PassingRunError() : status;
  }
  if (config.runner_start.loads > 0) {
    trials->ShareStarts(shrinker->trial().summary);
    trials->Once(config).IgnoreError();  // saves the start
  }
  const FailureGate& failure = shrinker->failure();
  FoundPauses found{PlainRun(config), shrinker->trial().summary, {}};
  // The plain machine has another start than the snapshot, so the cheaper run comes first.
  bool fails_anyway = true;
  for (const RunConfig& simpler : {WithPauses(config, {}), found.smallest}) {
    if (!fails_anyway) break;
    fails_anyway = false;
    const auto check = [&](size_t, const Trial& run) { return fails_anyway = failure.IsIn(run.summary); };
    trials->RunEach(1, [&](size_t) { return simpler; }, {.wants_details = true}, check, true);
  }
  if (!trials->failure().ok()) return trials->failure();
  const std::optional<FailureRates> reruns = fails_anyway ? std::nullopt : ShrinkAndTestPauses(shrinker, trials);
  if (!fails_anyway) {
    found.smallest = PinnedResultOf(*shrinker);
    found.cause.pauses = RemainingPauses(*shrinker, reruns);
  }
  if (found.cause.pauses.has_value()) return found;
  if (EmptyPauseCause(config).is_of_cluster) return absl::NotFoundError("No pause explains the failure.");
  if (reruns.has_value()) {
    found.cause.pauses = EmptyPauseCause(config);
    found.cause.pauses->kind = PauseCause::Kind::kRandomNumbers;
    found.cause.pauses->reruns = reruns;
  } else {
    found.cause.pauses = WhatElseDecides(config, failure, others, trials);
  }
  return found;
}

bool FailsOnlyWithBreakpoints(const RunConfig& config) {
  const RunConfig without_pauses = PlainRun(config);
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> with = Run(without_pauses, surroundings);
  if (!with.ok() || with->valid != Validity::kInvalid) return false;
  surroundings.omits_breakpoints = true;
  const absl::StatusOr<RunResult> without = Run(without_pauses, surroundings);
  return without.ok() && without->valid == Validity::kValid && with->grade == "exact" && without->grade == "exact";
}

}  // namespace gyre
