// The methods of LineStops that keep each kind of site in step with the node's PauseWindows (line_stops.h).
#include <utility>
#include <vector>

#include "sim/host/pauses/line_stops.h"
#include "sim/host/pauses/pause_watch.h"

namespace gyre {

void LineStops::ArmForWindow(Space& space, Breakpoint& breakpoint) {
  const LineTable::Site& site = breakpoint.sites.back();
  if (site.is_near_call || !windows_->IsCandidate(site.name, breakpoint.table->sites.size())) return;
  breakpoint.pause_hits_left = windows_->IsArmed(site.name) ? 1 : 0;
  if (breakpoint.pause_hits_left == 0) space.unarmed.Add(site.name, breakpoint.address);
}

void LineStops::FollowWindow(const Thread& thread) {
  const bool was_in_setup = !windows_->window().has_value();
  windows_->BeginTurn();
  if (!windows_->window().has_value()) return;
  if (was_in_setup) BeginTests();
  Space& space = SpaceOf(thread);
  if (!space.pauses || std::exchange(space.window, windows_->window()) == windows_->window()) return;
  std::vector<Breakpoint*> armed;
  for (const uint64_t address : space.unarmed.Take(*windows_, false)) {
    Breakpoint* const breakpoint = space.breakpoints.At(address);
    if (breakpoint == nullptr || breakpoint->is_pause_point()) continue;
    ArmForWindow(space, *breakpoint);
    if (breakpoint->is_pause_point() && !breakpoint->is_set) armed.push_back(breakpoint);
  }
  Breakpoints::Update(thread.tid, armed);
  if (space.python.has_value()) space.python->ArmForWindow(thread.tid);
  if (node_.watch != nullptr && windows_->HasPinnedPause()) WatchAll(thread);
}

bool LineStops::NeedsEachCall(const Thread& thread) const {
  return windows_ != nullptr && (windows_->counts_calls() || SpaceOf(*thread.process).seeks_python);
}

bool LineStops::PausesAtCall(Thread& thread) {
  if (Space& space = SpaceOf(thread); std::exchange(space.seeks_python, false) && !space.handles_traps) {
    if (!space.python.has_value()) space.python = PythonCoverage::Install(&node_, thread, &own_, nullptr);
    if (space.python.has_value()) space.python->StartPauses(thread, windows_.get());
    if (node_.watch != nullptr && windows_->HasPinnedPause()) WatchAll(thread);
  }
  return PauseAt(thread, windows_->VisitCall(), {}) == Stop::kPaused;
}

LineStops::Stop LineStops::OnPythonLine(Thread& thread, const SourceLine& line) {
  if (node_.watch != nullptr) node_.watch->AtLine(thread, line, {});
  std::optional<LinePoint> point = windows_->Visit(PythonCoverage::SiteOf(line.file, line.number));
  if (point.has_value()) point->holds_gil = true;
  return PauseAt(thread, point, line);
}

// The agent does not know the windows, so a site rests for a number of visits. After a rest, the site reports until a
// new window begins. Only then is a visit known to be the first of its window.
std::optional<LinePoint> LineStops::VisitJavaSite(uint64_t site, bool* rests) {
  constexpr uint32_t kMaxReportsInWindow = 32;
  JavaReports& reports = java_reports_[site];
  const bool is_new_window = std::exchange(reports.window, windows_->window()) != windows_->window();
  reports.count = is_new_window ? 1 : reports.count + 1;
  const bool is_first = is_new_window && !reports.has_rested;
  const bool is_needed = node_.watch != nullptr || !windows_->window().has_value() || windows_->IsPinned(site) ||
                         node_.config->brief->visits_all;
  const std::optional<LinePoint> point = is_first ? windows_->Visit(site) : std::nullopt;
  *rests = reports.has_rested = reports.count > kMaxReportsInWindow || (!is_needed && !windows_->IsArmed(site));
  return point;
}

}  // namespace gyre
