// Finds the separate debug file of a binary, in the places where gdb looks. Nothing is downloaded. Any thread.
#pragma once

#include <gelf.h>

#include <string>

#include "sim/base/scoped_fd.h"

namespace gyre {

struct DebugFile {
  ScopedFd fd;       // not valid if there is no such file
  std::string path;  // below the root
};

// `elf` is the binary at `root` + `path`. The debug file must have the same build ID.
DebugFile OpenDebugFile(Elf* elf, const std::string& root, const std::string& path);

}  // namespace gyre
