#include "tools/web/plot/calls.h"

#include <algorithm>
#include <optional>

#include "checkers/commands.h"
#include "sim/fault_plan.h"

namespace gyre {

Instant EndOf(const History& history) { return history.size() == 0 ? Instant() : history[history.size() - 1].time; }

std::vector<PlottedCall> CallsOf(const History& history) {
  std::vector<PlottedCall> calls;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesis || op.type != OpType::kInvoke) continue;
    PlottedCall call;
    call.invoke = i;
    call.completion = history.pair(i);
    call.process = op.process;
    const std::optional<CommandRun> run = ParseCommandRun(op);
    call.f = run.has_value() ? run->command : op.f.text();
    call.from = op.time;
    call.to = EndOf(history);
    if (call.completion != History::kNone) {
      call.type = history[call.completion].type;
      call.to = history[call.completion].time;
    }
    calls.push_back(call);
  }
  return calls;
}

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

std::vector<std::string_view> FunctionsOf(const std::vector<PlottedCall>& calls) {
  std::vector<std::string_view> names;
  for (const PlottedCall& call : calls) names.push_back(call.f);
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

}  // namespace gyre
