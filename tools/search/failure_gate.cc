#include "tools/search/failure_gate.h"

#include <algorithm>
#include <bit>

#include "sim/base/concat.h"

namespace gyre {
namespace {

constexpr char kNoSuccess[] = "no-success";  // an anomaly of the stats checker

bool HasFailed(const RunSummary& run, const std::string& test) {
  return std::ranges::count(run.failed_tests.names, test) > 0;
}

// `values` has one element for each failed test of the run.
std::string OfTest(const RunSummary& run, const std::string& test, const std::vector<std::string>& values) {
  const std::vector<std::string>& names = run.failed_tests.names;
  const auto index = static_cast<size_t>(std::ranges::find(names, test) - names.begin());
  return index < values.size() ? values[index] : "";
}

}  // namespace

unsigned TextMatchesOf(const RunSummary& run, std::string_view message, std::string_view text) {
  return (HasText(message, text) ? kTextInMessage : 0) | (run.failed_tests.has_wanted_text ? kTextInOutput : 0) |
         (HasSimilarText(message, text) ? kSimilarMessage : 0) |
         (run.failed_tests.has_similar_text ? kSimilarOutput : 0);
}

FailureGate FailureGate::Of(const RunSummary& run, const std::string& failed_test) {
  return {run.failure, HasFailed(run, failed_test) ? failed_test : "", run.at_end, false,
          OfTest(run, failed_test, run.failed_tests.signatures)};
}

FailureMatch FailureGate::Match(const RunSummary& run) const {
  // An edit can move a wrong result to any of a few saved operations. The recovery check draws new operations.
  constexpr uint64_t kFewOperations = 12;
  const bool takes_any = is_edited && failure.place.empty() && !run.in_recovery && run.operations <= kFewOperations;
  return MatchOf(takes_any ? WithoutSubject(failure) : failure, run, is_edited);
}

bool FailureGate::IsIn(const RunSummary& run) const {
  const FailedTests& failed = run.failed_tests;
  // Most runs of a search have no message for a failure without a test.
  const unsigned needed = std::bit_floor(test.empty() ? matches & (kTextInOutput | kSimilarOutput) : matches);
  if (needed != 0 && (TextMatchesOf(run, Concat(test, ": ", OfTest(run, test, failed.assertions)), text) & needed) == 0)
    return false;
  if (!test.empty())
    return HasFailed(run, test) && (message.empty() || message == OfTest(run, test, failed.signatures));
  return Match(run) == FailureMatch::kSame && (run.at_end || !needs_final) && (!run.in_recovery || !needs_load);
}

bool FailureGate::IsAbsentFrom(const RunSummary& run) const {
  if (run.valid == Validity::kValid || (run.failure.anomaly == kNoSuccess && failure.anomaly != kNoSuccess))
    return true;
  return !test.empty() && !run.failed_tests.names.empty() && !HasFailed(run, test);
}

absl::Status CheckSearchable(const RunSummary* recorded, const RunSummary& now, const std::string& command) {
  const bool has_failed = recorded != nullptr && recorded->valid == Validity::kInvalid;
  if (now.valid != Validity::kInvalid && has_failed) {
    return absl::AbortedError(Concat("The run no longer fails: it was ", NameOf(recorded->failure), ", and is ",
                                     ToString(now.valid), " now."));
  }
  if (now.valid != Validity::kInvalid) {
    return absl::FailedPreconditionError(
        Concat("The run is ", ToString(now.valid), "; ", command, " needs an invalid run."));
  }
  if (!has_failed || MatchOf(recorded->failure, now) == FailureMatch::kSame) return absl::OkStatus();
  return absl::AbortedError(Concat("The run now fails differently: it was ", NameOf(recorded->failure), ", and is ",
                                   NameOf(now.failure), " now: ", now.text));
}

}  // namespace gyre
