// New points get fewer hits as a run goes on. Exhausted points come back one at a time: when new code runs, as at the
// next test of a suite, and as turns pass, as in a server.
#include "sim/host/pauses/pause_hits.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/probe.h"

namespace gyre {
namespace {

// The first hits are halved whenever the process has had as many hits as this many new points would have.
constexpr uint64_t kPointsPerHalving = 32;
constexpr uint64_t kMaxFirstHitHalvings = 15;
constexpr uint16_t kMinFirstHits = 2;
constexpr uint16_t kRevivedHits = 4;
constexpr uint64_t kTurnsPerRevival = 8;

}  // namespace

void PauseHits::Spend(pid_t tid, Breakpoint& point, uint16_t first_hits, bool parks, Breakpoints* breakpoints) {
  if (!std::exchange(point.was_pause_point, true)) {
    const uint64_t halvings = std::min(hits_ / (kPointsPerHalving * first_hits), kMaxFirstHitHalvings);
    point.pause_hits_left = std::max(static_cast<uint16_t>(first_hits >> halvings), kMinFirstHits);
    Revive(tid, breakpoints);
  }
  ++hits_;
  if (--point.pause_hits_left == 0) {
    exhausted_.push_back(point.address);
  } else if (parks) {
    PROBE("pauses: a point is parked");
    point.is_parked = true;
    parked_.push_back(point.address);
  }
}

void PauseHits::BeginTurn(pid_t tid, Breakpoints* breakpoints) {
  if (++turns_ % kTurnsPerRevival == 0) Revive(tid, breakpoints);
}

void PauseHits::Unpark(pid_t tid, Breakpoints* breakpoints) {
  CHECK(has_parked());
  const auto [first, last] = std::ranges::minmax(parked_);
  parked_.clear();
  breakpoints->Change(tid, first, last + 1, [](Breakpoint& each) { each.is_parked = false; });
}

void PauseHits::Revive(pid_t tid, Breakpoints* breakpoints) {
  if (exhausted_.empty()) return;
  PROBE("pauses: a point is revived");
  const uint64_t address = exhausted_.front();
  exhausted_.pop_front();
  breakpoints->Change(tid, address, address + 1, [](Breakpoint& each) { each.pause_hits_left = kRevivedHits; });
}

}  // namespace gyre
