// Finds the private inputs that a run needs, by replaying it with blanks in place of the others. `gyre pack` and
// `gyre save` share only those. One thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "tools/base/console.h"
#include "tools/store/private_variables.h"
#include "tools/workflow/stored_run.h"

namespace gyre {

// Replays the run. An input is real if its element is true, and blank otherwise.
using ReplayWithInputs = absl::FunctionRef<absl::StatusOr<StoredRun>(const std::vector<bool>& is_real)>;

struct NeededInputs {
  std::vector<bool> is_needed;
  StoredRun run;  // with blanks for all other inputs
};

inline constexpr std::chrono::seconds kInputSearchBudget = std::chrono::minutes(10);

// A replay must fail like `recorded`. If `recorded` has no failure, the replay must have its digest. Takes one replay
// if no input is needed. The error is "aborted" if the run differs even with all inputs, and "deadline exceeded" if the
// search runs out of time. The inputs in `likely` are tried before the others.
absl::StatusOr<NeededInputs> FindNeededInputs(size_t count, const RunSummary& recorded, ReplayWithInputs replay,
                                              const Console& console, std::chrono::seconds budget = kInputSearchBudget,
                                              const std::vector<size_t>& likely = {});

// The variables whose element of `is_real` is false. `is_real` may have more elements.
std::vector<PrivateVariable> BlankOnes(const std::vector<PrivateVariable>& variables, const std::vector<bool>& is_real);

// Makes each needed variable that holds a credential a secret of the run, so that a replay takes it from the
// environment. Returns the names of the other needed variables, which are stored.
std::vector<std::string> KeepNeeded(const std::vector<PrivateVariable>& variables, const std::vector<bool>& is_needed,
                                    RunConfig* config);

// Leaves only the test and the kind of failure.
void RemoveOutput(RunSummary* summary);

// Starts the list of the needed inputs.
inline constexpr char kNeededHeading[] = "Not known to be shareable, but stored because the run needs them:\n";

}  // namespace gyre
