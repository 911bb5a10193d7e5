// What the nodes of a stored run wrote to stderr, merged in the order of virtual time. Common lines are noise, so each
// line knows how many are like it. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/base/time.h"

namespace gyre {

struct LogLine {
  Instant time;
  uint32_t node = 0;   // of the names that were asked for
  std::string text;    // raw, without its newline
  uint32_t alike = 0;  // how many lines of all logs differ from it at most in numbers, itself included
  bool is_known = false;  // it has a meaning in tools/trace/log_line.h
};

// Of the logs in `directory`; of long logs only the last kMostLogRead bytes. A log that is missing has no lines.
std::vector<LogLine> ReadNodeLogs(const std::string& directory, const std::vector<std::string>& nodes);

// Passes on each write of the whole log `path`, which lacks its ".log".
void ReplayNodeLog(const std::string& path, absl::FunctionRef<void(Instant time, std::string_view bytes)> written);

// The line as a sentence: of a structured one ({"level": ..., "msg": ...}) its message and then its other members.
std::string AsText(const LogLine& line);

inline constexpr uint64_t kMostLogRead = 8u << 20;

}  // namespace gyre
