#include "tools/workflow/single_run.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/host/host.h"
#include "tools/base/interrupt.h"
#include "tools/explain/hints.h"
#include "tools/explain/results.h"
#include "tools/run/cores.h"

namespace gyre {
namespace {

// Whether a node exited before all nodes had answered init.
bool DiedAtItsStart(const RunResult& result) {
  return result.simulation.reason == EndReason::kSetupFailed &&
         std::any_of(result.simulation.findings.begin(), result.simulation.findings.end(),
                     [](const RunFinding& finding) { return finding.kind == "exit" || finding.kind == "signal"; });
}

// Tests whether the nodes start with the caller's home directory. Only an exact run is known not to write there.
std::string HintOfHome(const RunConfig& config, const RunResult& result) {
  const char* home = std::getenv("HOME");
  RunConfig other = config;
  Environment& env = other.program.env;
  const auto variable = std::find_if(env.begin(), env.end(), [](const auto& each) { return each.first == "HOME"; });
  if (!DiedAtItsStart(result) || result.grade != "exact" || home == nullptr || variable == env.end() ||
      variable->second != kNodeDirectory) {
    return "";
  }
  variable->second = home;
  other.time_limit = Milliseconds(1);
  other.faults.clear();
  other.awaits_episodes = false;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> again = Run(other, surroundings);
  if (!again.ok() || again->simulation.reason != EndReason::kCompleted) return "";
  return "Hint: the program needs something in your home directory, but nodes get an empty one. They start if "
         "you add --env HOME.\n";
}

}  // namespace

absl::StatusOr<StoredRun> RunSeed(const RunConfig& config, const OutputOptions& options, RunSurroundings surroundings) {
  surroundings.command = ShellCommand(config);
  surroundings.interrupted = InterruptFlag();
  absl::StatusOr<StoredRun> run =
      RunAndStore(config, {options.place.store, true}, {std::move(surroundings), options.doublecheck});
  Unpin();
  return run;
}

SweepOutcome OutcomeOf(const RunConfig& config, const StoredRun& run) {
  SweepOutcome outcome;
  outcome.seed = config.seed;
  outcome.status = run.status;
  outcome.summary = run.record.result;
  outcome.text = run.status == ExitStatus::kNotReproduced ? run.comparison.text : run.record.result.text;
  outcome.replay = HowToReplay(config, run.record.result);
  outcome.command = ShellCommand(config);
  return outcome;
}

std::string AdviceFor(const RunConfig& config, const StoredRun& run, bool has_report) {
  const std::string tested = HintOfHome(config, run.result);
  return tested.empty() ? HintFor(run.record.config, run.result, run.record.result.store, has_report) : tested;
}

}  // namespace gyre
