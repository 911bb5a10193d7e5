// What runs a program that is a script. Nodes have neither the caller's PATH nor the caller's directory, so
// `#!/usr/bin/env python3` is looked up here, once for a run. A shim of pyenv, rbenv or asdf is looked through: it is a
// shell script that would search for the same interpreter at each start of each node. One thread.
#pragma once

#include <string>
#include <vector>

namespace gyre {

// The words that stand in front of the script at `bin` when it is run: the absolute path of its interpreter and the
// arguments that its first line has for it. Empty: the kernel runs `bin` as it is. Adds a sentence to `notes` where a
// shim was looked through.
std::vector<std::string> InterpreterOf(const std::string& bin, std::vector<std::string>* notes);

// The program that the shim at `path` would run here; `path` itself if it is no shim.
std::string BehindShim(const std::string& path, std::vector<std::string>* notes);

}  // namespace gyre
