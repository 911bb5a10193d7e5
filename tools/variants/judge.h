// Decides what the replay of a saved failure says about a changed program. A seed file, a directory of
// them, a pack and --bisect all use it. One thread.
//
// A fix holds if no run of its replay has a failure, except one that another seed file has. A bisection asks only
// whether a commit has the saved failure.
#pragma once

#include <cstdint>
#include <optional>

#include "tools/base/exit_status.h"
#include "tools/run/obligation.h"
#include "tools/variants/variant_search.h"

namespace gyre {

// The replay of the saved scenario, before any search.
struct ScenarioRun {
  enum class End : uint8_t {
    kDecided,        // nothing has changed, there is no saved failure, or the run shows it
    kPasses,         // although the recorded run failed
    kChecksNothing,  // it ended normally, but its few operations gave the checkers nothing to check
    kOtherBug,       // only other tests fail, or another of the user's checks during the recovery check
    kOtherProblem,   // it fails differently, or is unknown for another reason
  };

  RunSummary summary = {};
  End end = End::kDecided;
  bool did_less = false;     // a script made far fewer system calls than in the recorded run
  bool is_same_run = false;  // as the one that violated a property
};

// `has_changed` covers the program, its inputs and gyre's rules.
ScenarioRun ScenarioRunOf(const Recorded& recorded, const RunRecord& replay, const RunResult& result, bool has_changed);

enum class ReplayAnswer : uint8_t { kStillFails, kFailsDifferently, kNotExercised, kPasses };

// An answer with its evidence.
struct ReplayVerdict {
  ReplayAnswer answer = ReplayAnswer::kNotExercised;
  std::optional<VariantSearch> search = {};  // nullopt: the scenario has decided
  std::optional<VariantRun> deciding = {};   // takes the place of the scenario in the report

  // `shown` is the result of the scenario, or of `deciding`.
  RunSummary Applied(RunSummary shown) const;
};

// `run` is the result of `config`.
ReplayVerdict JudgeChange(const Recorded& recorded, const RunConfig& config, ScenarioRun run,
                          const VariantSearchOptions& options);

// The state of the obligation "fix".
Obligation::State StateOfFix(ReplayAnswer answer);

// `shown` is the result of ReplayVerdict::Applied. REQUIRES: recorded.expect.
bool IsAsExpected(const Recorded& recorded, ReplayAnswer answer, const RunSummary& shown);

enum class ReplayMode : uint8_t { kOneRun, kDirectory, kBisect };

// The table under "After a change" in docs/reference/commands.md.
ExitStatus StatusOfReplay(ReplayMode mode, const Recorded& recorded, ReplayAnswer answer, const RunSummary& shown,
                          bool is_reproduced);

}  // namespace gyre
