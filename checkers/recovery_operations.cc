#include "checkers/recovery_operations.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace gyre {

size_t StartOfRecovery(const History& history) {
  return static_cast<size_t>(std::ranges::find(history.ops(), true, &Op::recovery) - history.ops().begin());
}

History BeforeRecovery(const History& history) {
  const auto begin = history.ops().begin();
  return *History::Make({begin, begin + static_cast<ptrdiff_t>(StartOfRecovery(history))}, Overlap::kLeavesOpen);
}

absl::StatusOr<Verdict> CheckEarlyPhasesFirst(const History& history,
                                              absl::FunctionRef<absl::StatusOr<Verdict>(const History&)> check) {
  absl::StatusOr<Verdict> whole = check(history);
  if (!whole.ok() || whole->valid == Validity::kValid || StartOfRecovery(history) == history.size()) return whole;
  absl::StatusOr<Verdict> before = check(BeforeRecovery(history));
  return before.ok() && before->valid != Validity::kInvalid ? std::move(whole) : std::move(before);
}

Verdict CheckAroundFinalReads(const History& history, absl::FunctionRef<Verdict(const History&)> check) {
  const size_t start = StartOfRecovery(history);
  if (start == history.size()) return check(history);
  Verdict before = check(BeforeRecovery(history));
  if (before.valid == Validity::kInvalid) return before;
  Verdict whole = check(history);
  std::erase_if(whole.anomalies, [&](const Anomaly& anomaly) {
    const Json* known = anomaly.witness.Find("known");
    const bool had_time_to_spread = known != nullptr && known->is_int() && known->AsUint() < start;
    return (anomaly.kind == "lost" || anomaly.kind == "unseen") && !had_time_to_spread;
  });
  return whole.valid == Validity::kInvalid && !whole.anomalies.empty() ? std::move(whole) : std::move(before);
}

}  // namespace gyre
