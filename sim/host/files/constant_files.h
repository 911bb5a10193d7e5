// Files of /proc and /sys that tell of the machine's state: where nothing that a node does changes them, each has the
// same content in every run. Functions of values; any thread.
#pragma once

#include <string>

// The kernel that every node sees. It is old, so that programs do not rely on features that the real kernel may lack.
#define GYRE_KERNEL_RELEASE "5.15.0-gyre"
#define GYRE_KERNEL_VERSION "#1 SMP"

namespace gyre {

// The content of a file, by its name as the tables of sealed_files.cc have it; nullptr: it is no constant.
const char* ConstantFile(const std::string& name);

// Whether a node finds no such file, as on a machine without that: limits of control groups, the processors'
// frequencies and temperatures. `path` is absolute.
bool IsAbsent(const std::string& path);

}  // namespace gyre
