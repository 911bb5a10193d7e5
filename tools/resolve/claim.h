// The claim of a sweep's results file: a JSON object that says what is swept, written by the first sweep that used the
// file. Pure functions.
//
//   {"format", "config": of the runs, without their seeds, "vary", "swarm", "fixed", "program": a digest of its files,
//    "defaults": optional; the defaults that options had for that sweep, instead of today's}
#pragma once

#include <string>
#include <vector>

#include "sim/base/json.h"

namespace gyre {

// In what the sweep `here` differs from the one `there`, but for the program: "rate is 20 there and 21 here". A
// missing option has its default.
std::vector<std::string> DifferencesOf(const Json& there, const Json& here);
// Whether both are of the same program, as far as they say.
bool AreOfOneProgram(const Json& there, const Json& here);

}  // namespace gyre
