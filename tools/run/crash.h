// Finds the crash that ended a node, and the function that names it. Pure functions, any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/run/run_result.h"

namespace gyre {

// The crash that made `node` exit at `end`, or nullptr.
const CodeEvent* CrashBefore(const std::vector<CodeEvent>& events, const std::string& node, Instant end);
// The same for the first finding that makes the run invalid.
const CodeEvent* FatalCrashOf(const RunResult& result);

// If a crashed node has logged the place of a failed assertion, removes the frames that were called from there.
void StartStacksAtAssertions(RunResult* result);

// The user's innermost frame, or else that of a library. Functions that only report an error are skipped. Returns
// nullptr if no frame has a name.
const CodeFrame* FrameOfCrash(const CodeEvent& crash);

}  // namespace gyre
