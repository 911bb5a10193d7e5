// The decisions that make a thread pause, and the points and lines that a run reports to searches. Plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/base/time.h"
#include "sim/host/tracee/thread_event.h"

namespace gyre {

// The kinds of the decisions that make a pause (pauses/late_threads.h): its length in ns; whether it is of the whole
// process; and how far after its point it begins: so many bytecodes, or so many atomic instructions and then so many of
// any kind. All have one key.
inline constexpr std::string_view kPauseKind = "late";
inline constexpr std::string_view kPauseProcessKind = "late-process";
inline constexpr std::string_view kPauseStepsKind = "late-instructions";
inline constexpr std::string_view kPauseAtomicsKind = "late-atomics";
inline constexpr std::string_view kPauseBytecodesKind = "late-bytecodes";
inline constexpr std::string_view kPauseKinds[] = {kPauseKind, kPauseProcessKind, kPauseStepsKind, kPauseAtomicsKind,
                                                   kPauseBytecodesKind};
// A decision that makes a site a pause point in any seed. Its key is the name of the site, and its value the hits.
inline constexpr std::string_view kAimedSiteKind = "aimed-site";
// Bounds of where a pause begins, counted from its point.
inline constexpr int64_t kFarthestBytecode = 16'384;
inline constexpr int64_t kFarthestStep = 8'000;
// The pauses of a node add up to at most HostConfig::late, plus this fraction of the time without pauses.
inline constexpr int64_t kTimeForPause = 10;
// Drawn pauses keep the rest of the budget.
inline Duration MaxAimedLate(Duration late) { return late - late / 8; }
inline bool IsOfPause(std::string_view kind) { return kind.starts_with(kPauseKind); }

// How far the start of a test runner has come (pauses/runner_start.h).
struct RunnerProgress {
  // The first sign of a test. kProgram: no script of the user was loaded before the user's first program.
  enum class Sign : uint8_t { kNone, kProgram, kWait };
  uint32_t loads = 0;  // of the user's code, until that sign
  Sign sign = Sign::kNone;
};

// One of the user's Python lines, which a thread ran after a point.
struct PassedLine {
  uint64_t id = 0;
  int64_t bytecodes = 0;  // since that point
};

// A point at which a pause could have begun.
struct PassedPoint {
  uint64_t key = 0;  // of that decision
  Instant time;
  int64_t bytecodes = 0;  // that Python has run since the point before, beside other threads of its process
  uint64_t site = 0;      // its name, if the point is a line
  RunnerProgress runner = {};
  uint32_t thread = 0;      // its ordinal
  bool is_handoff = false;  // the thread begins a turn, or may wake another thread
  Duration slack = {};      // until the last deadline of the node that a pause here could outlast

  std::vector<PassedLine> python_lines = {};  // sampled since the previous point
};

// A thread's arrival at one of the user's lines, or at a sampled site, at which a pause could begin.
struct LineVisit {
  uint64_t key = 0;    // of that decision
  uint64_t site = 0;   // its name
  uint64_t actor = 0;  // the thread or goroutine
  uint32_t visit = 0;  // of that actor to the site, from 1
  int64_t pause = 0;   // ns; 0: none
  SourceLine line;     // without its function, which is slow to find; empty for a sampled site
};

// A Python expression to evaluate each time that a line begins.
struct LinePrint {
  std::string file;  // the end of its path
  int64_t line = 0;
  std::string expression;
};

using LineListener = std::function<void(const LineVisit&, absl::FunctionRef<std::string()> function)>;
using PrintListener = std::function<void(const std::string& node, const LinePrint& print, const std::string& value)>;

}  // namespace gyre
