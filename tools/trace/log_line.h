// Formats and interprets the log lines of nodes. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace gyre {

// For a structured line ({"level": ..., "msg": ...}), returns its message and then its other fields.
std::string LogLineInWords(std::string_view line);

// The meaning of a line of a well-known server, to follow the node's name: "becomes leader of term 3". Empty for all
// other lines. `words` is a result of LogLineInWords.
std::string MeaningOfLogLine(std::string_view words);

// Whether the line is in the Common Log Format of web servers: ... "GET / HTTP/1.1" 200 ...
bool IsAccessLogLine(std::string_view line);

}  // namespace gyre
