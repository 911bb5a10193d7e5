#include "sim/net/neighbours.h"

#include <doctest/doctest.h>

namespace gyre {
namespace {

TEST_CASE("an address is known for a while, tried out when it is used after that, and forgotten") {
  const auto at = [](int64_t seconds) { return Instant() + Seconds(seconds); };
  Neighbours neighbours;
  CHECK(!neighbours.Finds(0, 1, at(0)));  // never heard of
  neighbours.Hear(0, 1, at(10));
  CHECK(!neighbours.Finds(1, 0, at(10)));
  CHECK(neighbours.Finds(0, 1, at(39)));
  CHECK(neighbours.Finds(0, 1, at(50)));  // from here on it is tried out, for 8 s
  CHECK(neighbours.Finds(0, 1, at(57)));
  CHECK(!neighbours.Finds(0, 1, at(58)));
  CHECK(!neighbours.Finds(0, 1, at(59)));
  neighbours.Hear(0, 1, at(60));
  CHECK(neighbours.Finds(0, 1, at(61)));
}

}  // namespace
}  // namespace gyre
