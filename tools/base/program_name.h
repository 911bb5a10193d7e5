// The name of this program in the commands that it prints, so that they work when they are pasted. Set once, by main.
#pragma once

#include <string>

namespace gyre {

// `called`: the name by which the caller started this program.
void SetProgramName(const std::string& called);
// "gyre", if PATH has this program, or else the caller's name for it, as a word of a shell: "build/gyre". A path that
// goes up and down again is shortened.
const std::string& ProgramName();

// Printed commands name a pack, and not the directory into which its run was unpacked.
void SetNameOfRun(const std::string& directory, const std::string& name);
// The word of a shell by which a command names the run in `directory`.
std::string RunWord(const std::string& directory);

}  // namespace gyre
