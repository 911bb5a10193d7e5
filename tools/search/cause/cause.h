// Cause: why a run failed, and the evidence for it. Facts without words, as cause.json keeps them
// (docs/reference/file-formats.md). Plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/faults/nemesis.h"
#include "sim/host/tracee/machine_properties.h"
#include "sim/host/tracee/thread_event.h"
#include "sim/loop/disturbance.h"
#include "sim/net/decisions.h"
#include "tools/trace/trace.h"

namespace gyre {

// The parts of an event that a sentence or a picture needs.
struct EventSummary {
  TraceEvent::Kind kind = TraceEvent::Kind::kSend;
  Instant time;
  std::string node;
  std::string text;  // the type of a message, a log line, the reason for a death
  Json details;      // a message's relevant fields, a finding's facts, or a fault
  // Set for messages, deliveries and drops only.
  std::string peer;
  uint64_t message = 0;
  Instant sent;
  bool is_packet = false;
  std::string dropped;  // the reason
  std::string client;   // the client whose request led to it; may be empty
};

// The kinds of decision that the shrinker removes one by one. It also removes operations, faults and pauses.
inline constexpr std::string_view kItemKinds[] = {"delay", "loss", "duplicate", "service", "thread", "disk", "hang-up"};

// A number of runs out of a total.
struct Share {
  uint64_t count = 0;
  uint64_t of = 0;
};

// The time window in which the failure was decided. Reruns that diverge before it mostly pass, and reruns that diverge
// after it mostly fail.
struct TurningPoint {
  Instant from;
  Instant to;
  Share fail_before;
  Share fail_after;
};

// One node's values for a numeric field, each with the time at which it was set.
struct ValueLane {
  std::string node;
  std::vector<std::pair<Instant, int64_t>> values;
};

// A fact that the failure needs, and the experiment that shows it.
struct Blame {
  std::string pattern;
  EventSummary event;
  std::optional<EventSummary> earlier;
  std::optional<EventSummary> third;
  std::optional<EventSummary> trigger;  // the delivery that an output followed from
  std::optional<EventSummary> restart;  // of the node, between `earlier` and `event`
  std::vector<std::string> nodes;
  int64_t amount = 0;

  Share passing;  // runs with the fact's trait
  Share failing;
  std::string remedy;
  EventSummary changed;        // by the remedy
  std::string spared;          // the node that the remedy excludes from a fault, if any
  bool others_remain = false;  // the remedy removes this failure, but the run has others
  Share control;               // runs that pass when another delivery is changed instead

  std::string number;  // the field that the lanes show; empty if there are no lanes
  std::vector<ValueLane> lanes;
  std::vector<ValueLane> passing_lanes;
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

// A reason that the messages of a run show without any experiment.
struct DeliveryGap {
  enum class Kind : uint8_t {
    kLost,         // a message with the element was lost and not sent again
    kNeverSent,    // no message between nodes had the element
    kNoGossip,     // there were no messages between nodes
    kNoResponses,  // the nodes sent nothing after the setup
    kStaleRead,    // one of gyre's services returned an old value
    kSameError,    // a node got one error again and again
  };
  Kind kind = Kind::kLost;
  // The lost message, the stale response, or the last error.
  std::string from = {};
  std::string to = {};
  Instant time = {};
  std::string reason = {};   // for the loss; the old value; the error
  std::string request = {};  // that it answers
  std::string latest = {};   // the value that a stale read missed
  uint64_t count = 0;        // of errors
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

// The result of all root-cause searches for a failure. Each search sets the parts that it found.
struct Cause {
  std::string anomaly;  // the failure that is explained: the kind and the subject of its story
  std::string subject;
  // The end of the main phase in the runs of the experiment, if the whole run has further failures.
  std::optional<Instant> cut_short;
  bool is_elsewhere = false;      // the failure or its cause appears only in the shortened run
  std::vector<FaultNeed> faults;  // that began before the failure, in order
  std::optional<Blame> blame;
  std::optional<TurningPoint> turning_point;
  // These are not in cause.json. A run keeps `pauses` in pauses.json, and `gap` as a sentence in its results.
  std::optional<PauseCause> pauses;
  std::optional<DeliveryGap> gap;
  Share calm;               // runs that fail without faults, losses and reordering
  std::string passing_run;  // its directory; empty: it is not stored
  Json passing_picture;     // that run as the page draws it (tools/explain/story/story_json.h), or null

  bool needs_a_fault() const {
    return std::any_of(faults.begin(), faults.end(), [](const auto& one) { return one.without == FaultNeed::kPasses; });
  }
  bool needs_no_luck() const { return calm.of > 0 && calm.count == calm.of; }
};

// The file in a run's directory.
inline constexpr char kCauseFile[] = "cause.json";

Json ToJson(const Cause& cause);
// Errors name the invalid field.
absl::StatusOr<Cause> CauseFromJson(const Json& json);
// Reads pauses.json. `known` has the fields that the file lacks. An error is a clause.
absl::StatusOr<Cause> PausesFromJson(const Json& json, PauseCause known);

}  // namespace gyre
