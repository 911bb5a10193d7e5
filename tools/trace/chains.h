// Messages that followed from one another. Pure functions of an trace, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/ids.h"
#include "tools/trace/trace.h"

namespace gyre {

// The request of a client that `message` followed from, or kNoMessageNumber.
uint32_t RootOf(const Trace& trace, uint32_t message);

// The messages that `client` sent in [from, to), and what followed from them until `until`, in the order of sending. Of
// packets those that a message led to, and those that an answer had to wait for, which may have been sent before.
std::vector<uint32_t> ChainOf(const Trace& trace, uint32_t client, int64_t from, int64_t to, int64_t until);

// What led to what `node` did at `time`: the message that it had taken just before, what that followed from, and so on,
// at most `most`; the earliest first. None if it was of its own accord.
std::vector<uint32_t> CausesOf(const Trace& trace, uint32_t node, int64_t time, size_t most);

}  // namespace gyre
