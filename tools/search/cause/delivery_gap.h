// Causes that no checker can know, as they are in the messages of a run: an element was lost with a message that nobody
// sent again, the nodes never answered, a service returned a stale value, or one error repeats.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checkers/verdict.h"
#include "sim/history/op.h"
#include "tools/run/config.h"
#include "tools/trace/trace.h"

namespace gyre {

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

// False if reading the trace would be in vain.
bool MayHaveDeliveryGap(const Anomaly& anomaly);

// FindDeliveryGap prefers a lost message to the node that missed the element. Returns nullopt if it finds no gap.
std::optional<DeliveryGap> FindDeliveryGap(const Anomaly& anomaly, const RunConfig& config, const History& history,
                                           const Trace& trace);

}  // namespace gyre
