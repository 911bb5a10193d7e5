#include "tools/search/minimize.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/rng.h"

namespace gyre::minimize_test {
namespace {

using Fails = std::function<bool(const Remaining&)>;

// Minimizes 0 .. count-1, one candidate after the other. Counts the candidates that were tried.
Remaining Minimized(size_t count, const Fails& fails, size_t* runs, size_t most_runs = SIZE_MAX) {
  return Minimize(count, [&](size_t pieces, const std::function<Remaining(size_t)>& make) -> std::optional<size_t> {
    for (size_t i = 0; i < pieces; ++i) {
      if (*runs == most_runs) return std::nullopt;
      ++*runs;
      const Remaining candidate = make(i);
      CHECK(std::is_sorted(candidate.begin(), candidate.end()));
      if (fails(candidate)) return i;
    }
    return std::nullopt;
  });
}

bool HasAll(const Remaining& candidate, const Remaining& needed) {
  return std::includes(candidate.begin(), candidate.end(), needed.begin(), needed.end());
}

TEST_CASE("what is needed is found, whatever it is: all subsets of up to eight things") {
  for (size_t count = 0; count <= 8; ++count) {
    for (unsigned mask = 0; mask < 1u << count; ++mask) {
      Remaining needed;
      for (size_t i = 0; i < count; ++i) {
        if ((mask >> i & 1) != 0) needed.push_back(i);
      }
      size_t runs = 0;
      CHECK(Minimized(
                count, [&](const Remaining& c) { return HasAll(c, needed); }, &runs) == needed);
    }
  }
}

TEST_CASE("few of many are found in few runs") {
  struct Row {
    size_t count;
    size_t needed;
    size_t most_runs;
  };
  for (const Row& row : {Row{1000, 1, 40}, Row{1000, 4, 120}, Row{1000, 10, 250}, Row{10000, 5, 200}}) {
    Draw draw(row.count, "needed", row.needed);
    std::set<size_t> drawn;
    while (drawn.size() < row.needed) drawn.insert(draw.Below(row.count));
    const Remaining needed(drawn.begin(), drawn.end());
    size_t runs = 0;
    CHECK(Minimized(
              row.count, [&](const Remaining& c) { return HasAll(c, needed); }, &runs) == needed);
    CHECK_MESSAGE(runs <= row.most_runs, Concat(row.needed, " of ", row.count, " took ", runs, " runs"));
  }
}

TEST_CASE("where things depend on each other nothing can be left out alone") {
  // By drawn rules "these all, or those all", so that what remains fails and is minimal though not the smallest.
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Draw draw(seed, "rules", 0);
    std::vector<Remaining> rules(1 + draw.Below(4));
    for (Remaining& rule : rules) {
      for (size_t i = 0; i < 30; ++i) {
        if (draw.Below(6) == 0) rule.push_back(i);
      }
    }
    const Fails fails = [&](const Remaining& candidate) {
      return std::any_of(rules.begin(), rules.end(), [&](const Remaining& rule) { return HasAll(candidate, rule); });
    };
    size_t runs = 0;
    const Remaining found = Minimized(30, fails, &runs);
    CHECK(fails(found));
    for (size_t i = 0; i < found.size(); ++i) {
      Remaining less = found;
      less.erase(less.begin() + static_cast<std::ptrdiff_t>(i));
      CHECK_FALSE(fails(less));
    }
  }
}

TEST_CASE("when time is over what is left is what last failed") {
  const Remaining needed = {3, 50, 77};
  const Fails fails = [&](const Remaining& candidate) { return HasAll(candidate, needed); };
  size_t size = 100;
  for (size_t most = 0; most < 60; most += 5) {
    size_t runs = 0;
    const Remaining found = Minimized(100, fails, &runs, most);
    CHECK(fails(found));
    CHECK(found.size() <= size);
    size = found.size();
  }
  CHECK(size < 20);
}

// Tries the candidates in order, and counts them.
Remaining MinimizedWith(const std::vector<double>& need, const Remaining& needed, size_t patience, size_t* runs) {
  const auto first_failing = [&](size_t count, const std::function<Remaining(size_t)>& make) -> std::optional<size_t> {
    for (size_t i = 0; i < count; ++i) {
      ++*runs;
      if (HasAll(make(i), needed)) return i;
    }
    return std::nullopt;
  };
  return Minimize(need, first_failing, patience);
}

TEST_CASE("a right guess removes all other items in one run, and a wrong guess only costs runs") {
  std::vector<double> need(1000, 1e-4);
  need[10] = need[500] = 0.9;
  size_t runs = 0;
  CHECK(MinimizedWith(need, {10, 500}, SIZE_MAX, &runs) == Remaining{10, 500});
  CHECK(runs == 3);
  CHECK(MinimizedWith(need, {11, 999}, SIZE_MAX, &runs) == Remaining{11, 999});
}

TEST_CASE("patience limits the runs for a long list, but not for a short one") {
  for (const size_t count : {kFewItems, size_t{100}}) {
    Remaining all(count);
    std::iota(all.begin(), all.end(), 0);
    size_t runs = 0;
    CHECK(MinimizedWith(std::vector<double>(count, 0.5), all, 5, &runs) == all);
    CHECK(runs == (count == kFewItems ? count : 5));
  }
}

TEST_CASE("a boundary is found exactly, whatever is tried first") {
  for (const BoundaryOptions& options : {BoundaryOptions(), {.descent = 8}, {.likely = {-5, 1, 39, 20, 400}}}) {
    for (int64_t least = 1; least <= 40; ++least) {
      const Boundary found = FindBoundary({0, 40}, [&](int64_t value) { return value >= least; }, options);
      CHECK(std::pair(found.below, found.from) == std::pair(least - 1, least));
    }
  }
}

TEST_CASE("the search for a boundary ends at its precision, at a likely value, or when it has no answer") {
  size_t runs = 0;
  const auto holds = [&](int64_t value) { return ++runs, value >= 56'000; };
  const Boundary rough = FindBoundary({0, 3'600'000}, holds, {.precision = 32, .descent = 4});
  CHECK((rough.below < 56'000 && rough.from >= 56'000 && rough.from - rough.below <= rough.from / 32));
  CHECK(std::exchange(runs, 0) <= 11);
  CHECK(FindBoundary({0, 56'000}, holds, {.likely = {55'999}}).from == 56'000);
  CHECK(runs == 1);
  CHECK(FindBoundary({0, 100}, [](int64_t) { return std::nullopt; }).from == 100);
}

}  // namespace
}  // namespace gyre::minimize_test
