// The options of `gyre replay` that inspect the nodes: at one moment with --until, or at a line with --print. One
// thread.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/host/debug/standing.h"
#include "tools/base/console.h"
#include "tools/base/exit_status.h"
#include "tools/run/run.h"

namespace gyre {

struct LookInOptions {
  bool is_given() const { return until.has_value() || !exec.empty() || live || stacks || !print.empty(); }

  std::string exec = Option(
      &exec, "", {.name = "exec", .takes = "NODE=COMMAND", .help = "At --until, run a shell command in this node"});
  bool live = Option(&live, false, {.name = "live", .help = "With --exec: keep the nodes running, to respond"});
  std::vector<std::string> print = Option(&print, {},
                                          {.name = "print",
                                           .takes = "FILE:LINE=EXPR",
                                           .help = "Print a Python expression at a line (repeatable)",
                                           .form = ListForm::kRepeated});
  bool stacks = Option(&stacks, false, {.name = "stacks", .help = "At --until, print the stack of every thread"});
  std::optional<Duration> until =
      Option(&until, {}, {.name = "until", .takes = "SECONDS", .help = "Stop at this virtual time"});
};

class LookIn {
 public:
  // Both are borrowed. Without `waits`, --until alone ends the replay at once.
  LookIn(const LookInOptions* options, const Console* console, bool waits)
      : options_(*options), console_(*console), waits_(waits) {}

  absl::Status Check(const RunConfig& config);
  // The object must outlive the run. `before_printing` is called before any output.
  void AddTo(RunSurroundings* surroundings, const std::function<void()>& before_printing);
  // Fails if the run has ended before the moment of --exec or --stacks.
  absl::Status Finish(Duration end) const;

  // Set once the run has reached --until.
  const std::optional<ExitStatus>& status() const { return status_; }

 private:
  std::string ExecNode() const { return options_.exec.substr(0, options_.exec.find('=')); }
  void AtUntil(Host& host);
  void StartCommand(const std::vector<StandingProcess>& processes);
  bool IsCommandRunning(bool waits);

  const LookInOptions& options_;
  const Console& console_;
  const bool waits_;
  std::vector<LinePrint> prints_;
  std::vector<bool> has_printed_;
  pid_t command_ = 0;
  std::optional<ExitStatus> status_;
};

}  // namespace gyre
