// NodeClock: how a node's own time follows from the true time. It begins with it, and runs faster or slower while the
// node's clock drifts; it never jumps. Plain value.
#pragma once

#include <cstdint>

#include "sim/base/time.h"

namespace gyre {

class NodeClock {
 public:
  // REQUIRES: `at` is not before the last change of the drift.
  LocalInstant ToLocal(Instant at) const;
  // The first instant at which the node's own time is `at` or later, and not before the last change of the drift.
  Instant ToTrue(LocalInstant at) const;

  // From `now` on it runs by so many millionths faster.
  void SetDrift(int64_t ppm, Instant now);
  int64_t drift_ppm() const { return ppm_; }

 private:
  Instant since_;             // the last change,
  LocalInstant local_since_;  // and what the node's own time was then
  int64_t ppm_ = 0;
};

}  // namespace gyre
