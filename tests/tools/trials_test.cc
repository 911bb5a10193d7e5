#include "tools/search/trials.h"

#include <doctest/doctest.h>

#include <string>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "tests/golden/golden.h"

namespace gyre::trials_test {
namespace {

RunConfig Echo(const std::string& bin, const std::string& node) {
  RunConfig config;
  config.workload = "echo";
  config.program.bin = bin;
  config.nodes = ServersNamed({node});
  return config;
}

// A search over 20 runs that cannot be done.
void CheckStopped(const RunConfig& config, absl::StatusCode code, std::string_view why) {
  Trials trials(JobOptions{.jobs = 1}, Trials::Clock::time_point::max());
  CHECK_FALSE(trials
                  .First(
                      20, [&](size_t) { return config; }, [](const RunSummary&) { return true; })
                  .has_value());
  CHECK(trials.stopped());
  CHECK(trials.runs() == 1);
  CHECK(trials.failure().code() == code);
  CHECK(std::string(trials.failure().message()) == GoldenExcerpt(why));
  // Nothing is said of runs that were not made.
  CHECK(trials.All(20, [&](size_t) { return config; }).empty());
  CHECK(trials.runs() == 1);
}

TEST_CASE("a search ends at a run without a result, which is none that passes") {
  CheckStopped(Echo("/nonexistent/node", "n1"), absl::StatusCode::kFailedPrecondition, "/nonexistent/node");
  // No command lets this through: it ends in a failed CHECK, as a bug in gyre does.
  CheckStopped(Echo("/bin/cat", "lin-kv"), absl::StatusCode::kInternal, "@bug");
}

}  // namespace
}  // namespace gyre::trials_test
