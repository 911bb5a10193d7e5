#include "tools/search/failure_gate.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr char kNoSuccess[] = "no-success";  // an anomaly of the stats checker

bool HasFailed(const RunSummary& run, const std::string& test) {
  return std::ranges::count(run.failed_tests.names, test) > 0;
}

std::string WithoutDigits(std::string text) {
  std::erase_if(text, absl::ascii_isdigit);
  return text;
}

}  // namespace

FailureGate FailureGate::Of(const RunSummary& run, const std::string& failed_test) {
  return {run.anomaly, run.site, HasFailed(run, failed_test) ? failed_test : "", run.at_end};
}

bool FailureGate::IsIn(const RunSummary& run) const {
  if (!test.empty()) return HasFailed(run, test);
  const bool has_site = is_edited ? site.empty() || WithoutDigits(run.site) == WithoutDigits(site) : run.site == site;
  return run.valid == Validity::kInvalid && run.anomaly == anomaly && has_site && (run.at_end || !needs_final);
}

bool FailureGate::IsAbsentFrom(const RunSummary& run, Bar bar) const {
  if (run.valid == Validity::kValid || (run.anomaly == kNoSuccess && anomaly != kNoSuccess)) return true;
  if (!test.empty()) return !run.failed_tests.names.empty() && !HasFailed(run, test);
  return bar == Bar::kShowsNothing && run.valid == Validity::kUnknown && run.reason == ToString(EndReason::kCompleted);
}

absl::Status CheckSearchable(const RunSummary* recorded, const RunSummary& now, const std::string& command) {
  const bool has_failed = recorded != nullptr && recorded->valid == Validity::kInvalid;
  if (now.valid != Validity::kInvalid && has_failed) {
    return absl::AbortedError(Concat("The run no longer fails: it was ", NameOfFailure(*recorded), ", and is ",
                                     ToString(now.valid), " now."));
  }
  if (now.valid != Validity::kInvalid) {
    return absl::FailedPreconditionError(
        Concat("The run is ", ToString(now.valid), "; ", command, " needs an invalid run."));
  }
  if (!has_failed) return absl::OkStatus();
  // Seed files do not keep the site.
  const std::string& site = recorded->site;
  // Earlier releases kept color codes in a site.
  const bool is_comparable = !site.empty() && site.find('\x1b') == std::string::npos;
  const bool has_site = !is_comparable || site == now.site || site == now.site_by_last_line;
  if (recorded->anomaly == now.anomaly && has_site) return absl::OkStatus();
  return absl::AbortedError(Concat("The run now fails differently: it was ", NameOfFailure(*recorded), ", and is ",
                                   NameOfFailure(now), " now: ", now.text));
}

}  // namespace gyre
