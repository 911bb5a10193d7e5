// Finds the messages that the network reordered or duplicated. Pure functions of a trace, any thread.
#pragma once

#include <cstdint>
#include <map>

#include "tools/trace/trace.h"

namespace gyre {

// Both consider only messages with the same sender and receiver, and return kNoMessageNumber if there is none.
// The latest message that was sent before this one and arrived after it.
uint32_t MessageOvertakenBy(const Trace& trace, uint32_t number);
// The first message that was sent after this one and arrived before it.
uint32_t MessageThatOvertook(const Trace& trace, uint32_t number);

// The time in ns of each second delivery, by message number. Reads the journal again.
std::map<uint32_t, int64_t> SecondDeliveries(const Trace& trace);

}  // namespace gyre
