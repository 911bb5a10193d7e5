#include "tools/web/plot/calls.h"

#include <algorithm>

#include "sim/faults/fault_plan.h"

namespace gyre {

Instant EndOf(const History& history) { return history.size() == 0 ? Instant() : history[history.size() - 1].time; }

std::vector<FaultWindow> FaultWindowsOf(const History& history) {
  std::vector<FaultWindow> windows;
  std::vector<size_t> open(Nemeses().size(), SIZE_MAX);  // the window of each nemesis that has not ended
  for (const Op& op : history.ops()) {
    if (op.process != kNemesis) continue;
    for (size_t i = 0; i < Nemeses().size(); ++i) {
      const Nemesis& nemesis = Nemeses()[i];
      if (op.f.text() == nemesis.begin.f && open[i] == SIZE_MAX) {
        open[i] = windows.size();
        windows.push_back({nemesis.name, op.time, EndOf(history)});
      } else if (op.f.text() == nemesis.end.f && open[i] != SIZE_MAX) {
        windows[open[i]].to = op.time;
        open[i] = SIZE_MAX;
      }
    }
  }
  return windows;
}

std::vector<std::string_view> FunctionsOf(const std::vector<Operation>& calls) {
  std::vector<std::string_view> names;
  for (const Operation& call : calls) names.push_back(call.name());
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

}  // namespace gyre
