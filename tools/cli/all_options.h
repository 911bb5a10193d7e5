// The options of all commands together, for the documents that are made from them. Pure functions, any thread.
#pragma once

#include <string>
#include <vector>

namespace gyre {

// An option that several commands have with the same words is one row.
struct CommandOption {
  std::string name;  // without dashes
  char letter = 0;
  std::string takes;      // empty: a flag
  std::string otherwise;  // the default as it would be typed
  std::string meaning;
  std::vector<std::string> commands;
};

// By name.
std::vector<CommandOption> AllOptions();

inline constexpr char kExitStatuses[] =
    "0 valid, 1 invalid, 2 unknown, 3 a rerun behaved differently, 4 the verdict is not the expected one, 130 "
    "interrupted, 254 bad usage or environment, 255 a bug in gyre";

// gyre(1), in the format of man.
std::string ManPage();

// A script that completes commands, options and their words in bash.
std::string BashCompletion();

}  // namespace gyre
