#include "sim/host/threads/standstill.h"

#include <algorithm>

#include "sim/host/calls/call_text.h"
#include "sim/host/pauses/line_stops.h"
#include "sim/host/source/source_finder.h"

namespace gyre {

Json WaitingThreads(const NodeState& node) {
  constexpr size_t kMostListed = 12;
  SourceFinder finder(node.config->sources, ProjectOf(*node.spec));
  Json::Array threads;
  for (const auto& thread : node.threads) {
    if (thread->state == ThreadState::kDead) continue;
    const bool waits = thread->state == ThreadState::kHeld && thread->at_call && !thread->wait->computes;
    Json facts = Json::ObjectOf({{"what", waits ? "thread-waits" : "thread-runs"},
                                 {"thread", int64_t{thread->ordinal}},
                                 {"name", StatusField(thread->process->pid, thread->tid, "Name")}});
    if (waits) facts.Set("call", CallName(thread->regs.call()));
    SourceLine line = node.lines == nullptr ? SourceLine() : node.lines->JavaLineOf(*thread);
    if (line.file.empty()) line = finder.AnyLineOf(*thread);
    if (!line.file.empty()) {
      facts.Set("file", line.file.substr(line.file.rfind('/') + 1));
      facts.Set("number", line.number);
      if (!line.function.empty()) facts.Set("function", line.function);
    }
    threads.push_back(std::move(facts));
  }
  if (threads.size() <= kMostListed) return threads;
  std::stable_partition(threads.begin(), threads.end(), [](const Json& each) { return each.Find("file") != nullptr; });
  const size_t more = threads.size() - kMostListed;
  threads.resize(kMostListed);
  threads.push_back(Json::ObjectOf({{"what", "more-threads"}, {"count", more}}));
  return threads;
}

}  // namespace gyre
