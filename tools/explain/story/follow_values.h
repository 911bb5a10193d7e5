// Follows the values that a failure names: to the operations that wrote them, and through the messages and log lines
// that carry them. Pure, any thread.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "tools/explain/story/story.h"

namespace gyre {

// The events of a report: the story's own, and those on the trail of its values. Each list is sorted.
struct ValueTrail {
  std::vector<uint32_t> operations;               // positions of their invocations
  std::vector<uint32_t> messages;                 // of the trace, except packets of the story's requests
  std::vector<uint32_t> lines;                    // of the evidence's log
  std::map<uint32_t, int64_t> second_deliveries;  // the time in ns, for each duplicated message of the run
};

ValueTrail FollowValues(const Story& story, const Evidence& evidence);

}  // namespace gyre
