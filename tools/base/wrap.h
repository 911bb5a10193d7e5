// Line wrapping for the terminal. Widths count characters, not bytes or color codes. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace gyre {

// The width of output that does not go to a terminal.
inline constexpr size_t kDefaultColumns = 80;

// `label` followed by `text`, broken between words. Further lines are indented to the end of `label`. A word that is
// longer than a line stays whole. A number stays with its unit.
std::string Hanging(std::string_view label, std::string_view text, size_t columns = kDefaultColumns);

// Wraps each line of prose, and keeps its indentation. These lines stay as they are, because a line break would change
// their meaning: JSON, Markdown headings and code blocks, a program's output (indented by six spaces or more), rows of
// a table (two spaces in a row), and commands to copy ("gyre replay ..." outside of backquotes). A terminal also gets
// headings, numbered lists and failing seeds wrapped.
std::string WrapProse(std::string_view text, size_t columns, bool is_terminal = false);

}  // namespace gyre
