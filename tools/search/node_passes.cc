// Passes that remove nodes and clients.
#include <algorithm>
#include <map>
#include <utility>

#include "sim/clients/recovery.h"
#include "tools/resolve/provenance.h"
#include "tools/search/changes.h"
#include "tools/search/passes.h"

namespace gyre {
namespace {

// False if there is no partition.
bool AreOnSameSide(const std::vector<Fault>& faults, const std::string& one, const std::string& other) {
  bool has_partition = false;
  for (const Fault& fault : faults) {
    const Json* grudge = fault.details.Find("grudge");
    if (grudge == nullptr) continue;
    has_partition = true;
    const auto unheard = [&](const std::string& name) { return grudge->Find(name) ? *grudge->Find(name) : Json(); };
    if (!(unheard(one) == unheard(other))) return false;
  }
  return has_partition;
}

// Client c asks node c modulo the number of nodes. Faults name nodes, so with faults an operation stays at its node.
// If that node is removed, the operation moves to a node on the same side of each partition.
// Otherwise final operations, which cannot move, take their nodes first.
RunConfig WithMovedClients(const Shrinker& shrinker, RunConfig smaller) {
  const std::vector<std::string> old_names = AskedNodes(shrinker.best());
  const std::vector<std::string> names = AskedNodes(smaller);
  const int64_t before = std::ssize(old_names);
  const int64_t after = std::ssize(names);
  std::map<int64_t, int64_t> moved;  // nodes
  for (auto name = names.begin(); name != names.end() && !smaller.faults.empty(); ++name) {
    moved.emplace(std::ranges::find(old_names, *name) - old_names.begin(), name - names.begin());
  }
  for (auto old = old_names.begin(); old != old_names.end() && !smaller.faults.empty(); ++old) {
    const auto is_alike = [&](const std::string& name) { return AreOnSameSide(shrinker.best().faults, name, *old); };
    const auto alike = std::ranges::find_if(names, is_alike);
    if (alike != names.end()) moved.emplace(old - old_names.begin(), alike - names.begin());
  }
  Steps all = shrinker.steps();
  for (const RunStep& op : all) {
    if (op.is_final) moved.emplace(op.client % before, op.client % after);
  }
  int64_t next = moved.empty() ? 0 : moved.begin()->second + 1;
  for (RunStep& op : all) {
    if (!op.is_main_operation() || after <= 1) continue;
    const auto [node, is_new] = moved.emplace(op.client % before, next % after);
    next += is_new ? 1 : 0;
    op.client = static_cast<uint32_t>(node->second + op.client / before * after);
  }
  // Generators form groups of clients by the number of nodes. But a final operation may belong to a removed client.
  if (after > 1 && smaller.concurrency % before == 0 && std::ranges::none_of(all, &RunStep::is_final)) {
    smaller.concurrency = static_cast<uint32_t>(smaller.concurrency / before * after);
  }
  RunConfig config = WithSteps(smaller, shrinker.trial(), std::move(all));
  config.faults = smaller.faults;
  return WithPausesOnAllNodes(std::move(config));
}

// A program may name a node that is gone. The bug can hide that, but its fix would not. So the smaller cluster gets a
// short load without faults, in which its programs must not fail in a new way.
bool LacksNeededNode(Shrinker& shrinker) {
  RunConfig control = WithoutPauseSchedule(shrinker.best());
  control.script.reset();
  control.overrides.clear();
  control.faults.clear();
  control.time_limit = shrinker.ready() + Seconds(1);
  control.candidate = {};
  control.candidate.skips_recovery_check = true;
  const RunSummary run = shrinker.Observe(control).summary;
  const auto is_violated = [](const Obligation& each) {
    return each.name == "processes" && each.state == Obligation::State::kViolated;
  };
  return std::ranges::any_of(run.obligations, is_violated) && run.failure.anomaly != shrinker.failure().failure.anomaly;
}

}  // namespace

void RemoveNodes(Shrinker& shrinker) {
  const RunConfig& best = shrinker.best();
  const bool has_program = HasNode(best, &NodeTraits::defines_operations);
  // The services of a stack have different jobs, and so do nodes that a workload program asks by name.
  if (has_program && (HasContainers(best.nodes) || !best.asked.empty())) return;
  // A user's test and the recovery check also fail if the system lacks a node that it needs.
  if (HasUsersTest(best) || shrinker.failure().failure.anomaly == kNoRecovery) return;
  for (;;) {
    const std::vector<std::string> names = ServerNames(best.nodes);
    std::vector<RunConfig> candidates;
    const bool is_symmetric = best.faults.empty() && shrinker.size().losses == 0 && !has_program;
    for (size_t size = 1; is_symmetric && size + 1 < names.size(); size += 1 + size / 4) {
      candidates.push_back(best);
      for (size_t i = size; i < names.size(); ++i) candidates.back() = WithoutNode(candidates.back(), names[i]);
    }
    // Real servers are expensive to start.
    const size_t limit = candidates.size() + (is_symmetric || has_program ? 1 : kFewItems);
    for (size_t i = names.size(); names.size() > 1 && i-- > 0 && candidates.size() < limit;) {
      RunConfig smaller = WithoutNode(best, names[i]);
      if (smaller.faults.size() == best.faults.size()) candidates.push_back(std::move(smaller));
    }
    // A cluster that is too small may retry its setup until the timeout.
    const Duration start = (shrinker.trial().main_start - Instant()) * 2 + Seconds(1);
    const bool needs_timeout = !has_program || shrinker.failure().failure.anomaly == "restart" || start == Seconds(1);
    for (RunConfig& each : candidates)
      each.init_timeout = std::min(best.init_timeout, needs_timeout ? best.init_timeout : start);
    const RunConfig larger = best;
    if (!shrinker.Try(candidates.size(), [&](size_t i) { return WithMovedClients(shrinker, candidates[i]); })) return;
    if (LacksNeededNode(shrinker)) return shrinker.Adopt(larger);
  }
}

void RemoveClients(Shrinker& shrinker) {
  if (!HasNode(shrinker.best(), &NodeTraits::defines_operations)) return;
  constexpr uint32_t kMaxTried = 3;
  shrinker.Try(std::min(shrinker.best().concurrency - 1, kMaxTried), [&](size_t i) {
    RunConfig config = shrinker.best();
    config.concurrency = static_cast<uint32_t>(i + 1);
    return config;
  });
}

}  // namespace gyre
