// Advice: how a mistake is mended in the language that a node is written in. Any thread.
#pragma once

#include <string_view>

#include "sim/node_spec.h"

namespace gyre {

// What sentences insert where advice depends on the language: "Flush stdout after each line: $flush."
struct Advice {
  std::string_view language;  // as workloads/sdk names it; empty: any
  std::string_view encode;    // how an object becomes JSON
  std::string_view flush;     // of stdout, after a line
  std::string_view log;       // how to write to stderr
  std::string_view newline;   // what adds it to a line
  std::string_view one_line;  // how a message is encoded without indentation
  std::string_view run;       // the call of a library that begins to read
};

// For the language of that name, or for any where there is no advice of its own.
const Advice& AdviceFor(std::string_view language);

// The language of a program, as far as its name, that of its interpreter, or what its compiler left in it tells; else
// empty.
std::string_view LanguageOf(const Program& program);

}  // namespace gyre
