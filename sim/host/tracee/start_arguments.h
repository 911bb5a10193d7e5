// Reads and edits the arguments of a program that has just been executed. /proc/PID/cmdline keeps the original ones.
// One thread: the tracer.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// REQUIRES of all: the thread has not run since its exec.
std::vector<std::string> ReadStartArguments(const Thread& thread);
// The new argument gets the index `position`, from 1.
bool InsertStartArgument(Thread& thread, size_t position, const std::string& argument);
// Removes `prefix` from each argument that begins with it.
void StripStartArguments(const Thread& thread, const std::string& prefix);
// Adds a first entry to an environment variable that is a list.
bool PrependToStartVariable(Thread& thread, const std::string& name, const std::string& entry, char separator);

}  // namespace gyre
