// Cause: why a run failed, and the evidence for it. Facts without words, as cause.json keeps them
// (docs/reference/file-formats.md). Plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/json.h"
#include "sim/faults/nemesis.h"
#include "sim/host/tracee/machine_properties.h"
#include "sim/host/tracee/thread_event.h"
#include "sim/loop/disturbance.h"
#include "sim/net/decisions.h"

namespace gyre {

// The kinds of decision that the shrinker removes one by one. It also removes operations, faults and pauses.
inline constexpr std::string_view kItemKinds[] = {"delay", "loss", "duplicate", "service", "thread", "disk", "hang-up"};

// A number of runs out of a total.
struct Share {
  uint64_t count = 0;
  uint64_t of = 0;
};

// The result of a run that lacks one fault.
struct FaultNeed {
  static constexpr char kPasses[] = "passes";
  static constexpr char kFails[] = "fails";      // in the same way
  static constexpr char kDiffers[] = "differs";  // it fails in another way, or its verdict is unknown
  static constexpr char kUntested[] = "untested";

  Instant at;
  std::string fault;  // "kill: db"
  std::string without = kUntested;
};

inline constexpr char kPausesFile[] = "pauses.json";

// The failures of runs with other random numbers, with and without the pauses and the machine of a failing run.
struct FailureRates {
  Share with;
  Share without;
  bool is_raised = false;  // by more than coincidence explains

  // A failure that one seed in 20 has at random shows in 95% of such experiments.
  bool RulesOutRandomness() const { return is_raised || (without.count == 0 && without.of >= 60); }
};

struct PauseCause {
  enum class Kind : uint8_t {
    kPauses,         // the run passes without them, on the plain machine
    kRandomNumbers,  // it fails without any pause, and other seeds pass without any
    kPlainOrder,     // seeds pass only with pauses, or on another machine
    kAlways,         // no seed passed
    kVirtualTime,    // no seed passed, but the run passes if its computations take their real time
    kUnfinished,     // it fails without any pause, and time ran out before the cause was found
  };
  Kind kind = Kind::kPauses;
  uint64_t seeds = 0;                     // that were tried, for kAlways
  bool is_smallest = false;               // no pause can be removed or shortened
  std::optional<FailureRates> reruns;     // nullopt: not measured
  std::vector<ThreadEvent> events;        // the pauses, and what threads did around them
  std::vector<MachineEvent> machine;      // that the failure needs; for kPlainOrder, with which the run passes
  std::vector<Disturbance> disturbances;  // that the failure needs, in a run with containers
  std::string directory;                  // of the test; reports name files from there. Not in pauses.json
  bool is_of_cluster = false;             // the run has operations and faults too. Not in pauses.json
  // These two are set for kAlways.
  std::string native_command;            // runs the test without gyre. Not in pauses.json
  std::vector<std::string> unsupported;  // system calls that gyre rejected
};

Json ToJson(const PauseCause& cause);

// Cause holds the results of the experiments on one failure. Each search sets the parts that it found.
struct Cause {
  std::string anomaly;            // the kind of the failure
  std::vector<FaultNeed> faults;  // that began before the failure, in order
  // The answer of the pattern search that releases up to 5d172601 stored, a fact per line. It is never written.
  std::vector<std::string> stored_answer;
  std::optional<PauseCause> pauses;  // in pauses.json

  bool needs_a_fault() const {
    return std::any_of(faults.begin(), faults.end(), [](const auto& one) { return one.without == FaultNeed::kPasses; });
  }
};

// The file in a run's directory.
inline constexpr char kCauseFile[] = "cause.json";

Json ToJson(const Cause& cause);
// Errors name the invalid field.
absl::StatusOr<Cause> CauseFromJson(const Json& json);
// Reads pauses.json. `known` has the fields that the file lacks. An error is a clause.
absl::StatusOr<Cause> PausesFromJson(const Json& json, PauseCause known);

}  // namespace gyre
