// RunOptions: the options of `gyre test` and `gyre sweep` that say what to run, and how they become a RunConfig that
// needs nothing else. The way back is ShellCommand. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/base/command_line.h"
#include "tools/run/config.h"

namespace gyre {

absl::Status CheckConcurrencyText(const std::string& text);

// Options of Maelstrom that mean nothing here. Its scripts may use them.
struct MaelstromOptions {
  static constexpr char kNoMachines[] = "gyre runs all nodes on this machine and never logs in to "
                                        "another; remove this option";

  Refused leave_db_running =
      Option(&leave_db_running, {}, {.name = "leave-db-running",
                                     .help = "a node cannot outlive its run; --keep-files keeps its files"});
  Refused logging_json = Option(&logging_json, {}, {.name = "logging-json",
                                                    .help = "use --json to get the result as one JSON object"});
  Ignored no_ssh = Option(&no_ssh, {}, {.name = "no-ssh", .help = "gyre never uses ssh"});
  Refused password = Option(&password, {}, {.name = "password", .takes = "PASS", .help = kNoMachines});
  Refused ssh_private_key =
      Option(&ssh_private_key, {}, {.name = "ssh-private-key", .takes = "FILE", .help = kNoMachines});
  Refused strict_host_key_checking =
      Option(&strict_host_key_checking, {}, {.name = "strict-host-key-checking", .help = kNoMachines});
  Refused username = Option(&username, {}, {.name = "username", .takes = "USER", .help = kNoMachines});
};

struct RunOptions {
  RunConfig config;
  // What the config has in another form.
  std::vector<std::string> adapter =
      Option(&adapter, {}, {.name = "adapter",
                            .takes = "[NAMES=]COMMAND",
                            .help = "Translator from a workload to containers",
                            .form = ListForm::kRepeated});
  std::string concurrency = Option(&concurrency, "1n", {.name = "concurrency",
                                                        .takes = "N",
                                                        .help = "Clients in total, or per node as in 4n (default: 1n; "
                                                                "at least 4 with -w PROGRAM; a sweep varies it)",
                                                        .check = CheckConcurrencyText,
                                                        .can_vary = true});
  std::string steady_clients = Option(&steady_clients, "1n",
                                      {.name = "steady-clients",
                                       .takes = "N",
                                       .help = "Clients outside surges, in total or per node (default: all; a sweep "
                                               "varies it)",
                                       .page = HelpPage::kSweeps,
                                       .check = CheckConcurrencyText});
  std::vector<std::string> client =
      Option(&client, {}, {.name = "client",
                           .takes = "[NAME=]COMMAND",
                           .help = "Run your own client or test in the cluster",
                           .form = ListForm::kRepeated});
  std::vector<std::string> compose =
      Option(&compose, {}, {.name = "compose",
                            .takes = "FILE",
                            .help = "Compose file to run (repeatable)",
                            .form = ListForm::kRepeated,
                            .role = OptionRole::kProgram});
  std::vector<std::string> env = Option(&env, {}, {.name = "env",
                                                   .takes = "K[=V]",
                                                   .help = "Environment variable to set (repeatable)",
                                                   .form = ListForm::kRepeated});
  std::string faults = Option(&faults, "", {.name = "faults",
                                            .takes = "FILE",
                                            .help = "Faults to inject, one JSON object per line",
                                            .role = OptionRole::kFault});
  std::vector<std::string> files =
      Option(&files, {}, {.name = "files",
                          .takes = "A,B",
                          .help = "Files to copy to nodes; . is the whole project"});
  std::vector<std::string> images = Option(&images, {}, {.name = "images",
                                                         .takes = "A,B",
                                                         .help = "Image archives (docker save) for --compose"});
  std::vector<std::string> node = Option(&node, {}, {.name = "node",
                                                     .takes = "NAME[=COMMAND]",
                                                     .help = "Add a node, or set its program (repeatable)",
                                                     .letter = 'n',
                                                     .form = ListForm::kRepeated,
                                                     .role = OptionRole::kProgram});
  std::optional<uint64_t> node_count = Option(&node_count, {}, {.name = "node-count",
                                                                .takes = "N",
                                                                .help = "Number of nodes (default: 5; 1 with --serve)",
                                                                .min = 1,
                                                                .max = kMostNodes,
                                                                .can_vary = true,
                                                                .affects_start = true});
  std::vector<std::string> nodes = Option(&nodes, {}, {.name = "nodes",
                                                       .takes = "A,B,C",
                                                       .help = "Node names (n1 to n5 without --node-count)"});
  std::string nodes_file = Option(&nodes_file, "", {.name = "nodes-file",
                                                    .takes = "FILE",
                                                    .help = "File with node names, one per line"});
  std::string properties = Option(
      &properties, "", {.name = "properties", .takes = "PROGRAM", .help = kPropertiesHelp, .role = OptionRole::kCheck});
  std::string serve = Option(&serve, "", {.name = "serve",
                                          .takes = "COMMAND",
                                          .help = "Add a service with the replicas n0, n1, ...",
                                          .role = OptionRole::kProgram});
  std::vector<std::string> service = Option(&service, {}, {.name = "service",
                                                           .takes = "NAMES=COMMAND",
                                                           .help = "Add a server or a worker (repeatable)",
                                                           .form = ListForm::kRepeated,
                                                           .role = OptionRole::kProgram});
  std::vector<std::string> setup = Option(&setup, {}, {.name = "setup",
                                                       .takes = "NAMES=COMMAND",
                                                       .help = "Create a service's first files (repeatable)",
                                                       .form = ListForm::kRepeated});
  std::vector<std::string> supervise = Option(&supervise, {}, {.name = "supervise",
                                                               .takes = "NAMES",
                                                               .help = "Services to restart when they exit"});
  std::string upgrade_from = Option(&upgrade_from, "", {.name = "upgrade-from",
                                                        .takes = "OLD",
                                                        .help = "Version to start with, for --nemesis upgrade",
                                                        .page = HelpPage::kFaults,
                                                        .role = OptionRole::kFault});
  MaelstromOptions maelstrom;
};

// Returns nullopt for an option that does not belong to RunOptions.
std::optional<OptionRole> RoleOf(std::string_view option);

// Completes `options->config` from the other options and words: nodes, clients, the program's path, the environment.
// Adds notes on options that have no effect. `store`: where runs are kept. Errors are one sentence.
absl::Status ResolveRun(OtherWords* words, RunOptions* options, const std::string& store = "store");

// The absolute path of the program that `bin` means, looked for as docs/concepts/how-it-works.md says: PATH, then here.
// An error begins with the `option` that names it.
absl::StatusOr<std::string> ResolveBin(const std::string& bin, std::string_view option = "--bin");

// What `gyre COMMAND -w WORKLOAD --help` prints of a workload that has options of its own; empty when it has none.
std::string WorkloadHelp(std::string_view command, std::string_view workload);

// Changes a resolved run as if `more` had been typed last, including the defaults that follow from it. `given` names
// the options that the run was resolved with. REQUIRES: `more` changes neither the nodes nor the files.
absl::StatusOr<RunConfig> WithSettings(const RunConfig& config, const std::vector<std::string>& given,
                                       std::string_view command, const Settings& more);

// A run of which a command line like that of `run` names no option that has a default.
RunConfig DefaultsOf(const RunConfig& run);

// The shell line that does a run again, for instance `gyre test -w echo --bin ./echo --seed 7`. It leaves out what has
// its default when this gyre is called here. With `seeds`, such as "1-100", the line sweeps those instead.
// A run that is still as its test in gyre.toml made it gets that test's name: `gyre test default --seed s7`.
std::string ShellCommand(const RunConfig& config, std::string_view seeds = "");
// Identifies the options and the seed of a run, for FoundBy::command. Empty if its test has no name.
std::string ChecksumOfCommand(const RunConfig& config);
// Whether such a line does the run: no decision is forced, no fault was taken out, no variable is missing that nodes
// have here.
bool HasShellCommand(const RunConfig& config);

}  // namespace gyre
