// LineReport: the source lines that runs reached, and the programs whose lines gyre could not use. The caller of a run
// owns it. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace gyre {

struct LineReport {
  using Lines = std::map<int64_t, bool>;  // each line that has code, and whether a run reached it

  bool wants_coverage = false;  // otherwise `files` stays empty
  // By path. A run sets no breakpoint on a line that is already marked as reached.
  std::map<std::string, Lines> files = {};
  std::set<std::string> without_lines = {};  // the user's binaries that have no debug information
  std::set<std::string> given_up = {};       // binaries whose breakpoints had to be removed
  std::set<std::string> misplaced = {};      // binaries whose line table does not match their instructions
  bool has_breakpoints = false;              // not kept by NewLines
};

}  // namespace gyre
