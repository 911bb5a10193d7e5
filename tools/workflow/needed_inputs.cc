#include "tools/workflow/needed_inputs.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <optional>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/search/minimize.h"

namespace gyre {
namespace {

// A blank repeats one byte. Its usual encodings repeat up to four characters, and its hash is masked as a number.
bool LooksBlank(std::string_view word) {
  for (size_t period = 1; period <= 4; ++period) {
    const size_t length = std::max<size_t>(period, 2);
    for (size_t at = 0; at + period + length <= word.size(); ++at) {
      if (word.substr(at, length) == word.substr(at + period, length)) return true;
    }
  }
  return word.find_first_not_of('x') == std::string_view::npos;
}

// A failure that only quotes a private value does not need it. With blanks, its message lacks words but has no new
// ones.
bool QuotesBlanks(const std::string& recorded, const std::string& blanked) {
  size_t at = 0;
  for (const absl::string_view word : absl::StrSplit(blanked, absl::ByAnyChar(" \"#&'(),./:;=?@[]{}"))) {
    const size_t found = LooksBlank(ToStd(word)) ? at : recorded.find(ToStd(word), at);
    if (found == std::string::npos) return false;
    at = found + (LooksBlank(ToStd(word)) ? 0 : word.size());
  }
  return !blanked.empty();
}

bool IsSameOutcome(const RunSummary& recorded, RunSummary run) {
  if (run.digest == recorded.digest && run.valid == recorded.valid) return true;
  for (const auto text : {&Failure::message, &Failure::test}) {
    const bool may_quote = text == &Failure::message || run.failure.test.ends_with(']');
    if (may_quote && QuotesBlanks(recorded.failure.*text, run.failure.*text))
      run.failure.*text = recorded.failure.*text;
  }
  return recorded.valid == Validity::kInvalid && MatchOf(recorded.failure, run) == FailureMatch::kSame;
}

}  // namespace

absl::StatusOr<NeededInputs> FindNeededInputs(size_t count, const RunSummary& recorded, ReplayWithInputs replay,
                                              const Console& console, std::chrono::seconds budget,
                                              const std::vector<size_t>& likely) {
  const auto deadline = std::chrono::steady_clock::now() + budget;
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
  const bool needs_only_likely = !likely.empty() && likely != all && reproduces(likely);
  if (!needs_only_likely && (count == 0 || Interrupted() || !reproduces(all))) return absl::AbortedError(problem);
  const Remaining& enough = needs_only_likely ? likely : all;

  StatusLine progress(console);
  bool is_late = false;
  Minimize(
      enough.size(), [&](size_t candidates, const std::function<Remaining(size_t)>& make) -> std::optional<size_t> {
        for (size_t i = 0; i < candidates; ++i) {
          is_late = Interrupted() || std::chrono::steady_clock::now() > deadline;
          if (is_late) break;
          Remaining real = make(i);
          for (size_t& input : real) input = enough[input];
          progress.ShowOrLog(Concat("Finding the needed files and variables: trying ", real.size(), " of ", count));
          if (!real.empty() && reproduces(real)) return i;
        }
        return std::nullopt;
      });
  if (!is_late) return *std::move(best);
  return absl::DeadlineExceededError(Concat("The run reads ", count, " files and variables that are not known to be ",
                                            "shareable, and ", budget.count(),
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
    for (Secret& secret : config->secrets) {
      if (is_needed[i] && secret.name == variable.name) secret.inherited_size = 0;
    }
    if (!is_needed[i] || variable.is_secret) continue;
    if (HoldsCredential(variable)) {
      config->secrets.push_back(MakeSecret(variable.name, variable.value, variable.file));
    } else {
      stored.push_back(EscapeForTerminal(Concat("$", variable.name)));
    }
  }
  return stored;
}

void RemoveOutput(RunSummary* summary) {
  summary->leak = summary->leak.empty() ? "" : "withheld";
  summary->obligations.clear();
  if (summary->docker.has_value()) summary->docker->notes.clear();
  if (summary->failure.anomaly.empty()) return;
  summary->failure = WithoutOutput(std::move(summary->failure));
  summary->text = NameOf(summary->failure);
}

}  // namespace gyre
