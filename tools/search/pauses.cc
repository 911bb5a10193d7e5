#include "tools/search/pauses.h"

#include <algorithm>
#include <vector>

#include "tools/base/interrupt.h"
#include "tools/resolve/user_command.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"
#include "tools/search/source_text.h"

namespace gyre {
namespace {

constexpr size_t kSeedsWithoutPauses = 12;
constexpr size_t kSeedsWithPauses = 20;

// Finds the cause of a run that fails without any pause.
PauseCause WhatElseDecides(const RunConfig& config, const FailureGate& failure, bool others_pass, Trials* trials) {
  uint64_t seeds = 1;
  const auto passes_one = [&](const RunConfig& base, size_t count) {
    const auto next_seed = [&](size_t i) {
      RunConfig other = base;
      other.seed += i + 1;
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
  PauseCause cause;
  cause.directory = TestDirectoryOf(config);
  cause.kind = passes_one(WithPauses(config, {}), kSeedsWithoutPauses)  ? PauseCause::Kind::kRandomNumbers
               : others_pass || passes_one(drawn, kSeedsWithPauses - 1) ? PauseCause::Kind::kPlainOrder
                                                                        : PauseCause::Kind::kAlways;
  cause.seeds = seeds;
  if (cause.kind != PauseCause::Kind::kAlways) return cause;
  cause.native_command = NativeCommand(config);
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> result = Run(WithPauses(config, {}), surroundings);
  if (result.ok()) cause.unsupported = result->nodes[0].unsupported;
  return cause;
}

// Returns none if the run behaves differently when traced: a program can detect breakpoints.
std::vector<ThreadEvent> Watch(const RunConfig& config, const FailureGate& failure) {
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

absl::Status PassingRunError() { return absl::FailedPreconditionError("This run does not fail."); }

}  // namespace

bool IsPassingRun(const absl::Status& error) { return error == PassingRunError(); }

absl::StatusOr<FoundPauses> FindPauses(Shrinker* shrinker, Trials* trials, bool others_pass, const std::string& test) {
  const RunConfig config = shrinker->best();
  if (const absl::Status status = shrinker->Begin(nullptr, test); !status.ok()) {
    return trials->failure().ok() && !Interrupted() ? PassingRunError() : status;
  }
  if (config.runner_start.loads > 0) {
    trials->ShareStarts(shrinker->trial().summary);
    trials->Once(config).IgnoreError();  // saves the start
  }
  const FailureGate& failure = shrinker->failure();
  FoundPauses found{WithPauses(config, {}), shrinker->trial().summary, {}};
  const absl::StatusOr<Trial> plain = trials->Required(found.smallest);
  if (!plain.ok()) return plain.status();
  if (failure.IsIn(plain->summary)) {
    found.cause.pauses = WhatElseDecides(config, failure, others_pass, trials);
    return found;
  }
  shrinker->Shrink();
  found.smallest = WithPauses(shrinker->Result(), PausesIn(shrinker->trial()));
  PauseCause& cause = found.cause.pauses.emplace();
  cause.directory = TestDirectoryOf(config);
  cause.is_smallest = shrinker->is_finished() && shrinker->size().pauses <= kMaxShortenedPauses;
  cause.events = Watch(found.smallest, failure);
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
