// Delta debugging removes pauses. If several remain, each is tried alone at the maximum length, because a timeout often
// depends on their sum and not on a specific pause. Other single pauses are tried next. Bisection then shortens the
// remaining pauses, to two significant digits. A final run records what the threads do around them.
#include "tools/search/pauses.h"

#include <algorithm>
#include <numeric>
#include <vector>

#include "tools/base/interrupt.h"
#include "tools/run/run.h"
#include "tools/search/aim.h"
#include "tools/search/delta_debugging.h"
#include "tools/search/source_text.h"

namespace gyre {
namespace {

constexpr size_t kMaxShortened = 12;  // pauses
constexpr size_t kOtherPausesTried = 72;
constexpr size_t kSeedsWithoutPauses = 12;
constexpr size_t kSeedsWithPauses = 20;

using Pauses = std::vector<Pause>;

// The search treats the disturbances of a run with containers as pauses too.
bool IsDisturbance(const Decision& decision) { return std::ranges::count(kDisturbanceKinds, decision.kind) > 0; }

Pauses PausesIn(const Trial& trial) {
  Pauses pauses;
  for (const TakenDecision& named : trial.decisions) {
    const Decision& decision = named.decision;
    if (decision.kind == kPauseKind || IsDisturbance(decision)) pauses.emplace_back();
    if (IsOfPause(decision.kind) || IsDisturbance(decision)) pauses.back().push_back(decision);
  }
  return pauses;
}

// 1 us, and all lengths with two significant digits from 10 us up to but excluding `length`.
std::vector<int64_t> LengthsBelow(int64_t length) {
  std::vector<int64_t> lengths = {1'000};
  for (int64_t next = 10'000, step = 1'000; next < length; next += step) {
    lengths.push_back(next);
    if (next == 100 * step) step *= 10;
  }
  return length > lengths[0] ? lengths : std::vector<int64_t>();
}

// The failure that the search preserves.
struct WantedFailure {
  bool HasTest(const RunSummary& run) const {
    return std::count(run.failed_tests.names.begin(), run.failed_tests.names.end(), test) > 0;
  }
  bool IsIn(const RunSummary& run) const { return HasTest(given) ? HasTest(run) : FailsLike(given, run); }
  bool Passes(const RunSummary& run) const {
    return run.valid == Validity::kValid || (HasTest(given) && !run.failed_tests.names.empty() && !HasTest(run));
  }

  RunSummary given;
  std::string test;
};

class PauseSearch {
 public:
  PauseSearch(const RunConfig& config, const WantedFailure& failure, Trials* trials)
      : config_(config), failure_(failure), trials_(*trials) {}

  Pauses Fewest(const Pauses& all) {
    const auto some = [&](const Remaining& which) {
      Pauses pauses;
      for (const size_t i : which) pauses.push_back(all[i]);
      return pauses;
    };
    Remaining kept(all.size());
    std::iota(kept.begin(), kept.end(), 0);
    Pauses fewest = some(Minimize(kept, [&](size_t count, const std::function<Remaining(size_t)>& make) {
      return FirstFailing(count, [&](size_t i) { return some(make(i)); });
    }));
    if (fewest.size() < 2) return fewest;
    const auto alone = [&](size_t i) { return WithLength({fewest[i]}, 0, config_.late.ns()); };
    const std::optional<size_t> found = FirstFailing(fewest.size(), alone);
    return found.has_value() ? alone(*found) : fewest;
  }

  // A JVM has thousands of thread pauses, and a run with containers takes seconds. One run can rule them all out.
  Pauses OnlyDisturbancesIfEnough(const Pauses& all) {
    Pauses disturbances = all;
    std::erase_if(disturbances, [](const Pause& each) { return !IsDisturbance(each[0]); });
    if (disturbances.empty() || disturbances.size() == all.size()) return all;
    return FirstFailing(1, [&](size_t) { return disturbances; }).has_value() ? disturbances : all;
  }

  // Replaces several pauses with a single one that causes the same failure, which is easier to understand.
  std::optional<Pause> Single() {
    const Pauses others = LikelyPauses(WithPauses(config_, {}), kOtherPausesTried);
    const std::optional<size_t> found = FirstFailing(others.size(), [&](size_t i) { return Pauses{others[i]}; });
    return found.has_value() ? std::optional(others[*found]) : std::nullopt;
  }

  Pauses Shortest(Pauses pauses) {
    for (size_t i = 0; i < pauses.size() && pauses.size() <= kMaxShortened; ++i) {
      Pauses simpler = pauses;
      std::erase_if(simpler[i], [](const Decision& each) { return each.kind == kPauseProcessKind; });
      const bool was_of_process = simpler[i].size() < pauses[i].size();
      if (was_of_process && FirstFailing(1, [&](size_t) { return simpler; }).has_value()) pauses = simpler;
      const std::vector<int64_t> lengths = LengthsBelow(pauses[i][0].value);
      // Most races need only a minimal pause, so the shortest is tried first.
      for (size_t low = 0, high = lengths.size(), next = 0; low < high; next = (low + high) / 2) {
        Pauses shorter = WithLength(pauses, i, lengths[next]);
        if (FirstFailing(1, [&](size_t) { return shorter; }).has_value()) {
          pauses = std::move(shorter);
          high = next;
        } else {
          low = next + 1;
        }
      }
    }
    return pauses;
  }

  // Finds the cause of a run that fails without any pause.
  PauseCause WhatElseDecides(bool others_pass) {
    uint64_t seeds = 1;
    const auto passes_one = [&](const RunConfig& base, size_t count) {
      const auto next_seed = [&](size_t i) {
        RunConfig other = base;
        other.seed += i + 1;
        return other;
      };
      const auto passes = [&](const RunSummary& run) {
        seeds = std::max(seeds, run.seed - base.seed + 1);
        return failure_.Passes(run);
      };
      return trials_.First(count, next_seed, passes).has_value();
    };
    RunConfig drawn = config_;
    drawn.overrides.clear();
    drawn.has_aimed_pauses = false;
    PauseCause cause;
    cause.directory = LoneTestOf(config_)->workspace->directory;
    cause.kind = passes_one(WithPauses(config_, {}), kSeedsWithoutPauses) ? PauseCause::Kind::kRandomNumbers
                 : others_pass || passes_one(drawn, kSeedsWithPauses - 1) ? PauseCause::Kind::kPlainOrder
                                                                          : PauseCause::Kind::kAlways;
    cause.seeds = seeds;
    if (cause.kind != PauseCause::Kind::kAlways) return cause;
    cause.native_command = NativeCommand(config_.typed.run_words, cause.directory);
    RunSurroundings surroundings;
    surroundings.interrupted = InterruptFlag();
    const absl::StatusOr<RunResult> result = Run(WithPauses(config_, {}), surroundings);
    if (result.ok()) cause.unsupported = result->nodes[0].unsupported;
    return cause;
  }

 private:
  static Pauses WithLength(Pauses pauses, size_t i, int64_t length) {
    pauses[i][0].value = length;
    return pauses;
  }

  std::optional<size_t> FirstFailing(size_t count, absl::FunctionRef<Pauses(size_t)> make) {
    return trials_.First(
        count, [&](size_t i) { return WithPauses(config_, make(i)); },
        [&](const RunSummary& run) { return failure_.IsIn(run); });
  }

  const RunConfig& config_;
  const WantedFailure& failure_;
  Trials& trials_;
};

// Returns none if the run behaves differently when traced: a program can detect breakpoints.
std::vector<ThreadEvent> Watch(const RunConfig& config, const WantedFailure& failure) {
  std::vector<ThreadEvent> events;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  surroundings.watch = [&](const ThreadEvent& event) { events.push_back(event); };
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  if (!result.ok() || !failure.IsIn(Summarize(config, *result))) return {};
  // A thread that was paused inside a runtime is attributed to the line that it runs next.
  for (auto event = events.begin(); event != events.end(); ++event) {
    if (!event->is_pause() || !event->line.file.empty()) continue;
    const auto next = std::find_if(event, events.end(), [&](const ThreadEvent& later) {
      return later.thread == event->thread && !later.line.file.empty();
    });
    if (next == events.end()) continue;
    event->line = next->line;
    event->goroutine = next->goroutine;
  }
  AddSourceText(config, &events);
  return events;
}

}  // namespace

RunConfig WithPauses(RunConfig config, const std::vector<Pause>& pauses) {
  for (const std::string_view kind : kPauseKinds) {
    config = WithOverrides(config, kind, {{std::string(kind), "*", 0, 0}});
  }
  for (const std::string_view kind : kDisturbanceKinds) {
    if (config.docker.has_value()) config = WithOverrides(config, kind, {{std::string(kind), "*", 0, 0}});
  }
  for (const Pause& pause : pauses) config.overrides.insert(config.overrides.end(), pause.begin(), pause.end());
  return config;
}

absl::StatusOr<FoundPauses> FindPauses(const RunConfig& config, bool others_pass, Trials* trials,
                                       const std::string& test) {
  const absl::StatusOr<Trial> given = trials->Once(config);
  if (!given.ok()) return given.status();
  if (given->summary.valid != Validity::kInvalid) return absl::FailedPreconditionError("This run does not fail.");
  FoundPauses found{config, given->summary, {}};
  found.cause.pauses.emplace().directory = LoneTestOf(config)->workspace->directory;
  const WantedFailure failure{found.failure, test};
  PauseSearch search(config, failure, trials);
  // This run ignores the time budget, because there is no result without it.
  const absl::StatusOr<Trial> plain = trials->Once(WithPauses(config, {}));
  if (!plain.ok()) return plain.status();
  if (failure.IsIn(plain->summary)) {
    found.smallest = WithPauses(config, {});
    found.cause.pauses = search.WhatElseDecides(others_pass);
    return found;
  }
  trials->BeginPhase(0.5);
  Pauses pauses = search.Fewest(search.OnlyDisturbancesIfEnough(PausesIn(*given)));
  trials->BeginPhase(1);
  const bool has_disturbance = std::ranges::any_of(pauses, [](const Pause& each) { return IsDisturbance(each[0]); });
  if (pauses.size() > 1 && !has_disturbance && !trials->stopped()) {
    if (const std::optional<Pause> single = search.Single()) pauses = {*single};
  }
  pauses = search.Shortest(pauses);
  // Shorter pauses may make other pauses unnecessary.
  if (pauses.size() > 1) {
    const Pauses fewer = search.Fewest(pauses);
    if (fewer.size() < pauses.size()) pauses = search.Shortest(fewer);
  }
  found.smallest = WithPauses(config, pauses);
  found.cause.pauses->is_smallest = !trials->stopped() && pauses.size() <= kMaxShortened;
  found.cause.pauses->events = Watch(found.smallest, failure);
  return found;
}

bool FailsOnlyWithBreakpoints(const RunConfig& config) {
  const RunConfig without_pauses = WithPauses(config, {});
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> with = Run(without_pauses, surroundings);
  if (!with.ok() || with->valid != Validity::kInvalid) return false;
  surroundings.omits_breakpoints = true;
  const absl::StatusOr<RunResult> without = Run(without_pauses, surroundings);
  return without.ok() && without->valid == Validity::kValid && with->grade == "exact" && without->grade == "exact";
}

}  // namespace gyre
