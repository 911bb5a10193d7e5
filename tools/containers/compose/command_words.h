// Splits a command string as Docker does: with a shell's quoting rules, but without operators or expansion. Pure
// functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre::compose {

struct CommandWords {
  std::vector<std::string> words = {};
  std::string rest = {};  // the text from the first &&, | or > on, which is not part of the command
  bool is_closed = true;  // false: a quote is not closed
};

CommandWords SplitCommand(std::string_view text);

}  // namespace gyre::compose
