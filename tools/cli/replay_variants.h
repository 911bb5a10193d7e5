// The part of `gyre replay` that a single run and a directory of seed files share: when variants are run, and what
// their result does to the verdict. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/base/console.h"
#include "tools/cli/stored_run.h"
#include "tools/explain/replay_judgement.h"
#include "tools/variants/variant_search.h"

namespace gyre {

enum class ReplayOutcome : uint8_t {
  kDecided,        // nothing has changed, there is no saved failure, or the run shows it
  kPasses,         // although the recorded run failed
  kChecksNothing,  // it ended normally, but its few operations gave the checkers nothing to check
  kOtherProblem,   // it fails differently, or is unknown for another reason
};
ReplayOutcome OutcomeOfReplay(const Recorded& recorded, const StoredRun& run, const ReplayJudgement& judgement);

// Shows its progress on the console.
VariantSearch RunVariantsOfReplay(const Recorded& recorded, const RunConfig& config, VariantSearchOptions options,
                                  const Console& console);

// The variant whose verdict replaces that of the replay, or nullptr. For git bisect, only the saved failure counts.
const VariantRun* DecidingVariant(const VariantSearch& search, ReplayOutcome outcome, bool is_for_bisect);

// Runs `config` once more, and adds it to the default store without moving `latest`. Returns its directory, or an
// empty text if it cannot be stored.
std::string StoreVariant(const RunConfig& config);

}  // namespace gyre
