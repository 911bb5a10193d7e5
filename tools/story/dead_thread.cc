#include "tools/story/dead_thread.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/match.h"

namespace gyre {
namespace {

// Java has the error in this line, and so has Rust before 1.73. The others end it with a colon, and the error follows.
bool AnnouncesDeath(const LogLine& logged) {
  const std::string& line = logged.text;
  return line.starts_with("Exception in thread ") ||
         (line.starts_with("thread '") && absl::StrContains(line, " panicked at ")) ||
         (line.starts_with("#<Thread:") && absl::StrContains(line, " terminated with exception"));
}

bool IsTrace(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t') || line.starts_with("Traceback ");
}

}  // namespace

std::optional<DeadThread> FirstDeadThread(const std::vector<LogLine>& log, Instant until) {
  const auto death = std::find_if(log.begin(), log.end(), AnnouncesDeath);
  if (death == log.end() || death->time > until) return std::nullopt;
  const auto next = std::find_if(death + 1, log.end(), [&](const LogLine& line) {
    return line.node == death->node && !IsTrace(line.text);
  });
  const bool is_whole = !death->text.ends_with(':') || next == log.end();
  return DeadThread{death->time, death->node, is_whole ? death->text : next->text};
}

}  // namespace gyre
