#include "tools/run/run_script.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/loop/director.h"
#include "tools/base/console.h"
#include "workloads/program_load.h"
#include "workloads/scripts.h"

namespace gyre {

absl::Status RunScript::Check(const Workload& workload) const {
  if (!config_.script.has_value()) return absl::OkStatus();
  if (workload.scripting == Workload::Scripting::kNever) {
    return absl::InvalidArgumentError(
        "This kind of run cannot have saved operations. Remove \"operations\" from its file.");
  }
  const WorkloadRow* row = FindWorkload(config_.workload);
  const bool is_built_in = row != nullptr && workload.scripting == Workload::Scripting::kGenerated;
  const absl::Status status = is_built_in ? CheckScriptFits(*config_.script, *row) : workload.script_error;
  return status.ok() ? status : absl::InvalidArgumentError(EscapeLines(ToStd(status.message())));
}

SimulationLoad RunScript::LoadOf(const WorkloadOptions& options, Workload workload) {
  if (surroundings_.records_script) scripting_ = workload.scripting;
  link_results_ = workload.link_results;
  if (config_.script.has_value()) {
    played_ = {config_.script->main, config_.time_limit};
    play_.feed = surroundings_.director == nullptr ? &played_ : &surroundings_.director->feed();
  }
  return MakeLoad(options, std::move(workload), config_.script.has_value() ? &play_ : nullptr,
                  scripting_ == Workload::Scripting::kNever ? nullptr : &recorded_);
}

void RunScript::Report(ProgramRun* program, RunResult* result) {
  for (const auto& [id, value] : play_.results) result->scripted_successes.push_back(id);
  if (scripting_ == Workload::Scripting::kNever || result->simulation.reason == EndReason::kSetupFailed) return;
  Script script = ScriptOf(std::move(recorded_.ops), result->simulation, scripting_);
  for (ScriptedOp& op : script.main) {
    const auto played = std::ranges::lower_bound(played_.ops, op.id, {}, &ScriptedOp::id);
    if (played == played_.ops.end()) continue;
    op.value = played->value;  // which its links describe
    op.follows = played->follows;
  }
  if (link_results_ != nullptr) link_results_(&script.main);
  if (program != nullptr) program->LinkResults(&script);
  result->script = std::move(script);
  // A crash can end the main phase long after the last call of the generator.
  const SimulationResult& run = result->simulation;
  const bool is_cut_short =
      config_.fails_fast && !run.findings.empty() &&
      std::ranges::none_of(run.history.ops(), [](const Op& op) { return op.final || op.recovery; });
  result->main_phase = is_cut_short ? run.end - run.main_start : recorded_.end;
}

RunConfig WithRecordedScript(RunConfig config, const RunResult& result) {
  CHECK(!config.awaits_episodes);
  if (!result.script.has_value()) return config;
  config.script = result.script;
  const std::vector<ScriptedOp>& main = config.script->main;
  const Duration last = main.empty() ? Duration() : main.back().at;
  config.time_limit = std::max(std::min(config.time_limit, result.main_phase), last + Nanoseconds(1));
  config.pace_changes.clear();
  std::erase_if(config.overrides, [](const Decision& each) {
    return each.kind == kOperationKind || each.kind == kClientKind || each.kind == kDrawKind;
  });
  return config;
}

}  // namespace gyre
