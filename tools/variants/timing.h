// Moves the faults, operations and cues of a variant in time, and keeps their order. Pure functions.
#pragma once

#include <cstdint>

#include "tools/variants/variant.h"

namespace gyre {

enum class Timing : uint8_t {
  kSaved,
  kJittered,    // each gap is up to a third longer or shorter
  kRoomy,       // gaps are up to twice as long, and operations come a little later
  kLongFaults,  // each fault lasts seconds longer
  kOutages,     // each fault outlasts a retry loop, even a fault from a file
  kSettled,     // operations wait for seconds after each fault, for a program that is slow to serve again
};

// Whether a correct program keeps its data safe however long the faults last. A pause may break a lease, and a crash or
// a failed test may be a documented timeout.
bool AllowsAnyOutage(const RunConfig& config, const Failure& failure);

void Retime(Timing timing, Draw& draw, Variant* variant);

// Delays the script's operation with that index, and all later steps. A fault with the operation's time stays.
void InsertWait(size_t op, Duration wait, Variant* variant);
// The limit for a wait at that time, or 0. A run without the wait had the given `length`, as in VariantRun.
Duration LongestWaitAt(const RunConfig& config, Duration time, Duration length);

// Whether the run may wait for a cue at that time. Waiting would prolong a fault, which a user's test may not survive.
bool MayWaitAt(const RunConfig& config, Duration time);

}  // namespace gyre
