// A program may seed its random numbers with the time, so one pass at another date proves little. The date is blamed
// only if the run passes at several starts today, and fails at several starts on the date that gyre chose.
#include "tools/workflow/date_control.h"

#include <algorithm>
#include <vector>

#include "tools/base/interrupt.h"
#include "tools/explain/describe.h"
#include "tools/run/certificate_date.h"
#include "tools/run/first_problem.h"
#include "tools/run/run.h"

namespace gyre {
namespace {

constexpr int kStarts = 4;
constexpr int64_t kSecondsBetweenStarts = 61;

bool Passes(RunConfig config, Date date, int start) {
  config.date = Date{date.seconds + start * kSecondsBetweenStarts};
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> result = Run(config, surroundings);
  return result.ok() && result->valid == Validity::kValid;
}

bool FailsByDate(const RunConfig& config, const RunResult& result) {
  const bool has_server = HasNode(config, &NodeTraits::listens) || HasContainers(config.nodes);
  // A run that a limit or an interrupt has ended would take as long again.
  const bool has_failed = result.valid == Validity::kInvalid ||
                          (result.valid == Validity::kUnknown && result.simulation.reason == EndReason::kCompleted);
  // A planned fault may never begin.
  const bool had_fault = std::ranges::contains(result.simulation.history.ops(), kNemesis, &Op::process);
  if (!has_failed || had_fault || !has_server) return false;
  if (config.allow_network) return false;  // another run would repeat its effects on real services
  const Date chosen = DateOfCertificates(config.project, DefaultDate()).value_or(DefaultDate());
  const bool is_typed =
      config.date.has_value() && (config.date->seconds != chosen.seconds || chosen.seconds == DefaultDate().seconds);
  if (is_typed) return false;
  for (int start = 0; start < kStarts; ++start) {
    if (!Passes(config, DateOfNow(), start) || Passes(config, config.date.value_or(DefaultDate()), start + 1))
      return false;
  }
  return true;
}

}  // namespace

void WithdrawIfDateFails(const RunConfig& config, const std::string& directory, RunResult* result) {
  if (!FailsByDate(config, *result)) return;
  std::vector<RunFinding>& findings = result->simulation.findings;
  findings.insert(findings.begin(), {.time = Instant(),
                                     .node = "",
                                     .kind = kDefaultDateFails,
                                     .facts = Json::ObjectOf({{"what", kDefaultDateFails}}),
                                     .invalidates = false,
                                     .casts_doubt = true});
  result->anomalies.clear();
  WithdrawViolations("", &result->obligations);
  result->valid = VerdictOf(result->obligations);
  result->results.Set("valid?", ToJson(result->valid));
  Describe(config, directory, result);
}

}  // namespace gyre
