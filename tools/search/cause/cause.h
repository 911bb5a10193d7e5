// Cause: why a run failed, and the evidence for it. Facts without words, as cause.json keeps them (README.md). Plain
// values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/search/cause/trace.h"

namespace gyre {

// An event, as far as a sentence or a picture needs it.
struct Sighting {
  TraceEvent::Kind kind = TraceEvent::Kind::kSend;
  Instant time;
  std::string node;
  std::string text;  // the type of a message, a log line, the reason for a death
  Json details;      // the members of a message that are worth quoting, the facts of a finding, a fault
  // Set for messages, deliveries and drops only.
  std::string peer;
  uint64_t message = 0;
  Instant sent;
  bool is_packet = false;
  std::string dropped;  // the reason
  std::string client;   // whose request it followed from; may be empty
};

// So many runs of so many.
struct Share {
  uint64_t count = 0;
  uint64_t of = 0;
};

// The stretch of time in which chance decided: reruns with new random numbers from before it on mostly pass, and from
// after it on mostly fail.
struct TurningPoint {
  Instant from;
  Instant to;
  Share fail_before;
  Share fail_after;
};

// The values that one node gave to a number, each from its time on.
struct ValueLane {
  std::string node;
  std::vector<std::pair<Instant, int64_t>> values;
};

// A fact that the failure needs, and the experiment that shows it.
struct Blame {
  std::string pattern;
  Sighting event;
  std::optional<Sighting> earlier;
  std::optional<Sighting> third;
  std::optional<Sighting> trigger;  // the delivery that an output followed from
  std::optional<Sighting> restart;  // of the node, between `earlier` and `event`
  std::vector<std::string> nodes;
  int64_t amount = 0;

  Share passing;  // runs with the fact's trait
  Share failing;
  std::string remedy;
  Sighting changed;    // by the remedy
  std::string spared;  // the node, if the remedy spares one
  bool others_remain = false;  // the remedy takes this failure away, but not all of the run's
  Share control;       // runs that pass when another delivery is changed instead

  std::string number;  // that the lanes show; empty: there are none
  std::vector<ValueLane> lanes;
  std::vector<ValueLane> passing_lanes;
};

struct Cause {
  std::string anomaly;  // the failure that is explained: the kind and the subject of its story
  std::string subject;
  // The end of the main phase in the runs of the experiment, if the whole run has further failures.
  std::optional<Instant> cut_short;
  bool is_elsewhere = false;  // the failure or its cause is only to be seen in the run that is cut short
  std::optional<Blame> blame;
  std::optional<TurningPoint> turning_point;
  Share calm;               // runs that fail without faults, losses and reordering
  std::string passing_run;  // its directory; empty: it is not stored
  Json passing_picture;     // that run as the page draws it (tools/explain/story/story_json.h), or null

  bool needs_no_luck() const { return calm.of > 0 && calm.count == calm.of; }
};

// The file in a run's directory.
inline constexpr char kCauseFile[] = "cause.json";

Json ToJson(const Cause& cause);
// Errors name the member that is wrong.
absl::StatusOr<Cause> CauseFromJson(const Json& json);

}  // namespace gyre
