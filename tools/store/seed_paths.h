// The paths in a seed file, which must work in any checkout of the project. Any thread.
#pragma once

#include <string>
#include <vector>

#include "tools/store/run_record.h"

namespace gyre {

// Every path in a record, other than those of programs.
std::vector<std::string*> PathsOf(RunRecord* record);

// Makes the paths of the record relative to the seed file, and removes what belongs to the caller.
void MakePathsRelative(const std::string& seed_file, RunRecord* record);
// The inverse.
void MakePathsAbsolute(const std::string& seed_file, RunRecord* record);

}  // namespace gyre
