// ReplayJudge: decides what the replay of a saved failure says about a changed program. A seed file, a directory of
// them, a pack and --bisect all use it. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "tools/base/console.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/replay_judgement.h"
#include "tools/resolve/stack.h"
#include "tools/variants/variant_search.h"

namespace gyre {

// The result of the saved run alone.
enum class ReplayOutcome : uint8_t {
  kDecided,        // nothing has changed, there is no saved failure, or the run shows it
  kPasses,         // although the recorded run failed
  kChecksNothing,  // it ended normally, but its few operations gave the checkers nothing to check
  kOtherProblem,   // it fails differently, or is unknown for another reason
};
ReplayOutcome OutcomeOfReplay(const Recorded& recorded, const StoredRun& run, const ReplayJudgement& judgement);

enum class ReplayAnswer : uint8_t { kStillFails, kFailsDifferently, kNotExercised, kPasses };

struct ReplayVerdict {
  ReplayAnswer answer = ReplayAnswer::kNotExercised;
  std::optional<VariantSearch> search = {};  // nullopt: the saved run has decided
  std::optional<VariantRun> deciding = {};   // takes the place of the saved run in the report

  // `shown` is the result of the saved run, or of `deciding`.
  RunSummary Applied(RunSummary shown) const;
  // The lines about the search. `store` has a failing run that the report does not show, or is empty.
  std::string Text(const SavedFailure& saved, const RunConfig& config, const std::string& store) const;
  // Sets "answer" and "variants".
  void AddTo(const Recorded& recorded, const RunConfig& config, const std::string& store, Json* json) const;
};

struct JudgeOptions {
  JobOptions pool;
  std::optional<uint64_t> nearby;
  StackOfReplay stack;
  bool is_for_bisect = false;  // another failure is then no reason to stop looking
};

class ReplayJudge {
 public:
  // `console` is borrowed, and shows the progress.
  ReplayJudge(JudgeOptions options, const Console* console) : options_(std::move(options)), console_(*console) {}

  // Whether Judge makes more runs.
  bool Searches(const RunSummary& replay, ReplayOutcome outcome) const;
  // `replay` is the result of `config`.
  ReplayVerdict Judge(const Recorded& recorded, const RunConfig& config, const RunSummary& replay,
                      ReplayOutcome outcome);

 private:
  const JudgeOptions options_;
  const Console& console_;
  FreshSeeds fresh_seeds_;
};

// Runs `config` once more, and adds it to the default store without moving `latest`. Returns its directory, or an
// empty text if it cannot be stored.
std::string StoreVariant(const RunConfig& config);

}  // namespace gyre
