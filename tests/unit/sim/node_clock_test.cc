#include "sim/nodes/node_clock.h"

#include <doctest/doctest.h>

#include "sim/base/rng.h"

namespace gyre::node_clock_test {
namespace {

TEST_CASE("without a drift both times are one, however late") {
  NodeClock clock;
  for (const int64_t at : {int64_t{0}, int64_t{1}, Seconds(1'000'000'000).ns()}) {
    CHECK(clock.ToLocal(Instant(at)) == LocalInstant(at));
    CHECK(clock.ToTrue(LocalInstant(at)) == Instant(at));
  }
  CHECK(clock.ToLocal(Instant::Max()) == LocalInstant::Max());
  CHECK(clock.ToTrue(LocalInstant::Max()) == Instant::Max());
}

TEST_CASE("a drifting clock never goes back, and each of its times has a first instant") {
  for (uint64_t round = 0; round < 100; ++round) {
    Draw draw(1, "clock", round);
    NodeClock clock;
    Instant now;
    LocalInstant local;
    for (int change = 0; change < 10; ++change) {
      clock.SetDrift(draw.Between(-100'000, 100'000), now);
      CHECK(clock.ToLocal(now) >= local);
      for (int i = 0; i < 20; ++i) {
        // Some steps of a few nanoseconds, some of months.
        const Duration step(draw.Between(0, int64_t{1} << draw.Below(54)));
        const LocalInstant then = clock.ToLocal(now + step);
        CHECK(then >= local);
        const Instant first = clock.ToTrue(then);
        CHECK(first <= now + step);
        CHECK(clock.ToLocal(first) == then);
        const LocalInstant next = then + Nanoseconds(1);
        CHECK(clock.ToLocal(clock.ToTrue(next)) >= next);
        if (i % 5 == 0) {
          now = now + step;
          local = then;
        }
      }
    }
  }
}

TEST_CASE("a drift gains what it says") {
  NodeClock clock;
  clock.SetDrift(10'000, Instant() + Seconds(5));
  CHECK(clock.ToLocal(Instant() + Seconds(15)) == LocalInstant() + Seconds(15) + Milliseconds(100));
  clock.SetDrift(0, Instant() + Seconds(15));
  CHECK(clock.ToLocal(Instant() + Seconds(20)) == LocalInstant() + Seconds(20) + Milliseconds(100));
}

}  // namespace
}  // namespace gyre::node_clock_test
