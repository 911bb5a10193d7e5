// How Docker splits a command that is one text: as a shell does, but for what only a shell could do. Pure functions,
// any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre::compose {

struct CommandWords {
  std::vector<std::string> words = {};
  std::string rest = {};  // from the first && or | or > on: no part of the command
  bool is_closed = true;  // false: a quote does not close
};

CommandWords SplitCommand(std::string_view text);

}  // namespace gyre::compose
