#include "sim/nodes/node_clock.h"

#include <algorithm>

namespace gyre {
namespace {

constexpr int64_t kMillion = 1'000'000;

}  // namespace

// Both ways split off whole millions, so that nothing overflows.

LocalInstant NodeClock::ToLocal(Instant at) const {
  if (at == Instant::Max()) return LocalInstant::Max();
  const int64_t passed = (at - since_).ns();
  if (ppm_ == 0) return local_since_ + Duration(passed);
  const int64_t rate = kMillion + ppm_;
  return local_since_ + Duration(passed / kMillion * rate + passed % kMillion * rate / kMillion);
}

Instant NodeClock::ToTrue(LocalInstant at) const {
  if (at == LocalInstant::Max()) return Instant::Max();
  const int64_t passed = std::max<int64_t>((at - local_since_).ns(), 0);
  if (ppm_ == 0) return since_ + Duration(passed);
  const int64_t rate = kMillion + ppm_;
  return since_ + Duration(passed / rate * kMillion + (passed % rate * kMillion + rate - 1) / rate);
}

void NodeClock::SetDrift(int64_t ppm, Instant now) {
  local_since_ = ToLocal(now);
  since_ = now;
  ppm_ = ppm;
}

}  // namespace gyre
