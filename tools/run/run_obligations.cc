#include "tools/run/run_obligations.h"

#include <algorithm>
#include <string>
#include <utility>

#include "checkers/recovery_operations.h"
#include "sim/base/concat.h"
#include "sim/clients/recovery.h"
#include "tools/base/plural.h"
#include "tools/run/figures.h"
#include "tools/run/properties.h"

namespace gyre {
namespace {

using enum Obligation::State;

Obligation::State StateOfChecker(const Json& details) {
  const Json& valid = details.Field("valid?");
  return valid == Json(true) ? kMet : valid == Json(false) ? kViolated : kUnchecked;
}

Obligation OfChecker(const char* name, const Json& details, std::string evidence) {
  const Obligation::State state = StateOfChecker(details);
  return {name, state, state == kMet ? std::move(evidence) : ""};
}

Obligation OfEnd(EndReason reason) {
  if (reason == EndReason::kCompleted) return {kFinished, kMet, "The run ended by itself."};
  return {kFinished, reason == EndReason::kSetupFailed ? kViolated : kUnchecked};
}

// A check of the history shows that operations have worked, and only the recovery check that they still do.
void AddLiveness(const RunConfig& config, const RunResult& result, Obligations* list) {
  const SimulationResult& simulation = result.simulation;
  const Json& stats = result.results.Field("stats");
  const auto is_excused = [](const RunFinding& each) { return each.facts.Find("excuse") != nullptr; };
  const bool must_recover = simulation.has_checked_recovery.has_value() &&
                            !HasNode(config, &NodeTraits::is_standalone) &&
                            std::ranges::none_of(simulation.findings, is_excused);
  const bool has_probes = must_recover && StartOfRecovery(simulation.history) < simulation.history.size();
  const bool is_unprobed = must_recover && !*simulation.has_checked_recovery;
  const bool has_outage = std::ranges::count(simulation.findings, std::string(kNoRecovery), &RunFinding::kind) > 0;
  // A rejected reply replaces the finding of the outage that follows from it.
  const bool has_bad_reply = std::ranges::any_of(
      simulation.findings, [](const RunFinding& each) { return IsMalformedReply(each) && each.invalidates; });
  const char* const ending = has_probes && !has_outage ? ", and no kind of operation has stopped working." : ".";
  Obligation operations = OfChecker(
      "operations", stats, Concat(stats.IntField("ok-count"), " of ", stats.IntField("count"), " succeeded", ending));
  if (operations.state == kMet && is_unprobed) operations = {"operations"};
  if (stats.IntField("count") > 0 || has_probes) list->push_back(std::move(operations));
  if (!must_recover) return;
  const char* const evidence = has_probes ? "Each node that clients ask answered at the end."
                                          : "No server was stuck in a request or failed its health check at the end.";
  list->push_back(is_unprobed || has_outage || has_bad_reply ? Obligation{"nodes"}
                                                             : Obligation{"nodes", kMet, evidence});
}

void AddFinding(const RunFinding& finding, Obligations* list) {
  const std::string name(ObligationOf(finding));
  auto obligation = std::ranges::find(*list, name, &Obligation::name);
  if (obligation == list->end()) obligation = list->insert(obligation, {name});
  *obligation = {name, finding.invalidates || obligation->state == kViolated ? kViolated : kUnchecked};
}

}  // namespace

std::string_view ObligationOf(const Anomaly& anomaly) {
  if (anomaly.kind == "no-success") return "operations";
  if (anomaly.kind == "availability") return "availability";
  if (anomaly.kind == kLimitExceeded) return kLimitsCheck;
  return anomaly.kind == kEventsNotChecked || anomaly.witness.Find("shapes") != nullptr ? "properties" : "history";
}

std::string_view ObligationOf(const RunFinding& finding) {
  if (finding.kind == "sanitizer" || finding.kind == "data-race") return "sanitizers";
  if (finding.kind == "disk") return "history";
  if (finding.kind != kNoRecovery) return "processes";
  const auto has = [&](const char* name) { return finding.facts.Find(name) != nullptr; };
  return has("f") && !has("only_at") && !has("client") ? "operations" : "nodes";
}

Obligations ObligationsOf(const RunConfig& config, const RunResult& result, int64_t answers) {
  const Json& results = result.results;
  const char* const answer = config.workload == kCommandsWorkload ? "result of a command" : "response";
  const char* const plural = config.workload == kCommandsWorkload ? "results of commands" : "responses";
  Obligations list = {OfEnd(result.simulation.reason),
                      {"processes", kMet, "No program crashed, failed an assertion or broke the protocol."}};
  // A test without operations is a smoke test, or has a client program whose exit status decides.
  if (results.Field("stats").IntField("count") > 0 || StateOfChecker(results.Field("workload")) != kMet) {
    list.push_back(
        OfChecker("history", results.Field("workload"),
                  Concat("The checker accepted ", Counted(static_cast<uint64_t>(answers), answer, plural), ".")));
  }
  if (!config.availability.empty()) {
    const Json& details = results.Field("availability");
    list.push_back(OfChecker("availability", details,
                             Concat("The share of successes was ", details.Field("ok-fraction").Dump(), ".")));
  }
  if (const Json* details = results.Find(kLimitsCheck))
    list.push_back({kLimitsCheck, StateOfChecker(*details), details->StringField("evidence")});
  AddLiveness(config, result, &list);
  if (const Json* details = results.Find("properties")) {
    const auto events = static_cast<uint64_t>(details->IntField("events"));
    list.push_back(OfChecker("properties", *details, Concat("check_events accepted ", Counted(events, "event"), ".")));
    for (const Anomaly& anomaly : result.properties->anomalies) {
      if (anomaly.kind == kEventsNotChecked) list.back().evidence = anomaly.witness.StringField("reason");
    }
  }
  if (std::ranges::any_of(result.nodes, &NodeReport::has_sanitizer))
    list.push_back({"sanitizers", kMet, "No sanitizer wrote an unexpected report."});
  for (const RunFinding& finding : result.simulation.findings) {
    if (finding.invalidates || finding.casts_doubt) AddFinding(finding, &list);
  }
  return list;
}

}  // namespace gyre
