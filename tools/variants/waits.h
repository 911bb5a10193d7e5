// Finds how long the clients of a scenario must wait for a program that an edit has made slower. One thread.
#pragma once

#include <optional>

#include "tools/variants/calibration.h"

namespace gyre {

// A missed operation gets the shortest wait with which it succeeds in variant 0. If no wait helps, the program rejects
// the operation, as a fix may. Returns nullopt if `trials` stopped first. `plain` is variant 0 without waits.
std::optional<Waits> FindWaits(const RunConfig& config, VariantRun plain, VariantMaker maker, Trials* trials);

}  // namespace gyre
