// Formats the events of a report as the lines of a Markdown code block. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/explain/story/report_event.h"

namespace gyre {

// All events, with exact times.
std::string TimelineRows(const std::vector<ReportEvent>& events);

// Cuts the request and the response of each call to three lines. A text keeps the first occurrence of `value`.
void ShortenCalls(std::string_view value, std::vector<ReportEvent>* events);

// The most relevant events that fit into `max_lines`, with rounded times. `missing` are events of a passing run.
std::string ShortTimelineRows(const std::vector<ReportEvent>& events, const std::vector<ReportEvent>& missing,
                              std::string_view value, size_t max_lines);

// One event in one line, without its time.
std::string InOneLine(const ReportEvent& event);

}  // namespace gyre
