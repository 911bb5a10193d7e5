// The verdict of a run, from its history and from how its nodes behaved (run.h).
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/strip.h"
#include "checkers/availability.h"
#include "checkers/compose.h"
#include "checkers/exceptions.h"
#include "checkers/net.h"
#include "checkers/recovery_operations.h"
#include "checkers/stats.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "sim/faults/fault_names.h"
#include "tools/run/docker_run.h"
#include "tools/run/figures.h"
#include "tools/run/first_problem.h"
#include "tools/run/properties.h"
#include "tools/run/run.h"
#include "tools/run/run_obligations.h"
#include "tools/run/workload_program.h"
#include "workloads/program_check.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

constexpr int64_t kAttemptsOfUnluckyOperation = 50;

bool KeepsClients(std::string_view workload) {
  const WorkloadRow* row = FindWorkload(workload);
  WorkloadOptions options;
  options.nodes = {"n1"};
  return row != nullptr && row->make(options).client.reusable;
}

MessageCounts CountsOf(const NetCounts& counts) { return {counts.send, counts.recv, counts.messages}; }

// The operations that no fault excuses if they never succeed. Without faults, these are all operations. Otherwise
// they are the final operations, and the operations that had an unknown outcome before the first fault.
std::set<std::string_view> OperationsWithoutExcuse(const History& history) {
  const auto first_fault = std::ranges::find(history.ops(), kNemesis, &Op::process);
  std::set<std::string_view> names;
  for (auto op = history.ops().begin(); op != history.ops().end(); ++op) {
    const bool is_early_error = op < first_fault && op->type == OpType::kInfo;
    if (first_fault == history.ops().end() || op->final || is_early_error) names.insert(op->f.text());
  }
  return names;
}

bool IsBlocked(const SimulationResult& simulation, const std::string& f) {
  const std::vector<Op>& ops = simulation.history.ops();
  const auto is_final = [&](const Op& op) { return op.final && op.f.text() == f; };
  const auto is_success = [&](const Op& op) { return op.type == OpType::kOk && op.f.text() == f; };
  const bool has_faults = std::ranges::count(ops, kNemesis, &Op::process) > 0;
  return ((has_faults && simulation.answered_kinds.contains(f)) || std::ranges::any_of(ops, is_success)) &&
         std::ranges::none_of(ops, is_final);
}

// A kind of operation may never succeed during the load of a correct system. That raises no doubt if it succeeds in the
// recovery check. After faults, an answer is enough. A user's operation may also be rare, or may usually fail, so it
// takes many attempts to raise a doubt. A sweep reports the operations that succeeded in the load of no seed.
Verdict StatsOf(const RunConfig& config, const SimulationResult& simulation, const History& history,
                const CheckOptions& options, bool has_failed) {
  Verdict stats = CheckStats(history, options);
  const bool must_succeed = options.parity != Parity::kOurs || options.availability_asked;
  if (stats.anomalies.empty() || must_succeed || stats.details.IntField("ok-count") == 0) return stats;
  const bool has_program = HasNode(config, &NodeTraits::defines_operations);
  const std::set<std::string_view> strict =
      has_failed ? std::set<std::string_view>() : OperationsWithoutExcuse(history);
  std::erase_if(stats.anomalies, [&](const Anomaly& each) {
    const std::string& f = each.witness.StringField("f");
    // A fix often refuses the only write of a saved failure.
    if (config.script.has_value() ? IsBlocked(simulation, f) : IsExcused(simulation, f)) return true;
    if (stats.valid == Validity::kInvalid) return false;
    // A trial compares refusals too, and may never reach the state that an operation needs.
    const auto is_refused = [&](const Op& op) { return op.type == OpType::kFail && op.f.text() == f; };
    if (config.has_trials && std::ranges::any_of(history.ops(), is_refused)) return true;
    const auto is_attempt = [&](const Op& op) { return op.type == OpType::kInvoke && op.f.text() == f; };
    const auto is_saved = [&](const Op& op) { return !op.recovery && op.f.text() == f; };
    const bool is_rare = std::ranges::count_if(simulation.history.ops(), is_attempt) < kAttemptsOfUnluckyOperation;
    return (has_program && is_rare && !strict.contains(f)) || std::ranges::none_of(history.ops(), is_saved);
  });
  if (stats.anomalies.empty()) stats.valid = Validity::kValid;
  stats.details.Set("valid?", ToJson(stats.valid));
  return stats;
}

Verdict JudgeWithProgram(const RunConfig& config, const History& history) {
  const absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = StartWorkloadProgram(config);
  absl::StatusOr<Verdict> verdict = program.ok() ? CheckWithProgram(**program, history, CheckOptionsOf(config))
                                                 : absl::StatusOr<Verdict>(program.status());
  return verdict.ok() ? *std::move(verdict) : NotCheckable(ToStd(verdict.status().message()));
}

bool IsCutShort(const SimulationResult& simulation) {
  return simulation.reason != EndReason::kCompleted && simulation.reason != EndReason::kSetupFailed;
}

