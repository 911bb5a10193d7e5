#include "tools/cli/needed_inputs.h"

#include <chrono>
#include <numeric>
#include <optional>
#include <utility>

#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/search/minimize.h"

namespace gyre {
namespace {

constexpr std::chrono::seconds kSearchBudget(600);

bool IsSameOutcome(const RunSummary& recorded, const RunSummary& run) {
  return run.digest == recorded.digest || (recorded.valid == Validity::kInvalid && MatchOf(recorded.failure, run) == FailureMatch::kSame);
}

}  // namespace

absl::StatusOr<NeededInputs> FindNeededInputs(size_t count, const RunSummary& recorded, ReplayWithInputs replay,
                                              const Console& console) {
  const auto deadline = std::chrono::steady_clock::now() + kSearchBudget;
  std::optional<NeededInputs> best;
  std::string problem = "The replay has another result.";
  const auto reproduces = [&](const Remaining& real) {
    std::vector<bool> is_real(count);
    for (const size_t input : real) is_real[input] = true;
    absl::StatusOr<StoredRun> run = replay(is_real);
    if (!run.ok()) problem = std::string(run.status().message());
    if (!run.ok() || !IsSameOutcome(recorded, run->record.result)) return false;
    best = NeededInputs{std::move(is_real), *std::move(run)};
    return true;
  };
  if (reproduces({})) return *std::move(best);
  Remaining all(count);
  std::iota(all.begin(), all.end(), 0);
  if (count == 0 || Interrupted() || !reproduces(all)) return absl::AbortedError(problem);

  StatusLine progress(console);
  bool is_late = false;
  Minimize(count, [&](size_t candidates, const std::function<Remaining(size_t)>& make) -> std::optional<size_t> {
    for (size_t i = 0; i < candidates; ++i) {
      is_late = Interrupted() || std::chrono::steady_clock::now() > deadline;
      if (is_late) break;
      const Remaining real = make(i);
      progress.Show(Concat("Finding the needed files and variables: trying ", real.size(), " of ", count));
      if (!real.empty() && reproduces(real)) return i;
    }
    return std::nullopt;
  });
  if (!is_late) return *std::move(best);
  return absl::DeadlineExceededError(Concat("The run reads ", count, " files and variables that are not known to be ",
                                            "shareable, and ", kSearchBudget.count(),
                                            " s were not enough to find the ones that it needs."));
}

std::vector<PrivateVariable> BlankOnes(const std::vector<PrivateVariable>& variables,
                                       const std::vector<bool>& is_real) {
  std::vector<PrivateVariable> blank;
  for (size_t i = 0; i < variables.size(); ++i) {
    if (!is_real[i]) blank.push_back(variables[i]);
  }
  return blank;
}

std::vector<std::string> KeepNeeded(const std::vector<PrivateVariable>& variables, const std::vector<bool>& is_needed,
                                    RunConfig* config) {
  std::vector<std::string> stored;
  for (size_t i = 0; i < variables.size(); ++i) {
    const PrivateVariable& variable = variables[i];
    if (!is_needed[i]) continue;
    if (HoldsCredential(variable)) {
      config->secrets.push_back(MakeSecret(variable.name, variable.value, variable.file));
    } else {
      stored.push_back(EscapeForTerminal(Concat("$", variable.name)));
    }
  }
  return stored;
}

}  // namespace gyre
