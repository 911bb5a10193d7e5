// Describes what a failure needs, and the reasons that its messages show. Pure functions, any thread. All texts are
// safe for a terminal.
#pragma once

#include <string>

#include "tools/search/cause/cause.h"
#include "tools/search/cause/delivery_gap.h"

namespace gyre {

std::string InWords(const DeliveryGap& gap);

// Says which faults the failure needs, and ends with an empty line. Empty if no fault was tested.
std::string NeededFaultsInWords(const Cause& cause);

}  // namespace gyre