bool IsCertain(const Anomaly& anomaly) { return IsCertainAnomaly(anomaly.kind); }

// The operations that a checker misses in a part of a history might have come later.
void AllowForEarlyEnd(Verdict* verdict) {
  std::erase_if(verdict->anomalies, std::not_fn(IsCertain));
  if (verdict->anomalies.empty()) verdict->valid = Validity::kUnknown;
  verdict->details.Set("valid?", ToJson(verdict->valid));
}

// A final read proves only that the system had not converged by then, so the report must say how long it had.
void AddDeadline(const SimulationResult& simulation, Anomaly* anomaly) {
  if (!simulation.converges || !simulation.final_wait.has_value() || IsCertain(*anomaly)) return;
  const bool was_repeated = simulation.repeats_final && anomaly->kind == "invariant-violated";
  const auto is_final = [&](int64_t position) {
    return std::cmp_less(position, simulation.history.size()) &&
           simulation.history[static_cast<size_t>(position)].final;
  };
  if (!was_repeated && std::ranges::none_of(NamedOperations(anomaly->witness), is_final)) return;
  anomaly->witness.Set("deadline", Json::ObjectOf({{"option", was_repeated ? "recover-within" : "converge-within"},
                                                   {"wait_ns", simulation.final_wait->ns()}}));
}

// The verdict of all checkers, in Maelstrom's map. The anomalies of the workload's checker come first.
Verdict JudgeRun(const RunConfig& config, const SimulationResult& simulation, Verdict workload) {
  const CheckOptions options = CheckOptionsOf(config);
  // Counts describe the load that the user asked for, and the recovery check is not part of that.
  std::optional<History> load;
  if (StartOfRecovery(simulation.history) < simulation.history.size()) load = BeforeRecovery(simulation.history);
  // A script without a success has only that check to show that the system works.
  if (load && config.script && std::ranges::count(load->ops(), OpType::kOk, &Op::type) == 0) load.reset();
  const History& history = load.has_value() ? *load : simulation.history;
  const NetTraffic traffic{CountsOf(simulation.net.all), CountsOf(simulation.net.clients),
                           CountsOf(simulation.net.servers)};
  const AvailabilityGoal goal = *ParseAvailability(config.availability);
  Settle(&workload);
  std::optional<Anomaly> doubt = workload.doubt;
  std::vector<Anomaly> anomalies = workload.anomalies;
  workload.anomalies.clear();
  Verdict stats = StatsOf(config, simulation, history, options, workload.valid == Validity::kInvalid);
  Verdict availability = CheckAvailability(history, goal, options.parity);
  for (Verdict* counted : {&stats, &availability}) {
    if (IsCutShort(simulation) && counted->valid != Validity::kValid) AllowForEarlyEnd(counted);
  }
  Verdict all = Compose({{"stats", std::move(stats)},
                         {"availability", std::move(availability)},
                         {"exceptions", CheckExceptions(simulation.history)},
                         {"net", CheckNet(history, traffic)},
                         {"workload", std::move(workload)}});
  if (ChecksLimits(config)) {
    Verdict limits = CheckLimits(config, FiguresOf(config, simulation, all.details));
    all.valid = Merge(all.valid, limits.valid);
    all.details.Set(kLimitsCheck, std::move(limits.details));
    all.anomalies.insert(all.anomalies.end(), limits.anomalies.begin(), limits.anomalies.end());
  }
  anomalies.insert(anomalies.end(), all.anomalies.begin(), all.anomalies.end());
  all.anomalies = std::move(anomalies);
  all.doubt = std::move(doubt);
  return all;
}

Json AssertionsOf(const SimulationResult& simulation) {
  Json::Array assertions;
  for (const AssertionSeen& seen : simulation.coverage.assertions) {
    assertions.push_back(
        Json::ObjectOf({{"kind", seen.kind}, {"message", seen.message}, {"place", seen.place}, {"met", seen.met}}));
  }
  return assertions;
}

// A file that a power failure cannot reach keeps what it would have lost, so the history proves nothing. A
// volume that containers share stands for storage on another machine.
void DoubtFilesOffDisk(const RunConfig& config, SimulationResult* simulation) {
  const auto is_power_off = [](const Fault& fault) { return fault.f == act_name::kPowerOff; };
  for (RunFinding& finding : simulation->findings) {
    const std::string what = finding.kind == "disk" ? finding.facts.StringField("what") : "";
    if ((what == "not-on-disk" || what == "no-disk") && !IsContainer(config.nodes, finding.node))
      finding.casts_doubt = std::ranges::any_of(simulation->faults, is_power_off);
  }
}

}  // namespace

bool IsExcused(const SimulationResult& simulation, const std::string& f) {
  const std::vector<Op>& ops = simulation.history.ops();
  // Reads of a system that never changed test nothing. A checker that waits for convergence ignores later changes.
  const bool needs_load = simulation.converges && std::ranges::any_of(ops, &Op::final);
  const auto is_change = [&](const Op& op) {
    return op.type == OpType::kOk && !op.final && !(op.recovery && needs_load) && op.f.text() != "read";
  };
  const auto is_of_load = [](const Op& op) { return op.type == OpType::kOk && !op.final && !op.recovery; };
  return IsBlocked(simulation, f) && std::ranges::any_of(ops, is_change) && std::ranges::any_of(ops, is_of_load);
}

