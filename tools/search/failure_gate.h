// FailureGate: the one gate of all searches. It decides whether a changed run has the same failure, or passes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "tools/run/summary.h"

namespace gyre {

// The ways in which a failure can have the text of --match, as bits. A higher bit is a closer match.
enum TextMatch : uint8_t { kSimilarOutput = 1, kSimilarMessage = 2, kTextInOutput = 4, kTextInMessage = 8 };
// `message` begins with the test's name. REQUIRES: MarkWantedText has seen the run and `text`.
unsigned TextMatchesOf(const RunSummary& run, std::string_view message, std::string_view text);

struct FailureGate {
  // If `failed_test` is one of the run's failed tests, only that test and its message count.
  static FailureGate Of(const RunSummary& run, const std::string& failed_test = "");

  FailureMatch Match(const RunSummary& run) const;
  bool IsIn(const RunSummary& run) const;
  // The run is valid, or its only new problem is that some kind of operation never succeeded.
  bool IsAbsentFrom(const RunSummary& run) const;
  // The same failure, which any operation may show.
  FailureGate AtAnyTime() const { return {failure, test, false, is_edited, message}; }

  Failure failure = {};
  std::string test = {};
  bool needs_final = false;  // a final operation must show it, since a correct system may lag behind before that
  bool is_edited = false;    // as for Compare; the runs have the saved operations
  std::string message = {};  // of `test`, as TestFailure::signature; an empty one matches any
  bool needs_load = false;   // it must show before the recovery check
  std::string text = {};     // of --match
  unsigned matches = 0;      // of `text`; a run must have the closest of them
};

// Checks the first run of a search. The error is "aborted" if a run that was `recorded` as a failure no longer fails
// that way. `recorded` may be nullptr. `command` names the search.
absl::Status CheckSearchable(const RunSummary* recorded, const RunSummary& now, const std::string& command);

}  // namespace gyre
