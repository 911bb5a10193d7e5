// A seed file lists only the project's own files, and the environment variables that its failure needs. Whoever replays
// it supplies the rest, and one hash shows whether that rest is the same. One thread.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tools/store/run_record.h"

namespace gyre {

// Sets `other_inputs`, and removes the files that it covers from the manifest.
void SummarizeOtherInputs(RunRecord* record);
// Interpreters look at each parent directory of a script, so the depth of a checkout can change a run.
int64_t ProjectDepthOf(const RunConfig& config);
// Too short to reveal the path.
std::string ProjectChecksumOf(const RunConfig& config);
// The hash of the environment of `run`, and of its files that the manifest of `saved` omits.
std::string HashOfOtherInputs(const RunRecord& run, const RunRecord& saved);

// The names of the environment variables that the run's commands have from this shell, and that another shell may lack.
std::vector<std::string> InheritedVariablesOf(const RunConfig& config);
RunConfig WithoutVariables(RunConfig config, const std::set<std::string>& names);
// Also removes the variables that every shell has, such as PATH and USER.
RunConfig WithoutShell(RunConfig config, std::set<std::string> names);
// The configuration that a sweep database stores. A sweep may resume in another shell, so it has no inherited variable.
RunConfig ClaimedConfigOf(RunConfig config);
// Gives the run's commands each variable of this shell that they lack.
void InheritVariables(RunConfig* config);

}  // namespace gyre
