// Looks for a saved failure in a changed program whose replay no longer shows it. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/store/recorded.h"
#include "tools/variants/calibration.h"
#include "tools/variants/fresh_seeds.h"
#include "tools/variants/moved_pauses.h"

namespace gyre {

inline constexpr char kMayBeHidden[] = "the other failure may hide the saved one";

struct VariantSearch {
  std::optional<VariantRun> same;       // has the saved failure
  std::optional<VariantRun> different;  // the most telling run that fails in another way
  bool is_in_saved_test = false;        // `different` fails in the saved test
  bool is_new = false;                  // no seed file has the failure of `different`; never set for a bisection
  std::optional<VariantRun> unknown;    // the first run whose unknown verdict leaves the fix unchecked
  // The first run with each failure that another seed file has, by that file.
  std::map<std::string, VariantRun> known;
  std::optional<VariantRun> passing;  // the first one
  PauseSearch pauses;
  // Variants. Those of `gyre run` are fresh seeds as well.
  uint64_t tried = 0;
  uint64_t passed = 0;
  Duration wait;              // the sum of the waits in the last round
  bool has_original = false;  // the run before shrinking was repeated
  uint64_t fresh = 0;
  uint64_t fresh_passed = 0;
  uint64_t other_faults = 0;       // runs of WithOtherFaults
  bool uses_proof = false;         // the search was short, because the fix is proven
  bool was_short_of_time = false;  // a budget has left out some runs
  // Clauses; empty if they do not apply.
  std::string not_exercised;  // why nothing is proven
  std::string doubt;          // why a pass is weak evidence

  // Whether runs have exercised the saved failure, and none has it.
  bool is_gone() const { return !same && passing && not_exercised.empty() && !is_in_saved_test; }
  // The run that the user should look at, if there is one.
  const std::optional<VariantRun>& problem() const { return same ? same : unknown && !is_new ? unknown : different; }
};

struct VariantSearchOptions {
  JobOptions pool;
  std::optional<uint64_t> count;  // of variants, and of fresh seeds; nullopt: from the saved measurements
  bool is_for_bisect = false;
  bool has_fresh_seeds = true;
  bool may_share = true;      // starts, and the workload program
  bool is_for_proof = false;  // fresh seeds then get more time
  // Files with a FixProof share one budget.
  size_t fixed_files = 1;
  size_t fixed_tests = 1;
  Describer describe = nullptr;
  std::function<void(uint64_t runs)> progress = [](uint64_t) {};
  // The original run, and that many fresh seeds.
  std::function<std::vector<RunConfig>(uint64_t count)> runs_of_test = nullptr;
  FreshSeeds* fresh_seeds = nullptr;  // borrowed
  // Another seed file that has the run's failure, or an empty string. Such a failure says nothing about this fix.
  std::function<std::string(const RunSummary& run)> file_of = [](const RunSummary&) { return std::string(); };
};

// `config` is the replay of `recorded`, and `replay` its result. REQUIRES: recorded.failure.
VariantSearch SearchVariants(const Recorded& recorded, const RunConfig& config, const RunSummary& replay,
                             const VariantSearchOptions& options);

}  // namespace gyre
