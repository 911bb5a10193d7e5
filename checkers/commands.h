// Commands: the test commands of containers must end with status 0.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// Errors of commands without a status: a driver that was killed after the time limit, and a command that had to end.
inline constexpr char kCommandStopped[] = "stopped";
inline constexpr char kCommandUnfinished[] = "unfinished";

// Operations are `run` of "node/command"; a completion is [that, status, the end of what the command printed]. A failed
// command may have a fourth element, its TestFailure (sim/test_failure.h). A run without any operation is valid:
// nothing was to be run, and the containers lived.
Verdict CheckCommands(const History& history, const CheckOptions& options);

// An operation of these histories.
struct CommandRun {
  std::string_view node;     // the container that ran it
  std::string_view command;  // "first_fill.sh"
  int64_t status = 0;        // of one that has ended
};
// The command of an invocation or completion, whose text it borrows. Empty: an operation of another workload.
std::optional<CommandRun> ParseCommandRun(const Op& op);

}  // namespace gyre
