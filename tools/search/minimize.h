// The two algorithms of all searches: one for subsets, and one for integers. They make no runs themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"

namespace gyre {

// Indexes of items, ascending.
using Remaining = std::vector<size_t>;

// Returns the first of `count` candidates that still fails; nullopt if none does, or if time has run out.
using FirstFailing =
    absl::FunctionRef<std::optional<size_t>(size_t count, const std::function<Remaining(size_t)>& make)>;

inline constexpr size_t kFewItems = 16;

// Returns the items that the failure needs. `need` has the probability of that for each item, above 0 and at most 1.
// While more than kFewItems are left, the search gives up after `patience` passing candidates in a row.
Remaining Minimize(std::vector<double> need, FirstFailing first_failing, size_t patience = SIZE_MAX);
// The same, if nothing is known about the items.
Remaining Minimize(size_t count, FirstFailing first_failing);

// A condition is false at `below`, and true at `from`.
struct Boundary {
  int64_t below = 0;
  int64_t from = 0;
};

struct BoundaryOptions {
  int64_t step = 1;                  // the search ends when the bounds are this close,
  int64_t precision = INT64_MAX;     // or within 1/precision of `from`
  int64_t descent = 2;               // divides the interval until the condition is false once
  std::vector<int64_t> likely = {};  // values to try first
};

// Narrows the bounds by bisection. If `holds` returns nullopt, the search ends.
Boundary FindBoundary(Boundary bounds, absl::FunctionRef<std::optional<bool>(int64_t)> holds,
                      const BoundaryOptions& options = {});

}  // namespace gyre
