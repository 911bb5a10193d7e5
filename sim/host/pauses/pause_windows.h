// PauseWindows: chooses the points at which one server may pause under the thread schedule `brief`, and draws the
// pauses. LineStops owns it. One thread: the tracer.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "sim/host/pauses/line_draws.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// Each `site` is the name of a breakpoint, of a Python line, or of a site of the Java agent.
class PauseWindows {
 public:
  // `node` is borrowed.
  explicit PauseWindows(const NodeState* node) : node_(*node) {}

  void BeginTurn();
  // The start of the current window in the main phase; nullopt before that phase.
  std::optional<Duration> window() const { return window_; }
  // Whether an override pauses the node in this window.
  bool HasPinnedPause() const;

  // Whether the site can be a point in some window. `sites` is the number of sites in its binary.
  bool IsCandidate(uint64_t site, size_t sites = 1) const;
  bool IsPinned(uint64_t site) const { return pinned_sites_.contains(static_cast<uint32_t>(site)); }
  // Whether the next visit to a candidate is a point.
  bool IsArmed(uint64_t site) const;
  // The sites whose rest has ended, in that order.
  const std::vector<uint64_t>& woken() const { return woken_; }
  bool ArmsOnlyWokenSites() const { return settings().pinned.empty() && !settings().visits_all; }
  // Returns nullopt unless the site was armed.
  std::optional<LinePoint> Visit(uint64_t site);

  // While this is true, each digested system call must stop for VisitCall.
  bool counts_calls() const { return calls_to_point_ > 0; }
  std::optional<LinePoint> VisitCall();

  // `budget` is the time, in ns, for which the node may still be paused. `draw` is the decision's own.
  DrawnPause At(const LinePoint& point, int64_t budget, Draw& draw);

 private:
  const BriefPauses& settings() const { return *node_.config->brief; }
  uint64_t KeyOf(uint64_t site) const;
  LinePoint PointAt(uint64_t site) const;
  void BeginWindow(Duration window, bool follows_fault);

  const NodeState& node_;
  std::optional<Duration> window_;
  Instant last_fault_;
  int64_t turns_ = 0;            // that have not yet been spent; negative for a debt
  int64_t saved_turns_ = 0;      // for the next fault
  uint64_t calls_to_point_ = 0;  // 0: this window has no further point at a call
  std::vector<uint64_t> resting_;
  std::vector<uint64_t> woken_;
  // These are looked up only.
  absl::flat_hash_set<uint64_t> is_resting_;
  absl::flat_hash_map<uint64_t, uint64_t> maps_;  // by site: the Go map of its last point
  absl::flat_hash_set<uint64_t> visited_;         // in this window
  absl::flat_hash_set<uint64_t> pinned_sites_;    // of all nodes, as in BriefPauseKey
};

}  // namespace gyre
