// Chance: how often the runs of a wrong node fail as they should, and what one failure costs. This is how options are
// compared: those are better that convict with less processor time. Plain values; measuring takes one thread.
#pragma once

#include <cstdint>

#include "absl/status/statusor.h"
#include "tools/run/seed_range.h"
#include "tools/search/trials.h"
#include "tools/search/zoo_table.h"

namespace gyre {

struct Chance {
  uint64_t runs = 0;
  uint64_t failures = 0;      // as the row expects them; of a right node: any run that is not valid
  uint64_t first_failure = 0;  // its seed
  double cpu_seconds = 0;     // of all runs

  // The bounds of a seed's chance to fail, with 95% confidence (Wilson's interval).
  double low() const;
  double high() const;
};

// Runs the seeds as `gyre sweep` does with the row's options and `options`, until there have been enough failures to
// know the chance. Errors are one sentence, also those of a run without result.
absl::StatusOr<Chance> MeasureChance(const ZooRow& row, const Words& options, const SeedRange& seeds, Trials* trials);

}  // namespace gyre
