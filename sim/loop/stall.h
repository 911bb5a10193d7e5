// Stall: the cause for which a node has stopped answering, from its threads, its input and its log. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/loop/error_log.h"
#include "sim/nodes/inspection.h"
#include "sim/nodes/node_clock.h"

namespace gyre {

struct NodeExamination {
  std::string node;
  Instant time;
  NodeClock clock;
  Inspection inspection;
  std::vector<RepeatedError> errors;
  uint64_t unread_lines = 0;  // of stdin
  Instant last_read;
  uint64_t abandoned = 0;      // requests that clients have given up since its last response
  uint64_t cut_off = 0;        // more of those, to which it may have responded after a reset
  Duration longest_wait = {};  // of a client, before it gave up
};

struct Stall {
  // How strong the evidence is, from the strongest to the weakest.
  enum class Weight : uint8_t {
    kDefect,   // a dead thread, a lock that is not released, or an endless loop
    kBlocked,  // the node does not get to its requests, perhaps because it waits for another node
    kHint,     // a node that works may show the same: it has logged an error, or it is slow to respond
  };

  Json facts;
  Weight weight = Weight::kDefect;
  Instant since;
  bool is_permanent = false;  // nothing that the node may still be waiting for can end it
  Json second = {};           // the facts of another defect of the node, or of an error that it has logged
};

// The earliest of the weightiest causes. `served` is the time at which the last successful operation began. `earlier`
// is the first examination of the node, and may be the same. With `blames_errors`, an error that was first logged after
// `served` is a hint.
std::optional<Stall> FindStall(const NodeExamination& examined, const NodeExamination& earlier, Instant served,
                               bool blames_errors);
bool ComesBefore(const Stall& a, const Stall& b);
// Whether a thread is in a long wait with a timeout, after which the node may go on.
bool HasLongTimer(const NodeExamination& examined);
// Whether connections wait to be accepted, or several requests in a row got no response.
bool IgnoresConnections(const NodeExamination& examined);

// The facts of a thread's death.
Json DeathFacts(const std::string& node, const LoggedError& error, Instant time);

}  // namespace gyre
