// The chances of pauses: how often a thread is late, for how long, and how far after its point. Functions of the seed
// and of what the caller knows of the point.
#pragma once

#include <cstdint>

#include "sim/base/rng.h"

namespace gyre {

// A point at which a pause is drawn.
struct PausePoint {
  uint64_t thread = 0;      // as RunnerStart names it
  uint64_t site = 0;        // the kind of point and its system call
  uint32_t visit = 0;       // of the thread to that site, from 1
  bool wakes = false;       // it starts another thread, or may wake one
  bool may_go_far = false;  // single steps are worth their cost here
  bool has_bytecodes = false;
  int64_t longest = 0;  // ns that the node can afford for a long pause
};

// Where a pause begins. All 0: at its point.
struct PauseDistance {
  int64_t bytecodes = 0;
  int64_t atomics = 0;
  int64_t steps = 0;
};

struct DrawnPause {
  int64_t span = 0;  // ns; 0: there is none
  PauseDistance distance;
  bool of_process = false;
  bool is_drawn = true;  // false: an override decided its length
};

// The ways of one seed in one node.
class PauseDraws {
 public:
  PauseDraws(uint64_t seed, uint64_t node_key, bool has_long_pauses);

  // How many pauses each point may have. It follows from the seed alone, so overrides find all of them.
  uint64_t pauses_of_point() const;
  // The one with that index. `draw` is its decision's own.
  DrawnPause At(const PausePoint& point, uint64_t index, Draw& draw) const;

 private:
  enum class Style : uint8_t { kSlowThreads, kWokenFirst, kDense };

  bool IsLate(const PausePoint& point, Draw& draw) const;
  int64_t Span(const PausePoint& point, Draw& draw) const;

  const uint64_t seed_;
  const uint64_t node_key_;
  Style style_ = Style::kSlowThreads;
  uint64_t threads_for_slow_ = 1;  // one in so many threads is slow
  uint64_t visits_for_pause_ = 1;  // it pauses at one in so many first visits
  uint64_t pauses_for_long_ = 0;   // one in so many pauses is long; 0: none
  uint64_t halvings_ = 1;          // long ones are the longest, halved fewer times than this
};

}  // namespace gyre
