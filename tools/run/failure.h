// Failure: the identity of a run's first problem. Sweeps, searches and replay all compare failures with Compare. Plain
// values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json.h"

namespace gyre {

// A kind of operation, or a test command, that had to work for the failure to show.
struct WitnessStep {
  std::string f;
  bool after_fault = false;

  bool operator==(const WitnessStep& other) const = default;
};

struct Failure {
  std::string anomaly = {};  // empty: the run has no problem
  std::string source = {};   // the failed command or client, or how a node ended: "exit 2"
  std::string test = {};
  std::string place = {};     // of a violated invariant, "seats.py:30"; or the function of a crash
  std::string message = {};   // secrets are masked first, and then values that vary between runs
  std::string checksum = {};  // replaces a message that may quote a private value
  // The witness. A changed program passes only if these run again.
  std::vector<WitnessStep> witness = {};
  std::string listed_test = {};  // as TestFailure::listed
  std::string subject = {};      // as in Anomaly; an empty one matches any
  // The faults that may have caused an outage without a known cause: "kill db". One common fault is a match.
  std::vector<std::string> faults = {};
  // Of a violation in check_events: the shapes of events that a changed program must still have (run_events.h).
  std::vector<std::string> events = {};
  std::vector<std::string> labels = {};  // of such a violation: the required labels that its run had
  std::string symptom = {};              // the anomaly that followed a node's problem
  // Only tools/store/migrate.cc sets these. Compare then looks at the anomaly and the test alone:
  bool is_approximate = false;    // always
  bool is_partly_masked = false;  // if the other message quotes a secret
};

enum class FailureMatch : uint8_t {
  kSame,
  kSameTest,  // the same test or script fails with another message
  kOther,
};
// With `is_edited`, the program has changed, so line numbers and constants may differ. One bug can break several
// operations of a model, so each operation of the saved witness counts as its subject.
FailureMatch Compare(const Failure& saved, const Failure& now, bool is_edited = false);

// "pytest: test_total: assert total == 4"; empty for most anomalies of checkers.
std::string SiteOf(const Failure& failure);
// "lost", "exit (exit 2: no quorum)", "unexpected-result in hold".
std::string NameOf(const Failure& failure);

// For runs of one scenario, in which another subject is no sign of another bug.
Failure WithoutSubject(Failure failure);
// The failure without text from the program's output. Compare still recognizes it.
Failure WithoutOutput(Failure failure);
// Enough to tell two texts apart, but too short to recover either.
std::string ShortChecksumOf(std::string_view text);

// Sets "anomaly", "site" and "identity".
void AddToJson(const Failure& failure, Json* object);
// Returns nullopt if one of those fields is invalid.
std::optional<Failure> FailureFromJson(const Json& object);

}  // namespace gyre
