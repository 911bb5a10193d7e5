// The words of a command line that may name programs and files. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// Splits at blanks, quotes and operators, without reading the script as a shell would.
inline std::vector<std::string> WordsOfScript(std::string_view script) {
  return absl::StrSplit(ToAbsl(script), absl::ByAnyChar(" \t\n;&|()'\""), absl::SkipEmpty());
}

// The program, and then its arguments or the words of a shell's script.
inline std::vector<std::string> WordsOfProgram(const Program& program) {
  const bool is_shell = program.bin.ends_with("sh") && program.args.size() == 2 && program.args[0] == "-c";
  std::vector<std::string> words = is_shell ? WordsOfScript(program.args[1]) : program.args;
  words.insert(words.begin(), program.bin);
  return words;
}

}  // namespace gyre
