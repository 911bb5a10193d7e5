// `--nemesis standard`: the faults that any correct system survives without an operator.
#pragma once

#include <string>
#include <vector>

namespace gyre {

inline constexpr char kStandardFaults[] = "standard";

// Replaces that name by the faults that it stands for, and sorts the names, so that equal runs have equal records.
std::vector<std::string> WithStandardFaults(std::vector<std::string> faults);

}  // namespace gyre
