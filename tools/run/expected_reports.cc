// A test that checks the exit status of its child makes the same system calls as one that ignores it. So an experiment
// decides: the run is repeated, and the parent reads the status 0. A test that fails only then expects the report.
#include "tools/run/expected_reports.h"

#include <algorithm>
#include <set>

namespace gyre {
namespace {

bool HasFailedCommand(const RunResult& run) {
  return std::ranges::contains(run.anomalies, "command-failed", &Anomaly::kind);
}

bool HasNewFailure(const RunResult& control, const RunResult& run) {
  const auto is_new = [&](const std::string& test) { return !std::ranges::contains(run.failed_tests.names, test); };
  return HasFailedCommand(control) &&
         (!HasFailedCommand(run) || std::ranges::any_of(control.failed_tests.names, is_new));
}

bool IsSanitizerReport(const RunFinding& finding) { return finding.facts.Find("tool") != nullptr; }

}  // namespace

void DropExpectedReports(const RunConfig& config, const RunSurroundings& given, RunResult* result) {
  if (given.hidden_failure != 0 || given.until != Instant::Max() || !HasNode(config, &NodeTraits::is_standalone))
    return;
  RunSurroundings control;
  control.core = given.core;
  control.interrupted = given.interrupted;
  control.omits_breakpoints = given.omits_breakpoints;
  control.lists_tests = given.lists_tests;
  control.needs_manifest = false;
  const std::vector<int>& pids = result->sanitizer_pids;
  std::set<int> expected;
  const auto unexpected = std::ranges::find_if_not(pids, [&](int pid) {
    if (pid == 0 || !expected.insert(pid).second) return pid != 0;
    control.hidden_failure = pid;
    const absl::StatusOr<RunResult> run = Run(config, control);
    return run.ok() && HasNewFailure(*run, *result);
  });
  if (unexpected == pids.begin()) return;
  // A run lists only its first findings. One of them must remain if a later report is not expected.
  std::vector<RunFinding>& findings = result->simulation.findings;
  const ptrdiff_t listed = std::ranges::count_if(findings, IsSanitizerReport);
  ptrdiff_t count = unexpected == pids.end() ? listed : std::min(unexpected - pids.begin(), listed - 1);
  std::erase_if(findings, [&](const RunFinding& each) { return IsSanitizerReport(each) && count-- > 0; });
  CheckResult(config, result);
  if (result->valid != Validity::kInvalid)
    result->failed_tests = {.hides_skips = result->tests.hides_skips, .tolerated = result->tests.tolerated};
}

}  // namespace gyre