CheckOptions CheckOptionsOf(const RunConfig& config) {
  CheckOptions options;
  options.parity = config.parity == "maelstrom" ? Parity::kMaelstrom : Parity::kOurs;
  options.nodes = AskedNodes(config);
  // Reports name the service, not its adapter.
  if (HasNode(config, &NodeTraits::forwards)) {
    for (std::string& node : options.nodes) node = std::string(absl::StripSuffix(node, kAdapterEnding));
  }
  options.keeps_clients = config.keeps_clients || KeepsClients(config.workload);
  options.concurrency = config.concurrency;
  options.availability_asked = !config.availability.empty();
  options.consistency_models = config.consistency_models;
  options.fifo = config.queue_order == "fifo";
  options.exclusive_lock = config.lock_promise == "exclusion";
  return options;
}

Verdict JudgeHistory(const RunConfig& config, const History& history) {
  if (HasNode(config, &NodeTraits::defines_operations)) return JudgeWithProgram(config, history);
  const WorkloadRow* row = FindWorkload(config.workload);
  CHECK_THAT(row != nullptr, config.workload);
  return *CheckEarlyPhasesFirst(history, [&](const History& part) { return row->check(part, CheckOptionsOf(config)); });
}

bool IsInvalidPrefix(const RunConfig& config, const History& history) {
  const Verdict verdict = JudgeHistory(config, history);
  return verdict.valid == Validity::kInvalid && std::ranges::any_of(verdict.anomalies, IsCertain);
}

void CheckResult(const RunConfig& config, RunResult* result) {
  CheckResult(config, JudgeHistory(config, result->simulation.history), result);
}

void CheckResult(const RunConfig& config, Verdict workload, RunResult* result) {
  DoubtFilesOffDisk(config, &result->simulation);
  const SimulationResult& simulation = result->simulation;
  // The shrinker has stopped such a candidate, and must not take it for a smaller failure.
  if (simulation.events >= config.candidate.max_events) workload.anomalies.clear();
  if (simulation.skips_final || IsCutShort(simulation)) AllowForEarlyEnd(&workload);
  for (Anomaly& anomaly : workload.anomalies) AddDeadline(simulation, &anomaly);
  const int64_t answers = workload.answers;
  Verdict verdict = JudgeRun(config, simulation, std::move(workload));
  if (result->properties.has_value()) AddProperties(*result->properties, &verdict);
  Json& results = result->results = std::move(verdict.details);
  result->obligations = ObligationsOf(config, *result, answers);
  const bool has_failed = VerdictOf(result->obligations) == Validity::kInvalid;
  // A finding, or the checker of test commands, explains better why no operation succeeded.
  const bool has_cause = has_failed && std::ranges::none_of(simulation.findings, NeverAnswers);
  if (verdict.valid == Validity::kUnknown && (has_cause || config.workload == kCommandsWorkload)) {
    std::erase_if(verdict.anomalies, [](const Anomaly& anomaly) { return anomaly.kind == "no-success"; });
  }
  // The end of the run, or its failure, matters more. The obligation keeps the reason.
  if (has_failed || IsCutShort(simulation))
    std::erase_if(verdict.anomalies, [](const Anomaly& anomaly) { return anomaly.kind == kEventsNotChecked; });
  // A failure often explains a refusal too, and so does a checker's doubt, such as interference between keys.
  std::erase_if(result->simulation.findings, [&](const RunFinding& each) {
    return (has_failed || verdict.doubt.has_value()) && each.kind == kNoRecovery && each.casts_doubt;
  });
  // The test may have failed only because gyre's Docker engine lacks something, or because its filter matches nothing.
  for (RunFinding& finding : result->simulation.findings) {
    if (!has_failed || (finding.kind != kDockerRefusal && finding.kind != kNoTests)) continue;
    finding.casts_doubt = true;
    WithdrawViolations("", &result->obligations);
    verdict.anomalies.clear();
  }
  result->valid = VerdictOf(result->obligations);
  result->anomalies = std::move(verdict.anomalies);
  result->doubt = std::move(verdict.doubt);
  results.Set("obligations", Json::Array());
  results.Set("anomalies", Json::Array());
  results.Set("findings", Json::Array());
  if (!simulation.end_facts.is_null()) results.Set("end", simulation.end_facts);
  if (simulation.skips_final) results.Set("skips_final", true);
  if (!simulation.coverage.assertions.empty()) results.Set("assertions", AssertionsOf(simulation));
  if (simulation.coverage.errors.count > 0) results.Set("errors_without_faults", ToJson(simulation.coverage.errors));
  if (!result->extra_members.is_null()) results.Set("extra-members", result->extra_members);
  results.Set("valid?", ToJson(result->valid));
}

}  // namespace gyre
