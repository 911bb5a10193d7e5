// Fits drawings, tables and proofs into a terminal. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace gyre {

inline constexpr size_t kTerminalColumns = 80;
// Results indent an anomaly's text by four columns.
inline constexpr size_t kResultColumns = kTerminalColumns - 4;

// Indents each line of a program's output, so that a result which quotes the output does not wrap its lines.
std::string QuotedLines(std::string_view output);

// Returns `prefix` and `text` as lines of at most `columns`, each ending in a newline. Later lines are indented by the
// width of `prefix`. Breaks only at a space or after a comma, so a line with neither may be longer.
std::string Folded(std::string_view prefix, std::string_view text, size_t columns);

}  // namespace gyre
