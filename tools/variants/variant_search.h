// Looks for a saved failure in a changed program whose replay no longer shows it. One thread.
#pragma once

#include <cstdint>
#include <functional>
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
  bool is_decisive = false;             // `different` shows that the program is wrong in the saved scenario or test
  std::optional<VariantRun> passing;    // the first one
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
  // Whether another seed file has the run's failure. Such a failure says nothing about this fix.
  std::function<bool(const RunSummary& run)> is_known = [](const RunSummary&) { return false; };
};

// `config` is the replay of `recorded`, and `replay` its result. REQUIRES: recorded.failure.
VariantSearch SearchVariants(const Recorded& recorded, const RunConfig& config, const RunSummary& replay,
                             const VariantSearchOptions& options);

}  // namespace gyre
