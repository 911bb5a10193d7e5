// Advice on fixing a mistake, in the programming language of the node. Safe on any thread.
#pragma once

#include <string_view>

#include "sim/nodes/node_spec.h"

namespace gyre {

// Language-specific fragments for templates such as "Flush stdout after each line: {flush}."
struct Advice {
  std::string_view language;  // as named in workloads/sdk; empty if unknown
  std::string_view encode;    // how to encode an object as JSON
  std::string_view flush;     // how to flush stdout
  std::string_view log;       // how to write to stderr
  std::string_view newline;   // the function that appends a newline
  std::string_view one_line;  // how to encode a message without indentation
  std::string_view run;       // the library call that starts the read loop
};

// Returns generic advice for an unknown language.
const Advice& AdviceFor(std::string_view language);

// Guesses the language from the program's name, its interpreter or compiler markers. Returns "" if unknown.
std::string_view LanguageOf(const Program& program);

}  // namespace gyre
