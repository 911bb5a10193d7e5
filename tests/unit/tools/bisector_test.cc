#include "tools/run/run.h"
#include "tools/search/bisector.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "sim/base/concat.h"
#include "sim/base/rng.h"
#include "tests/unit/checkers/notation.h"

namespace gyre::bisector_test {
namespace {

RunConfig OfSet() {
  RunConfig config;
  config.workload = "g-set";
  return config;
}

TEST_CASE("a failure is visible from where no part of the history that is longer hides it") {
  const struct {
    const char* history;
    const char* anomaly;
    std::optional<size_t> seen;
  } kRows[] = {
      // It is late at first, and lost only after the read that returns it.
      {"0:add7 0:ok 1:r 1:ok[] 1:r 1:ok[7] 1:r 1:ok[] 1:r 1:ok[]", "lost", 7},
      {"0:add7 0:ok 1:r 1:ok[] 1:r 1:ok[]", "lost", 3},
      // 1 is late, 2 is lost.
      {"0:add1 0:ok 1:r 1:ok[] 0:add2 0:ok 1:r 1:ok[1] 1:r 1:ok[1]", "lost", 7},
      // The last read that returns it is still under way.
      {"0:add7 0:ok 1:r 2:r 2:ok[] 1:ok[7]", "lost", 4},
      {"0:add7 0:ok 1:r 1:ok[7] 1:r 1:ok[7,7] 1:r 1:ok[7]", "duplicated", 5},
      {"0:add7 0:ok 1:r 1:ok[7]", "lost", std::nullopt},
  };
  for (const auto& row : kRows) {
    CAPTURE(row.history);
    CHECK(FirstVisible(OfSet(), Parse(row.history), row.anomaly) == row.seen);
  }
}

TEST_CASE("an element that a queue has lost is visible when a later one comes out") {
  RunConfig config;
  config.workload = "queue";
  const History history = Parse("0:enqueue1 0:ok 0:enqueue2 0:ok 1:dequeue 1:ok2 0:enqueue3 0:ok 1:dequeue 1:ok3");
  CHECK(FirstVisible(config, history, "lost") == 5);
}

bool LosesTheFirst(const std::vector<Op>& ops, size_t length, const Json& element) {
  const History part = History::Make({ops.begin(), ops.begin() + static_cast<std::ptrdiff_t>(length)}).value();
  const Verdict verdict = JudgeHistory(OfSet(), part);
  const Json::Array& lost = verdict.details.Find("lost")->AsArray();
  return std::find(lost.begin(), lost.end(), element) != lost.end();
}

TEST_CASE("so it is of random histories of elements that come and go") {
  size_t found = 0;
  for (uint64_t seed = 0; seed < 300; ++seed) {
    Draw draw(seed, "bisector", 0);
    std::string line;
    int64_t added = 0;
    for (int i = 0; i < 20; ++i) {
      if (added == 0 || (added < 4 && draw.Below(3) == 0)) {
        line += Concat("0:add", ++added, " 0:ok ");
        continue;
      }
      std::string elements;
      for (int64_t element = 1; element <= added; ++element) {
        if (draw.Below(3) != 0) elements += Concat(elements.empty() ? "" : ",", element);
      }
      line += Concat("1:r 1:ok[", elements, "] ");
    }
    CAPTURE(line);
    const History history = Parse(line);
    const Verdict verdict = JudgeHistory(OfSet(), history);
    const std::optional<size_t> seen = FirstVisible(OfSet(), history, "lost");
    REQUIRE(seen.has_value() == (verdict.valid == Validity::kInvalid));
    if (!seen.has_value()) continue;
    ++found;
    const Json& element = *verdict.anomalies[0].witness.Find("element");
    CHECK_FALSE(LosesTheFirst(history.ops(), *seen, element));
    for (size_t length = *seen + 1; length <= history.size(); ++length) {
      CHECK(LosesTheFirst(history.ops(), length, element));
    }
  }
  CHECK(found > 50);
}

}  // namespace
}  // namespace gyre::bisector_test
