// The first program of a node, as `gyre new` writes it: it answers every request of a workload from its own memory.
//
// It is made of three things: the workload's protocol, which has the requests and replies; answers.txt, which says
// what each request does; and the language's program.txt, which says how that is written there. Pure functions, any
// thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "workloads/rpc.h"

namespace gyre {

struct NewFile {
  std::string name;
  std::string text;
};

struct FirstProgram {
  std::vector<NewFile> files;  // the program, and its library
  std::string commands;        // lines that build and run it
  std::string prepare = {};    // the command that builds it in its own directory; may be empty
  std::string keys = {};       // lines of gyre.toml that name it
};

std::vector<std::string> ProgramLanguages();
// Workloads whose requests a program answers. gyre itself answers for containers.
std::vector<std::string> ProgramWorkloads();

// REQUIRES one of ProgramLanguages(), and a protocol of one of ProgramWorkloads(). `directory`: where the files will
// be, as a word of the shell.
FirstProgram MakeFirstProgram(std::string_view language, const Protocol& protocol, const std::string& directory);

// The same for a server with a protocol of its own, in Python: an adapter, its library, and an HTTP server to try it
// on.
FirstProgram MakeFirstAdapter(const Protocol& protocol, const std::string& directory);

}  // namespace gyre
