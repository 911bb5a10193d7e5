// The name of this program in the commands that it prints, so that they work when they are pasted. Set once, by main.
#pragma once

#include <string>

namespace gyre {

// `called`: the name by which the caller started this program.
void SetProgramName(const std::string& called);
// "gyre", if PATH has this program, or else the caller's name for it, as a word of a shell: "build/gyre". A path that
// goes up and down again is shortened.
const std::string& ProgramName();

}  // namespace gyre
