// Converts a Suspect, which points into a trace, to a self-contained Blame. Pure functions, any thread.
#pragma once

#include <vector>

#include "tools/search/cause/cause.h"
#include "tools/search/cause/contrast.h"

namespace gyre {

// `passing` is the trace of the run with the remedy. The caller fills in the control.
Blame BlameOf(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing, const Trace& passing);

// Up to `most` changes to deliveries that are near the remedy's but unrelated to the suspect. If these controls also
// make the run pass, the failure is fragile and the experiment shows nothing.
std::vector<Remedy> ControlsFor(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing,
                                const RunConfig& config, size_t most);

// How many of the controls may also pass before the experiment is inconclusive.
uint64_t ToleratedControls(const Suspect& suspect, uint64_t controls);

}  // namespace gyre
