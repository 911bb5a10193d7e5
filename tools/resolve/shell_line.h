// Decides whether the command of a server or of a client runs through a shell.
#pragma once

#include <string>
#include <string_view>

#include "sim/nodes/node_spec.h"
#include "tools/resolve/shell_syntax.h"

namespace gyre {

inline constexpr char kSystemShell[] = "/bin/sh";

struct ShellReading {
  std::string line;                 // without comments
  std::string shell = {};           // that runs the line; empty: gyre splits it into words
  ShellDifference difference = {};  // from the same line in a terminal
};

// `env` has the program's variables. With `prefers_shell`, any difference from a shell decides for the shell.
ShellReading ReadShellLine(std::string_view line, const Environment& env, bool prefers_shell = false);

// The sentence about a difference, for the command of that option.
std::string NoteOfDifference(std::string_view option, const ShellDifference& difference);

// The script that runs a server's line. SIGTERM does not end the shell before its server. A script is its own result.
std::string ServerScriptOf(std::string_view line);

}  // namespace gyre
