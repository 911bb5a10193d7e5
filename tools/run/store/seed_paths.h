// The paths in a seed file, which must work in any checkout of the project. Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/run/store/run_record.h"

namespace gyre {

// Whether a file belongs to the system (/usr/bin/python3), and so has the same path on any machine. Files of a project
// in a directory such as /opt/app do not, if that is the current directory.
bool IsSystem(const std::string& path);

// Every path in a record, other than those of programs.
std::vector<std::string*> PathsOf(RunRecord* record);

// Makes the paths of the record relative to the seed file, and removes what belongs to the caller.
void MakePathsRelative(const std::string& seed_file, RunRecord* record);
// The inverse.
void MakePathsAbsolute(const std::string& seed_file, RunRecord* record);

}  // namespace gyre
