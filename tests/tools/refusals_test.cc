#include "tools/search/refusals.h"

#include <doctest/doctest.h>

#include <cstdint>

#include "tests/checkers/notation.h"
#include "tools/run/run.h"

namespace gyre::refusals_test {
namespace {

int64_t RefusedIn(const char* line) {
  RunConfig config;
  config.workload = "lin-kv";
  const History history = Parse(line);
  const Verdict verdict = JudgeHistory(config, history);
  REQUIRE(verdict.anomalies.size() == 1);
  return RefusedThatExplains(config, history, verdict.anomalies[0]);
}

TEST_CASE("a refused operation explains a failure if the history is right with its outcome in doubt") {
  CHECK(RefusedIn("0:write[0,1] 0:ok 0:write[0,2] 0:fail 0:write[0,3] 0:fail 1:r[0,null] 1:ok[0,2]") == 2);
  // It may be refused only after its effect was seen.
  CHECK(RefusedIn("0:write[0,1] 0:ok 0:write[0,2] 1:r[0,null] 1:ok[0,2] 0:fail") == 2);
  CHECK(RefusedIn("0:write[0,1] 0:ok 0:write[0,3] 0:fail 1:r[0,null] 1:ok[0,2]") == -1);
  CHECK(RefusedIn("0:write[0,1] 0:ok 0:write[1,2] 0:fail 1:r[0,null] 1:ok[0,2]") == -1);
}

}  // namespace
}  // namespace gyre::refusals_test
