// The number of the rules by which a seed becomes a run (docs/internals/simulation.md). Runs with the same number can
// be compared.
#pragma once

namespace gyre {

// Defined in rules.cc, so that raising it recompiles one unit.
extern const int kRules;

}  // namespace gyre
