// Finds how far each item of a shrunk run can change before the failure disappears. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/search/cause/cause.h"
#include "tools/search/trials.h"

namespace gyre {

// The values of a delay, or of the time between two items, with which the run still fails.
struct ItemBounds {
  Instant at;
  std::string noun;
  std::string after = {};  // the previous item; empty for a delay
  Duration low = {};
  Duration high = {};
  // Whether a run just outside does not have the failure. Otherwise the value is only the farthest that was tried.
  bool has_low = false;
  bool has_high = false;
};

// Reruns with new random timing from `from` on may pass, and those from `to` on fail.
struct TurningPoint {
  Instant from;
  Instant to;
  Share fail_before;
  Share fail_after;
};

// In the order of time. Items are missing if time runs out. `run` is the failing run of `config`.
std::vector<ItemBounds> FindItemBounds(const RunConfig& config, const Trial& run, Trials* trials);

// The first item or response after which all reruns with new random timing fail. `from` equals `to` if that is so from
// the start of the main phase. Returns nullopt if time runs out.
std::optional<TurningPoint> FindCertainMoment(const RunConfig& config, const Trial& run, Trials* trials);

}  // namespace gyre
