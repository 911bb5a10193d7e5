#include "tools/run/crash.h"

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

bool ReportsError(const CodeFrame& frame) {
  const std::string name = absl::AsciiStrToLower(frame.line.function);
  return std::ranges::any_of(std::array{"assert", "fatal", "panic"},
                             [&](const char* part) { return name.contains(part); });
}

}  // namespace

const CodeEvent* CrashBefore(const std::vector<CodeEvent>& events, const std::string& node, Instant end) {
  // A shell or a supervisor exits soon after its child. The margin also covers a clock that drifts.
  constexpr Duration kMargin = Seconds(1);
  const auto found = std::ranges::find_if(events, [&](const CodeEvent& event) {
    return event.kind == CodeEvent::Kind::kCrash && event.node == node &&
           std::abs(event.time - end.ns()) <= kMargin.ns();
  });
  return found == events.end() ? nullptr : &*found;
}

const CodeEvent* FatalCrashOf(const RunResult& result) {
  for (const RunFinding& finding : result.simulation.findings) {
    if (!finding.invalidates) continue;
    const bool is_death = finding.kind == "exit" || finding.kind == "signal";
    return is_death ? CrashBefore(result.code_events, finding.node, finding.time) : nullptr;
  }
  return nullptr;
}

void StartStacksAtAssertions(RunResult* result) {
  for (const RunFinding& finding : result->simulation.findings) {
    const Json* assertion = finding.facts.Find("assertion");
    const CodeEvent* crash = CrashBefore(result->code_events, finding.node, finding.time);
    if (crash == nullptr || assertion == nullptr || !assertion->is_string()) continue;
    std::vector<CodeFrame>& frames =
        result->code_events[static_cast<size_t>(crash - result->code_events.data())].frames;
    const auto failed = std::ranges::find_if(frames, [&](const CodeFrame& frame) {
      const std::string place = Concat(frame.line.file.substr(frame.line.file.rfind('/') + 1), ":", frame.line.number);
      return !frame.line.file.empty() && assertion->AsString().contains(place);
    });
    if (failed != frames.end()) frames.erase(frames.begin(), failed);
  }
}

const CodeFrame* FrameOfCrash(const CodeEvent& crash) {
  constexpr std::ptrdiff_t kMaxHelpers = 3;  // that a function calls to report an error
  const CodeFrame* best = nullptr;
  for (const CodeFrame& frame : crash.frames) {
    if (frame.line.function.empty() || frame.owner == CodeFrame::Owner::kRuntime) continue;
    if (!ReportsError(frame)) {
      if (best == nullptr || frame.owner < best->owner) best = &frame;
    } else if (best != nullptr && best->owner == frame.owner && &frame - best <= kMaxHelpers) {
      best = nullptr;
    }
  }
  return best;
}

}  // namespace gyre
