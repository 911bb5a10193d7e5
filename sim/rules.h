// The number of the rules by which a seed becomes a run (docs/internals/simulation.md). Runs with the same number can
// be compared.
#pragma once

namespace gyre {

// Every commit that changes what a seed does raises it by one: digests, times, drawing, the models of network and disk.
inline constexpr int kRules = 89;

}  // namespace gyre
