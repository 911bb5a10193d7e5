// A server runs the same lines thousands of times, so a stop at each visit is too expensive. A count of visits would
// also be a poor name for a pause, because the shrinker removes most operations. So time is divided into windows, and
// only the first visit to a site in a window can be a point. Its key is the site and the window. The threads that
// follow pass the site, and so overtake the paused thread.
//
// A site rests after each point. The node's turns pay for arming resting sites again, so the stops are a fixed share of
// the node's cost. A site that is not visited stays armed for free, so rare code is paused almost whenever it runs.
// Compare Erickson and others, "Effective data-race detection for the kernel" (OSDI 2010).
//
// A fault begins a new window, and gets a saved part of the turns.
//
// Some windows also have one point at a system call. That reaches processes that share files, and code without sites.
#include "sim/host/pauses/pause_windows.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace gyre {
namespace {

// A larger binary has a share of its sites in each seed, because the kernel copies each page with a breakpoint.
constexpr size_t kMaxArmedSites = 8192;
constexpr int64_t kTurnsPerSite = 4;
constexpr int64_t kTurnsPerSiteAtFault = 16;
// A pause adds turns, which must not pay for more pauses. Each single step costs a turn too.
constexpr int64_t kTurnsPerPause = 2;
constexpr int64_t kUsualStepsIntoMap = 64;
constexpr uint64_t kWindowsPerCallPoint = 4;
constexpr uint64_t kSiteOfCalls = 1;
constexpr uint64_t kCallDoublings = 7;

// So many points of a window pause. The probability of later points falls, so that they share the rest of the budget.
constexpr uint64_t kCertainPoints = 3;
constexpr uint64_t kPointsPerNewMap = 16;
// In ns. Most pauses outlast the default jitter, which separates two requests that were sent together.
constexpr int64_t kShortestWindowPause = 20'000;
constexpr int64_t kUsualWindowPause = 1'200'000;
constexpr int64_t kLongestWindowPause = 4'000'000;
// A waiting thread requests the GIL after 5 ms.
constexpr int64_t kPythonWindowPause = 5'000'000 + kUsualWindowPause;

}  // namespace

uint64_t PauseWindows::KeyOf(uint64_t site) const {
  return BriefPauseKey{window_.value_or(Duration()), node_.index, site}.value();
}

void PauseWindows::BeginTurn() {
  const BriefPauses& brief = settings();
  if (!brief.main_start.has_value()) return;
  ++turns_;
  ++saved_turns_;
  const Instant start = *brief.main_start;
  const Duration window =
      PauseWindowAt(Instant(node_.clock.step_start) - start, std::max(brief.last_fault, start) - start);
  if (window_.has_value() && BriefPauseKey{window, node_.index, 0}.value() == KeyOf(0)) return;
  BeginWindow(window, std::exchange(last_fault_, brief.last_fault) != brief.last_fault);
}

void PauseWindows::BeginWindow(Duration window, bool follows_fault) {
  if (!std::exchange(window_, window).has_value()) {
    for (const uint64_t key : settings().pinned) pinned_sites_.insert(BriefPauseKey::Of(key).site);
  }
  visited_.clear();
  const uint64_t key = KeyOf(kSiteOfCalls);
  Draw draw(node_.config->seed, "window", key);
  int64_t sites = std::max<int64_t>(turns_, 0) / kTurnsPerSite;
  turns_ -= sites * kTurnsPerSite;
  if (follows_fault) sites += std::exchange(saved_turns_, 0) / kTurnsPerSiteAtFault;
  for (; sites > 0 && !resting_.empty(); --sites) {
    std::swap(resting_[draw.Below(resting_.size())], resting_.back());
    is_resting_.erase(resting_.back());
    woken_.push_back(resting_.back());
    resting_.pop_back();
  }
  // A container's first process is gyre's init.
  const bool has_rivals = node_.has_threads || node_.live_threads > (node_.spec->container.has_value() ? 2U : 1U);
  const bool is_drawn = has_rivals && settings().are_drawn && (follows_fault || draw.Below(kWindowsPerCallPoint) == 0);
  // An override must select the same call with another seed, on another node, and whole seconds earlier.
  Draw of_key(0, "call", static_cast<uint64_t>(window.ns() % kSecond / kMillisecond));
  const uint64_t calls = 1 + of_key.Below(uint64_t{1} << of_key.Below(kCallDoublings));
  calls_to_point_ = is_drawn || settings().pinned.contains(key) ? calls : 0;
}

bool PauseWindows::HasPinnedPause() const {
  return settings().pinned.lower_bound(KeyOf(0)) != settings().pinned.upper_bound(KeyOf(UINT64_MAX));
}

bool PauseWindows::IsCandidate(uint64_t site, size_t sites) const {
  if (settings().visits_all || IsPinned(site)) return true;
  // A power of two, because a sweep pauses in every third seed.
  const uint64_t shares = std::bit_ceil(1 + sites / kMaxArmedSites);
  return settings().are_drawn && (site + node_.config->seed + node_.index) % shares == 0;
}

bool PauseWindows::IsArmed(uint64_t site) const {
  if (!window_.has_value() || visited_.contains(site)) return false;
  const BriefPauses& brief = settings();
  return brief.visits_all || (brief.are_drawn && !is_resting_.contains(site)) || brief.pinned.contains(KeyOf(site));
}

LinePoint PauseWindows::PointAt(uint64_t site) const {
  const auto number = static_cast<uint32_t>(window_.value_or(Duration()).ns() / kPauseWindow.ns());
  return {.site = site, .key = KeyOf(site), .actor = node_.index, .visit = number + 1};
}

std::optional<LinePoint> PauseWindows::Visit(uint64_t site) {
  if (!IsArmed(site)) return std::nullopt;
  visited_.insert(site);
  if (is_resting_.insert(site).second) resting_.push_back(site);
  return PointAt(site);
}

std::optional<LinePoint> PauseWindows::VisitCall() {
  if (calls_to_point_ == 0 || --calls_to_point_ > 0) return std::nullopt;
  return PointAt(kSiteOfCalls);
}

DrawnPause PauseWindows::At(const LinePoint& point, int64_t budget, Draw& draw) {
  // A site that writes another map each time rarely writes a shared one.
  const uint64_t last_map = point.map == 0 ? 0 : std::exchange(maps_[point.site], point.map);
  if (last_map != 0 && last_map != point.map && draw.Below(kPointsPerNewMap) != 0) return {};
  if (point.map == 0 && draw.Below(std::max<uint64_t>(visited_.size(), 1)) >= kCertainPoints) return {};
  const int64_t span = point.holds_gil      ? kPythonWindowPause
                       : draw.Below(4) == 0 ? draw.Between(kShortestWindowPause, kLongestWindowPause)
                                            : kUsualWindowPause;
  if (span > budget) return {};
  const int64_t steps = StepsInto(point, draw.Below(2) == 0, draw, draw);
  turns_ -= kTurnsPerPause + (point.map != 0 ? kUsualStepsIntoMap : steps);
  return {span, {.steps = steps}};
}

}  // namespace gyre
