// Converts the options and arguments of `gyre run` to a RunConfig, and back. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/command_line.h"
#include "tools/run/config.h"

namespace gyre {

// The options that determine such a run, together with its seed.
struct UserCommandOptions {
  bool allow_network =
      Option(&allow_network, false, {.name = "allow-network", .help = "Allow real network access (nondeterministic)"});
  std::string cpu =
      Option(&cpu, kVirtualCpu, {.name = "cpu", .takes = "NAME", .help = kCpuHelp, .choices = "native virtual"});
  std::optional<uint32_t> cpus = Option(&cpus, {},
                                        {.name = "cpus",
                                         .takes = "N",
                                         .help = "CPUs that the command sees (default: mostly 2)",
                                         .min = 1,
                                         .max = kMostCpus});
  std::optional<CommandDate> date = Option(
      &date, {}, {.name = "date", .takes = "DATE", .help = "UTC start; DATE+ is within a day after (default: now+)"});
  bool docker = Option(&docker, false, {.name = "docker", .help = "Simulate Docker, for Testcontainers"});
  std::vector<std::string> env = Option(&env, {},
                                        {.name = "env",
                                         .takes = "K[=V]",
                                         .help = "Set or pass an environment variable (repeatable)",
                                         .form = ListForm::kRepeated});
  Duration late =
      Option(&late, kUsualLate, {.name = "late", .takes = "MS", .help = "Total delay that pauses can add to one wait"});
  uint64_t max_files = Option(&max_files, kLargeFileBytes,
                              {.name = "max-files",
                               .takes = "MIB",
                               .help = "Memory for files that the command writes",
                               .min = 1,
                               .max = 1U << 20});
  std::vector<std::string> nemesis = Option(&nemesis, {},
                                            {.name = "nemesis",
                                             .takes = "A,B,C",
                                             .help = "With --docker: faults for containers, such as kill",
                                             .choices = NemesisChoices});
  std::string prepare =
      Option(&prepare, "",
             {.name = "prepare", .takes = "COMMAND", .help = "Shell command to run first, outside the simulation"});
  std::string properties = Option(&properties, "", {.name = "properties", .takes = "PROGRAM", .help = kPropertiesHelp});
  std::vector<std::string> sources = Option(&sources, {},
                                            {.name = "sources",
                                             .takes = "A,+B,-C",
                                             .help = "Source paths to pause in: only A, also B, not C",
                                             .check = CheckSourcePattern});
  Duration step_wall_limit =
      Option(&step_wall_limit, Seconds(30),
             {.name = "step-wall-limit", .takes = "SECONDS", .help = "Real-time limit on one step"});
  // One minute more than the timeout of `go test`, whose own timeout report is more useful.
  Duration time_limit =
      Option(&time_limit, Seconds(660), {.name = "time-limit", .takes = "SECONDS", .help = "Timeout, in virtual time"});
};

// Runs the --prepare command with the caller's environment and directory.
absl::Status Prepare(const UserCommandOptions& options);

// The run of `command` in the current directory. `store` looks empty to the command, so earlier seeds cannot affect it.
// REQUIRES: `command` is not empty.
absl::StatusOr<RunConfig> ResolveUserCommand(const UserCommandOptions& options, const Words& command,
                                             const std::string& store);

// The test's program and arguments, as they were typed. Never empty.
Words TestCommandOf(const RunConfig& config);
// The same run with other arguments for the same program.
RunConfig WithTestCommand(RunConfig config, const Words& command);
// The same run with another --late, also in the command that gyre prints. REQUIRES: `late` is whole milliseconds.
RunConfig WithLate(RunConfig config, Duration late);
// Whether run.json has the word as part of the typed command line.
bool WasTyped(const RunConfig& config, const std::string& word);
// The command of --prepare, or an empty string.
std::string PrepareCommandOf(const RunConfig& config);
// The shell command that runs the test without gyre.
std::string NativeCommand(const RunConfig& config);
// Replaces a date that came from the real clock.
void SetEarliestDate(Date date, RunConfig* config);

}  // namespace gyre
