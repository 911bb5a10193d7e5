// Finds where a shell would read a command differently from ParseNodeCommand, which only splits it into words.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// The line with a "%" for each escaped character, and for each character within one of the `quotes`. A line
// continuation becomes two spaces.
std::string MaskQuoted(std::string_view line, std::string_view quotes);

// Removes each comment that fills a line, or that begins with "# " and is not followed by an option.
std::string WithoutComments(std::string_view line);

struct ShellDifference {
  enum class Kind : uint8_t { kLiteral, kOtherShell, kOtherHome, kEmptyVariable };

  std::string word = {};      // the first one that bash would read differently, as it was typed; empty: there is none
  std::string variable = {};  // the variable that bash would expand there, if any
  bool is_in_program = false;
  Kind kind = Kind::kLiteral;
};
// Any character counts unless it is known to be plain. A pattern counts only if it matches a file.
ShellDifference FindShellDifference(std::string_view line);
// The first word of a script that dash may read differently from bash, without an error.
std::string FindBashWord(std::string_view script);
// The names of the variables that the script reads, and does not mention otherwise, as an assignment would.
std::vector<std::string> InheritedVariables(std::string_view script);

// Replaces "~" at the beginning of a word or of a variable's value.
std::string WithHomeDirectory(std::string_view line, const std::string& home);

}  // namespace gyre
