#include "tools/workflow/needed_assumptions.h"

#include <algorithm>

namespace gyre {
namespace {

// Any change hides a rare bug, so a passing control proves little. The failure must also survive other delays.
constexpr int64_t kReseededRuns = 2;

bool Breaks(const Assumptions& broken, const Assumption& needed) {
  return std::ranges::any_of(broken, [&](const Assumption& each) {
    return each.fault == needed.fault && each.node == needed.node &&
           (needed.limit_ns == 0 || each.jump_ns > needed.limit_ns);
  });
}

}  // namespace

Assumptions FindNeededAssumptions(const RunConfig& config, const Failure& failure, const ExperimentRunner& run) {
  // An outage has another identity after another fault, so only the kind of the anomaly counts.
  const auto fails = [&](const RunConfig& changed) -> std::optional<bool> {
    const std::optional<RunSummary> summary = run(changed);
    if (!summary.has_value()) return std::nullopt;
    return summary->valid == Validity::kInvalid && summary->failure.anomaly == failure.anomaly;
  };
  const auto suffices = [&](const Assumptions& granted) { return fails(Granting(config, granted)) == false; };
  Assumptions needed = AssumptionsBrokenBy(config);
  if (needed.empty() || !suffices(needed)) return {};
  for (int64_t seed = 1; seed <= kReseededRuns; ++seed) {
    RunConfig reseeded = config;
    reseeded.overrides.push_back({"reseed", "", seed, 0});
    if (fails(reseeded) != true) return {};
  }
  for (size_t i = needed.size(); i-- > 0 && needed.size() > 1;) {
    Assumptions fewer = needed;
    fewer.erase(fewer.begin() + static_cast<ptrdiff_t>(i));
    if (suffices(fewer)) needed = fewer;
  }
  for (Assumption& each : needed) {
    for (const int64_t limit : LimitsBelow(each.jump_ns)) {
      each.limit_ns = limit;
      if (suffices(needed)) break;
      each.limit_ns = 0;
    }
  }
  return needed;
}

std::optional<Assumptions> SettledFailures::Find(const std::string& group, const Assumptions& broken) const {
  if (broken.empty() || bugs_.contains(group)) return Assumptions();
  for (auto [each, end] = assumed_.equal_range(group); each != end; ++each) {
    if (std::ranges::all_of(each->second, [&](const Assumption& one) { return Breaks(broken, one); }))
      return each->second;
  }
  return std::nullopt;
}

void SettledFailures::Add(const std::string& group, const Assumptions& needed) {
  if (needed.empty()) {
    bugs_.insert(group);
  } else {
    assumed_.emplace(group, needed);
  }
}

}  // namespace gyre
