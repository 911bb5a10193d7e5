// The timeline of a report, which the Markdown and the JSON of `gyre explain` both show. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "tools/explain/story/follow_values.h"

namespace gyre {

// The numbers are indexes into the evidence's log, calls and messages.
ReportEvent LogEvent(uint32_t line, const Evidence& evidence);
ReportEvent CallEvent(uint32_t number, const Evidence& evidence);
ReportEvent MessageEvent(uint32_t number, const Story& story, const Evidence& evidence);

// In the order of time.
std::vector<ReportEvent> ReportEventsOf(const Story& story, const Evidence& evidence);
Json ToJson(const ReportEvent& event);

// Says if the message was reordered or duplicated. Otherwise returns "".
std::string DeliveryNote(const Trace& trace, uint32_t number, const ValueTrail& trail);

}  // namespace gyre
