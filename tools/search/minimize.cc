// Minimize follows Wang and others, "Probabilistic delta debugging" (ESEC/FSE 2021). Each candidate removes the set
// with the greatest expected gain. If the candidate passes, the items of that set become more likely to be needed. An
// item is certainly needed once a candidate has passed without that item alone.
#include "tools/search/minimize.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

namespace gyre {
namespace {

constexpr size_t kMaxPlanned = 16;  // candidates at a time

// Updates `need` as if the candidate had passed. Returns no item if all are certainly needed.
Remaining NextRemoval(Remaining items, std::vector<double>& need) {
  std::ranges::stable_sort(items, {}, [&](size_t item) { return need[item]; });
  double all_unneeded = 1;
  size_t size = 0;
  while (size < items.size() && static_cast<double>(size + 1) * need[items[size]] < 1) {
    all_unneeded *= 1 - need[items[size++]];
  }
  items.resize(size);
  for (const size_t item : items) need[item] = size == 1 ? 1 : need[item] / (1 - all_unneeded);
  std::ranges::sort(items);
  return items;
}

Remaining Without(const Remaining& all, const Remaining& removed) {
  Remaining rest;
  std::ranges::set_difference(all, removed, std::back_inserter(rest));
  return rest;
}

}  // namespace

Remaining Minimize(std::vector<double> need, FirstFailing first_failing, size_t patience) {
  Remaining all(need.size());
  std::iota(all.begin(), all.end(), 0);
  for (size_t misses = 0; all.size() <= kFewItems || misses < patience;) {
    // Each candidate is planned for the case that all earlier ones pass, so several can run at once.
    std::vector<Remaining> removals;
    std::vector<double> planned = need;
    while (removals.size() < (all.size() <= kFewItems ? kMaxPlanned : std::min(kMaxPlanned, patience - misses))) {
      Remaining removal = NextRemoval(all, planned);
      if (removal.empty()) break;
      removals.push_back(std::move(removal));
    }
    if (removals.empty()) break;
    const std::optional<size_t> found =
        first_failing(removals.size(), [&](size_t i) { return Without(all, removals[i]); });
    misses = found.has_value() ? 0 : misses + removals.size();
    for (size_t i = 0; i < found.value_or(removals.size()); ++i) NextRemoval(all, need);
    if (!found.has_value()) continue;
    all = Without(all, removals[*found]);
    // Some candidates pass only because the removal shifts the timing, so a success makes the search bolder again.
    for (const size_t item : all) need[item] *= need[item] < 0.5 ? 0.75 : 1;
  }
  return all;
}

Remaining Minimize(size_t count, FirstFailing first_failing) {
  return Minimize(std::vector<double>(count, 1 / (static_cast<double>(count) + 1)), first_failing);
}

Boundary FindBoundary(Boundary bounds, absl::FunctionRef<std::optional<bool>(int64_t)> holds,
                      const BoundaryOptions& options) {
  const int64_t lowest = bounds.below;
  while (bounds.from - bounds.below > std::max(options.step, bounds.from / options.precision)) {
    const auto is_inside = [&](int64_t value) { return value > bounds.below && value < bounds.from; };
    const auto likely = std::ranges::find_if(options.likely, is_inside);
    const int64_t part = (bounds.from - bounds.below) / (bounds.below == lowest ? options.descent : 2);
    const int64_t value = likely != options.likely.end() ? *likely : bounds.below + std::max<int64_t>(part, 1);
    const std::optional<bool> result = holds(value);
    if (!result.has_value()) break;
    (*result ? bounds.from : bounds.below) = value;
  }
  return bounds;
}

}  // namespace gyre
