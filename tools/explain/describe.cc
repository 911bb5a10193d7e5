#include "tools/explain/describe.h"

#include <memory>
#include <utility>

#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/console.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/story.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/findings.h"
#include "tools/resolve/provenance.h"
#include "tools/run/docker_run.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/run_files.h"
#include "tools/run/run_mask.h"
#include "tools/run/run_obligations.h"
#include "tools/run/summary.h"
#include "tools/search/cause/delivery_gap.h"

namespace gyre {
namespace {

constexpr size_t kLineColumns = 500;

void AddCauseFromJournal(const RunConfig& config, const std::string& directory, RunResult* result) {
  if (result->anomalies.empty() || !MayHaveDeliveryGap(result->anomalies[0])) return;
  Anomaly& anomaly = result->anomalies[0];
  // A finding already explains why no operation succeeded.
  const bool has_finding =
      FirstProblemOf(*result).finding != nullptr || !std::ranges::all_of(result->simulation.findings, NeverAnswers);
  if (anomaly.kind == "no-success" && has_finding) return;
  const absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(Concat(directory, "/", kJournalFile));
  if (!trace.ok()) return;
  const std::optional<DeliveryGap> gap = FindDeliveryGap(anomaly, config, result->simulation.history, **trace);
  if (gap.has_value()) anomaly.witness.Set("why", InWords(*gap));
}

Json AnomaliesJson(const RunResult& result, const CheckOptions& options) {
  Json::Array anomalies;
  for (const Anomaly& anomaly : result.anomalies) {
    const std::string text = TextOf(anomaly, result.simulation.history, options);
    anomalies.push_back(Json::ObjectOf({{"kind", anomaly.kind}, {"text", text}, {"witness", anomaly.witness}}));
  }
  return anomalies;
}

Json FindingsJson(const SimulationResult& simulation, const Wording& wording) {
  Json::Array findings;
  for (const RunFinding& finding : simulation.findings) {
    findings.push_back(Json::ObjectOf({{"time", finding.time.ns()},
                                       {"node", finding.node},
                                       {"kind", finding.kind},
                                       {"text", InWords(finding, wording)},
                                       {"invalidates", finding.invalidates},
                                       {"facts", finding.facts}}));
  }
  return findings;
}

// Several lines.
std::string TextOfProblem(const FirstProblem& first, const RunConfig& config, const RunResult& result) {
  if (first.anomaly != nullptr) {
    const Json& witness = first.anomaly->witness;
    const std::string headline = first.anomaly->kind == "command-failed" ? FailureField(witness, "headline") : "";
    if (!headline.empty()) return Concat(witness.Find("command")->AsString(), " failed: ", headline);
    return LineOf(*first.anomaly, result.simulation.history, CheckOptionsOf(config));
  }
  if (first.ended_early) return EndInWords(result.simulation.end_facts, WordingOf(config));
  if (first.finding != nullptr) {
    const std::string headline = FailureField(first.finding->facts, "headline");
    if (!headline.empty()) return Concat(first.finding->node, " failed: ", headline);
    const std::string& node = first.finding->node;
    const std::string text = InWords(*first.finding, WordingOf(config));
    const bool names_node = first.finding->facts.Find("cause") != nullptr || text.starts_with(Concat(node, " "));
    return names_node || node.empty() ? text : Concat(node, ": ", text);
  }
  return result.valid == Validity::kValid ? "" : result.results.Field("workload").StringField("error");
}

std::string LineOfFirstProblem(const RunConfig& config, const RunResult& result) {
  const FirstProblem first = FirstProblemOf(result);
  const std::string headline = first.anomaly ? HeadlineOf(*first.anomaly, config, result.simulation.history) : "";
  return headline.empty() ? Shortened(InOneLine(TextOfProblem(first, config, result)), kLineColumns) : headline;
}

// The first problem that concerns an obligation which is not met.
std::string EvidenceAgainst(const Obligation& obligation, const RunConfig& config, const RunResult& result) {
  const SimulationResult& simulation = result.simulation;
  if (obligation.name == kFinished) return EndInWords(simulation.end_facts, WordingOf(config));
  const bool is_violated = obligation.state == Obligation::State::kViolated;
  for (const RunFinding& finding : simulation.findings) {
    const bool fits = is_violated ? finding.invalidates : finding.casts_doubt;
    if (fits && ObligationOf(finding) == obligation.name) return TextOfProblem({.finding = &finding}, config, result);
  }
  for (const Anomaly& anomaly : result.anomalies) {
    if (ObligationOf(anomaly) == obligation.name) return TextOfProblem({.anomaly = &anomaly}, config, result);
  }
  if (simulation.reason != EndReason::kCompleted || simulation.skips_final) return "the run ended before this check";
  const std::string& error = result.results.Field("workload").StringField("error");
  if (obligation.name == "history" && !error.empty()) return error;
  if (result.valid == Validity::kInvalid) return "the run had failed before this check";
  return result.text.empty() ? "the recovery check did not reach every node" : result.text;
}

}  // namespace

void Describe(const RunConfig& config, const std::string& directory, RunResult* result) {
  const Wording wording = WordingOf(config);
  const CheckOptions options = CheckOptionsOf(config);
  // Checkers quote errors from the history, so they must see the final texts.
  History& history = result->simulation.history;
  if (WordExceptions(wording, result->real_history.has_value() ? &*result->real_history : &history)) {
    if (result->real_history.has_value()) history = *result->real_history;
    CheckResult(config, result);
    RunMask(&config).Mask(result);
  }
  if (!directory.empty()) AddCauseFromJournal(config, directory, result);
  if (result->doubt.has_value()) {
    Json workload = *result->results.Find("workload");
    workload.Set("error", TextOf(*result->doubt, result->simulation.history, options));
    result->results.Set("workload", std::move(workload));
  }
  result->results.Set("anomalies", AnomaliesJson(*result, options));
  result->results.Set("findings", FindingsJson(result->simulation, wording));
  for (const NodeReport& node : result->nodes) {
    if (node.leak.is_null() || !result->leak.empty()) continue;
    result->leak = Concat(node.name, ": ", InWords(RunFinding{Instant(), node.name, "leak", node.leak}));
  }
  result->text = LineOfFirstProblem(config, *result);
  for (Obligation& each : result->obligations) {
    if (each.evidence.empty())
      each.evidence = Shortened(InOneLine(EvidenceAgainst(each, config, *result)), kLineColumns);
    if (result->text.empty() && each.state != Obligation::State::kMet) result->text = each.evidence;
  }
  result->results.Set("obligations", ToJson(result->obligations));
  for (const RunFinding& finding : result->simulation.findings) {
    const bool is_reply = IsMalformedReply(finding);
    if (!IsWarningOfPass(finding) || (result->valid != Validity::kValid && !is_reply)) continue;
    std::string text = InWords(finding, wording);
    if (is_reply) text = Concat(InOneLine(text), " The reply was ", finding.facts.Find("received")->AsString());
    result->simulation.coverage.warnings.try_emplace(is_reply ? kMalformedReply : finding.kind,
                                                     Shortened(InOneLine(text), kLineColumns));
  }
}

absl::StatusOr<RunResult> RunAndDescribe(const RunConfig& config, const RunSurroundings& surroundings) {
  absl::StatusOr<RunResult> result = Run(config, surroundings);
  if (!result.ok()) return result;
  Describe(WithCreatedNodes(WithInjectedFaults(config, result->simulation), *result), surroundings.directory, &*result);
  return result;
}

}  // namespace gyre
