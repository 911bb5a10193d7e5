#include "tools/explain/trials_text.h"

#include <map>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {

std::string ListInSummary(const std::set<std::string>& items) {
  constexpr size_t kListColumns = 300;
  std::string text;
  size_t left = items.size();
  for (auto item = items.begin(); left > 0 && text.size() < kListColumns; ++item, --left)
    text += Concat(text.empty() ? "" : ", ", Shortened(EscapeForTerminal(*item), kListColumns));
  return left == 0 ? text : Concat(text, ", and ", left, " more in the JSON");
}

std::string OverlapsText(const TrialsSeen& seen) {
  return EscapeForTerminal(absl::StrJoin(seen.overlaps, ", ", absl::PairFormatter(" ")));
}

std::string RetriedText(const TrialsSeen& seen) {
  constexpr size_t kRefusalColumns = 100;
  std::set<std::string> kinds;
  std::set<std::string> refusals;
  for (const std::string& each : seen.retried) {
    if (kinds.insert(each.substr(0, each.find(": "))).second) refusals.insert(Shortened(each, kRefusalColumns));
  }
  return ListInSummary(refusals);
}

std::vector<std::string> WarningsOfTrials(const TrialsSeen& seen) {
  std::set<std::string> untested;
  for (const auto& [f, count] : seen.overlaps) {
    if (count == 0) untested.insert(f);
  }
  std::vector<std::string> warnings;
  if (!untested.empty()) {
    warnings.push_back(
        Concat("No trial has overlapped ", ListInSummary(untested),
               ", so its races are untested. It must succeed on a new key, after other operations of the "
               "workload. If it does, run more seeds: with faults, only odd seeds have overlaps."));
  }
  if (!seen.unstable.empty()) {
    warnings.push_back(Concat("Equal serial runs differ in ", ListInSummary(seen.unstable),
                              ", and gyre has accepted each of their outcomes. Unless a timer or a random choice "
                              "explains that, an operation races with its own background work."));
  }
  return warnings;
}

}  // namespace gyre
