// Text for the sizes and bounds that searches return. One thread.
#pragma once

#include <string>

#include "tools/search/item_bounds.h"
#include "tools/search/shrinker.h"

namespace gyre {

// "3 operations, 1 fault, 2 nodes, 0.9 s"
std::string ToString(const RunSize& size);

// "the kill at 3.100 s comes at most 150 ms after the hold"
std::string ToString(const ItemBounds& item);

// For a result of FindCertainMoment.
std::string CertaintySentence(const TurningPoint& turn);

// A line for a search that time has cut short, if other work took much of the CPU from this command. Otherwise empty.
std::string BusyMachineNote();

// The lines with that note, and with the command that continues a search from its best run.
std::string AdviceToContinue(const std::string& run, const std::string& store, const SearchOptions& options);

}  // namespace gyre
