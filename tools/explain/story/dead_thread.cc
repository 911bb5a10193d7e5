#include "tools/explain/story/dead_thread.h"

#include <algorithm>

#include "tools/explain/words/thread_death.h"

namespace gyre {

std::optional<DeadThread> FirstDeadThread(const std::vector<LogLine>& log, Instant until) {
  const auto death =
      std::find_if(log.begin(), log.end(), [](const LogLine& line) { return AnnouncesThreadDeath(line.text); });
  if (death == log.end() || death->time > until) return std::nullopt;
  const auto next = std::find_if(
      death + 1, log.end(), [&](const LogLine& line) { return line.node == death->node && !IsTraceLine(line.text); });
  const bool is_whole = !death->text.ends_with(':') || next == log.end();
  return DeadThread{death->time, death->node, is_whole ? death->text : next->text};
}

}  // namespace gyre
