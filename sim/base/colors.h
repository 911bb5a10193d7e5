// Removes a terminal's color codes from a program's output. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// Removes each sequence of ESC, '[', numbers and one of `commands`. Colors use 'm', and 'K' to erase the line.
std::string WithoutColors(std::string_view text, std::string_view commands = "mK");

}  // namespace gyre
