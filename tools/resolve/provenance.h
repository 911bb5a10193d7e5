// Functions that read or update RunConfig::provenance for other directories. No result reveals the kind of run.
#pragma once

#include <string>
#include <vector>

#include "sim/base/project.h"
#include "sim/loop/simulation.h"
#include "tools/run/config.h"

namespace gyre {

// The checkout that has the programs or the compose file of the run.
Project ProjectOfRun(const RunConfig& config);
// Stores it in the run, so that no later command guesses again. REQUIRES: the programs have absolute paths.
void FindProject(RunConfig* config);
// The user's directory that a node of the run starts in. Empty if each starts in its own.
std::string WorkingDirectoryOf(const RunConfig& config);

// The files of this machine that make up the system under test.
struct TestedFiles {
  std::string main;  // the file that reports name the system after
  std::vector<std::string> paths;
};
TestedFiles TestedFilesOf(const RunConfig& config);

// Each text that the user has typed. Any of them may contain paths.
std::vector<std::string*> TypedTextsOf(RunConfig* config);

std::string PropertiesArgumentOf(const RunConfig& config);
// Copies the texts after -w and --client. If `to` has properties, it gets those of `from`.
void CopyTypedCommands(const RunConfig& from, RunConfig* to);
// The argument of -w.
std::string WorkloadArgumentOf(const RunConfig& config);

// The run without that node. Faults that affected only that node are dropped.
RunConfig WithoutNode(RunConfig config, const std::string& node);

// The configuration that repeats a finished run: the faults of its episodes become a plain list.
RunConfig WithInjectedFaults(RunConfig config, const SimulationResult& simulation);
// Whether the seed and the options alone give these faults. That is no longer true after shrinking.
bool HasScheduledFaults(const RunConfig& config);

}  // namespace gyre
