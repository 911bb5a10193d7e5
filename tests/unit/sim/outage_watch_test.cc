// Which reaction of the system an outage is credited with.
#include "sim/loop/outage_watch.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace gyre::outage_watch_test {
namespace {

TEST_CASE("an outage keeps the first of its strongest reactions") {
  const std::vector<std::string> nodes = {"n0", "n1", "n2"};
  const auto at = [](int64_t seconds) { return Instant() + Seconds(seconds); };
  OutageWatch watch(&nodes);
  watch.Begin({.at = {}, .f = "kill", .kind = ""}, Json::ObjectOf({{"n0", "killed"}}), at(1));
  watch.OnNewLink(1, 2, at(2));
  watch.OnLog(1, "peer is unreachable\n", at(3));
  watch.OnLog(2, "starting an election\n", at(4));
  watch.OnNewLink(2, 1, at(5));
  const std::vector<ServiceSeen> seen = watch.Finish(at(6));
  REQUIRE(seen.size() == 1);
  CHECK(seen[0].name == "n0");
  CHECK(seen[0].reaction == Reaction::kLogLine);
  CHECK(seen[0].reacted_after == Seconds(2));
  CHECK(seen[0].evidence == "n1 logged \"peer is unreachable\"");
}

}  // namespace
}  // namespace gyre::outage_watch_test
