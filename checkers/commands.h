// Commands: the test commands of containers must exit with status 0.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/check_options.h"
#include "checkers/verdict.h"
#include "sim/history/op.h"

namespace gyre {

// Errors for commands without an exit status. "stopped": a driver was killed after the time limit. "unfinished": a
// command that must finish timed out.
inline constexpr char kCommandStopped[] = "stopped";
inline constexpr char kCommandUnfinished[] = "unfinished";

// Each operation is a `run` of "node/command". Its completion is ["node/command", exit status, end of the output]. A
// failed command may have a fourth element, its TestFailure (sim/test_output/test_failure.h). A run without operations
// is valid, because it only tests that the containers stay up.
Verdict CheckCommands(const History& history, const CheckOptions& options);

// A parsed `run` operation.
struct CommandRun {
  std::string_view node;     // the container that ran it
  std::string_view command;  // "first_fill.sh"
  int64_t status = 0;        // exit status; 0 until the command has finished
};
// Parses an invocation or completion. The result borrows from `op`. Returns nullopt for other workloads' operations.
std::optional<CommandRun> ParseCommandRun(const Op& op);

}  // namespace gyre
