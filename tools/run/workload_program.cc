#include "tools/run/workload_program.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "checkers/recovery_operations.h"
#include "sim/base/check.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/run/containers.h"
#include "tools/run/pack_root.h"
#include "tools/run/run.h"
#include "tools/run/run_events.h"
#include "tools/secrets/value_masker.h"
#include "workloads/judges.h"
#include "workloads/program_check.h"
#include "workloads/program_load.h"

namespace gyre {
namespace {

constexpr char kSetupTimeout[] = "The workload's setup did not succeed within ";

}  // namespace

absl::Status EscapedMistake(const absl::Status& status) {
  CHECK(!status.ok());
  // A program also runs before a test has its list of secrets.
  std::string text(status.message());
  MaskerOf(CallersSecrets()).Mask(&text);
  return absl::UnknownError(EscapeLines(text));
}

bool IsSetupTimeout(const absl::Status& status) {
  return IsWorkloadMistake(status) && ToStd(status.message()).starts_with(kSetupTimeout);
}

std::string DescribeLogTail(const std::string& node, std::string_view log) {
  constexpr ptrdiff_t kShownLines = 8;
  const std::string plain = WithoutColors(log);
  const std::vector<absl::string_view> lines = absl::StrSplit(plain, '\n', absl::SkipWhitespace());
  const std::string tail = absl::StrJoin(lines.end() - std::min(std::ssize(lines), kShownLines), lines.end(), "\n");
  return tail.empty() ? "" : Concat("The last lines of ", node, ":", IndentedTail(tail));
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartProgramOf(const NodeConfig& node, Duration limit) {
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program =
      WorkloadProgram::Start(*node.program, node.workspace->directory, limit);
  if (!program.ok()) return EscapedMistake(program.status());
  return program;
}

absl::StatusOr<std::unique_ptr<WorkloadProgram>> StartWorkloadProgram(const RunConfig& config,
                                                                      const std::function<void()>& before_exec) {
  const ScopedPackRoot root(config.pack);
  if (!root.status().ok()) return root.status();
  const NodeConfig* own = FindNode(config.nodes, &NodeTraits::defines_operations);
  CHECK(own != nullptr);
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program =
      WorkloadProgram::Start(config.relocation.WithRealArguments(*own->program), own->workspace->directory,
                             config.step_wall_limit, before_exec);
  if (!program.ok()) return EscapedMistake(program.status());
  const auto speaks_json_lines = [](const NodeConfig& node) { return !node.container && !node.traits.listens; };
  absl::Status can_run = CheckCanRun((*program)->description(), std::ranges::all_of(config.nodes, speaks_json_lines));
  can_run.Update(EventScopeOf((*program)->description()).status());
  if (!can_run.ok()) return EscapedMistake(can_run);
  return program;
}

Workload ProgramRun::MakeWorkload(const WorkloadOptions& options, Decisions* decisions, bool records_script) {
  check_options_ = CheckOptionsOf(config_);
  return MakeProgramWorkload({program_, node_->name, decisions, &mistake_, records_script ? &derived_ : nullptr,
                              &tried_faults_, &check_options_},
                             options);
}

void ProgramRun::WatchLog(SimulationHooks* hooks) {
  constexpr size_t kKeptBytes = 8192;
  logs_.resize(config_.nodes.size());
  hooks->log = [this, log = std::move(hooks->log)](size_t node, Instant time, std::string_view bytes) {
    log(node, time, bytes);
    if (node >= logs_.size()) return;
    logs_[node] += bytes;
    if (logs_[node].size() > 2 * kKeptBytes) logs_[node].erase(0, logs_[node].size() - kKeptBytes);
  };
}

absl::StatusOr<Verdict> ProgramRun::Check(SimulationResult* simulation) {
  mistake_.Update(CheckWorkloadNode(*simulation));
  if (config_.has_trials != program_->description().serial.has_value())
    mistake_.Update(absl::InvalidArgumentError("The workload's checker has changed since this run. Start a new run."));
  if (mistake_.ok() && config_.script.has_value() && program_->description().generates) {
    mistake_ = CheckStillGenerated(*program_, *config_.script, simulation->history);
  }
  if (!mistake_.ok()) return EscapedMistake(mistake_);
  const auto check = [&](const History& part) -> absl::StatusOr<Verdict> {
    // A check may have kept state from an earlier call.
    const WorkloadDescription& description = program_->description();
    const bool is_first = &part == &simulation->history;
    const bool is_stale = is_first ? simulation->repeats_final : description.has_own_check() && !description.has_model;
    if (absl::Status status = is_stale ? program_->Restart() : absl::OkStatus(); !status.ok()) return status;
    check_options_.lacks_final = simulation->skips_final;
    return CheckWithProgram(*program_, part, check_options_);
  };
  absl::StatusOr<Verdict> verdict = CheckEarlyPhasesFirst(simulation->history, check);
  if (!verdict.ok()) return EscapedMistake(verdict.status());
  simulation->coverage.outages.merge(tried_faults_);
  const Json* part = verdict->details.Find("checker");
  if (config_.has_trials) simulation->coverage.trials = TrialsIn(part == nullptr ? verdict->details : *part);
  if (!program_->description().has_model_lines) return verdict;
  const absl::StatusOr<Json> lines = program_->Ask(Json::ObjectOf({{"type", "model_lines"}}), "lines");
  if (!lines.ok()) return EscapedMistake(lines.status());
  simulation->coverage.model_lines = ModelLinesFromJson(*lines);
  return verdict;
}

absl::Status ProgramRun::CheckWorkloadNode(const SimulationResult& simulation) const {
  const std::string& name = node_->name;
  const std::string tail = IndentedTail(logs_[own_node()]);
  bool has_server_failed = false;
  for (const RunFinding& finding : simulation.findings) {
    // An assertion in the workload is about the system.
    if (!finding.invalidates || finding.kind == "assertion") continue;
    if (finding.node == name && finding.facts.Find("what") != nullptr &&
        *finding.facts.Find("what") == Json("long-line")) {
      return absl::InvalidArgumentError(Concat("The workload's invoke returned a result of more than ",
                                               config_.max_line_bytes >> 20,
                                               " MiB. Return less, such as a hash, or raise --max-line."));
    }
    if (finding.node == name) {
      const bool has_exited = finding.kind == "exit" || finding.kind == "signal";
      return absl::InvalidArgumentError(Concat("The workload ", has_exited ? "exited" : "failed (" + finding.kind + ")",
                                               " inside the simulation", tail.empty() ? "." : ":", tail));
    }
    has_server_failed = true;
  }
  if (simulation.reason != EndReason::kSetupFailed || has_server_failed) return absl::OkStatus();
  const Json::Array& failures = simulation.end_facts.Find("failures")->AsArray();
  if (failures.empty() || *failures[0].Find("node") != Json(name)) return absl::OkStatus();
  return absl::InvalidArgumentError(DescribeFailedSetup());
}

// A sweep may have drawn the latency.
std::string ProgramRun::DescribeFailedSetup() const {
  const std::string tail = IndentedTail(logs_[own_node()]);
  std::string text =
      Concat(kSetupTimeout, ToString(config_.init_timeout), " of virtual time (--init-timeout), in seed ",
             ToString(SeedOf(config_)), " with a latency of ", FormatDuration(config_.network.latency, Milliseconds(1)),
             " ms (--latency)", tail.empty() ? "." : ":", tail);
  for (size_t node = 0; node < logs_.size(); ++node) {
    const std::string lines = node == own_node() ? "" : DescribeLogTail(config_.nodes[node].name, logs_[node]);
    if (!lines.empty()) text += Concat("\n", lines);
  }
  return text;
}

}  // namespace gyre
