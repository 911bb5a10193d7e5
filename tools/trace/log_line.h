// Log lines of nodes as people read them. Pure functions, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace gyre {

// The line as a sentence: of a structured one ({"level": ..., "msg": ...}) its message and then its other members.
std::string LogLineInWords(std::string_view line);

// The meaning of a line of a well-known server, to follow the node's name: "becomes leader of term 3". Empty for all
// other lines. `words` is a result of LogLineInWords.
std::string MeaningOfLogLine(std::string_view words);

// The role that a server takes on by such a line.
enum class LoggedRole : uint8_t { kNone, kLeader, kFollower };
LoggedRole RoleInLogLine(std::string_view words);

}  // namespace gyre
