// From a suspect, which points into a trace, to a blame, which stands by itself. Pure functions, any thread.
#pragma once

#include <vector>

#include "tools/search/cause/cause.h"
#include "tools/search/cause/contrast.h"

namespace gyre {

// `passing`: the trace of the run with the remedy. The control is left to the caller.
Blame BlameOf(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing, const Trace& passing);

// Up to `most` changes of deliveries around the remedy's that have nothing to do with the suspect. If they mend the run
// too, it is fragile, and the experiment shows nothing.
std::vector<Remedy> ControlsFor(const Suspect& suspect, const Remedy& remedy, const RunFacts& failing,
                                const RunConfig& config, size_t most);

// How many of so many controls may mend the run, too, before the experiment proves nothing.
uint64_t ToleratedControls(const Suspect& suspect, uint64_t controls);

}  // namespace gyre
