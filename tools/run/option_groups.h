// The options of a RunConfig whose fields belong to a struct of the simulator or of a workload. Plain values.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/faults/fault_names.h"
#include "sim/faults/fault_plan.h"
#include "sim/net/network.h"
#include "sim/nodes/node_spec.h"
#include "tools/base/option.h"
#include "tools/run/node_config.h"
#include "workloads/txn_generator.h"

namespace gyre {

inline constexpr uint64_t kBillion = 1'000'000'000;  // the limit of options that could be any number

// How the options of these types are read and shown, and what texts others take.
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Environment* value);
Json ShowOption(const OptionSpec& spec, const Environment& value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, LatencyDistribution* value);
Json ShowOption(const OptionSpec& spec, LatencyDistribution value);
absl::Status CheckAvailabilityText(const std::string& text);
absl::Status CheckFigureLimit(const std::string& text);
absl::Status CheckSourcePattern(const std::string& text);
std::vector<std::string> ConsistencyModelChoices();
std::vector<std::string> DiskFaultChoices();
std::vector<std::string> NemesisChoices();
std::vector<std::string> PartitionKindChoices();

struct NetworkOptions : NetworkConfig {
  NetworkOptions() {
    DescribeOption(&latency, {.name = "latency",
                              .takes = "MS",
                              .help = "Mean latency between nodes (default: 10 with faults, otherwise 0; a sweep "
                                      "varies it)",
                              .can_vary = true,
                              .affects_start = true});
    DescribeOption(&distribution, {.name = "latency-dist",
                                   .takes = "NAME",
                                   .help = "constant, exponential or uniform (default: exponential with faults or in a "
                                           "sweep)",
                                   .page = HelpPage::kFaults,
                                   .affects_start = true});
    DescribeOption(&jitter, {.name = "jitter",
                             .takes = "MS",
                             .help = "Maximum random extra delay per message",
                             .page = HelpPage::kFaults,
                             .can_vary = true,
                             .affects_start = true});
    DescribeOption(&client_latency, {.name = "client-latency",
                                     .takes = "MS",
                                     .help = "Extra latency of client messages",
                                     .page = HelpPage::kFaults,
                                     .can_vary = true,
                                     .affects_start = true});
    DescribeOption(&loss, {.name = "p-loss",
                           .takes = "P",
                           .help = "Loss probability between nodes (default: 0; a sweep with partitions varies it)",
                           .max = 1,
                           .role = OptionRole::kFault,
                           .can_vary = true});
    DescribeOption(&duplicate, {.name = "p-duplicate",
                                .takes = "P",
                                .help = "Duplication probability between nodes",
                                .page = HelpPage::kFaults,
                                .max = 1,
                                .role = OptionRole::kFault,
                                .can_vary = true});
    DescribeOption(&reorder, {.name = "reorder",
                              .takes = "P",
                              .help = "Chance of up to 1 s extra delay",
                              .page = HelpPage::kFaults,
                              .max = 1,
                              .role = OptionRole::kFault,
                              .can_vary = true});
  }
};

struct FaultOptions : NemesisOptions {
  FaultOptions() {
    DescribeOption(&faults, {.name = "nemesis",
                             .takes = "FAULTS",
                             .help = "Faults to inject: standard, none, or kinds such as kill,partition",
                             .choices = NemesisChoices,
                             .form = ListForm::kOneText,
                             .role = OptionRole::kFault});
    DescribeOption(&interval, {.name = "nemesis-interval",
                               .takes = "SECONDS",
                               .help = "Mean time between fault changes (default: random, 50 ms to 5 s; a sweep "
                                       "varies it)",
                               .page = HelpPage::kFaults,
                               .can_vary = true});
    DescribeOption(&targets, {.name = "fault-targets",
                              .takes = "NAMES",
                              .help = "any, leaders, minority, n3,n4 or disk:n3",
                              .page = HelpPage::kFaults,
                              .form = ListForm::kOneText,
                              .is_safe = true});
    DescribeOption(&partition_kinds, {.name = "partition-kinds",
                                      .takes = "A,B,C",
                                      .help = "Partition kinds (Maelstrom's four and one-way)",
                                      .page = HelpPage::kFaults,
                                      .choices = PartitionKindChoices,
                                      .needs_fault = {nemesis_name::kPartition}});
    DescribeOption(&restart_files, {.name = "restart-files",
                                    .takes = "NAME",
                                    .help = "After a kill: kept, wiped or either",
                                    .page = HelpPage::kFaults,
                                    .choices = "either kept wiped",
                                    .needs_fault = {nemesis_name::kKill}});
    DescribeOption(&crash_at, {.name = "crash-at",
                               .takes = "NAME",
                               .help = "Crash between steps, or at a call (default: step; call in a sweep of servers)",
                               .page = HelpPage::kFaults,
                               .choices = "call step",
                               .needs_fault = {nemesis_name::kKill, nemesis_name::kPower}});
    DescribeOption(&disk_faults, {.name = "disk-faults",
                                  .takes = "A,B,C",
                                  .help = "Kinds of disk faults to inject (all)",
                                  .page = HelpPage::kFaults,
                                  .choices = DiskFaultChoices,
                                  .needs_fault = {nemesis_name::kDisk}});
    DescribeOption(&largest_jump, {.name = "largest-jump",
                                   .takes = "SECONDS",
                                   .help = "Limit for random clock jumps (ten years)",
                                   .page = HelpPage::kFaults,
                                   .needs_fault = {nemesis_name::kClock}});
  }
};

struct TransactionOptions : TxnLoad {
  TransactionOptions() {
    DescribeOption(&key_count, {.name = "key-count",
                                .takes = "N",
                                .help = "Active keys (default: 10, or 3 if uniform)",
                                .page = HelpPage::kWorkloads,
                                .min = 1,
                                .max = 1'000'000,
                                .can_vary = true});
    DescribeOption(&key_dist, {.name = "key-dist",
                               .takes = "NAME",
                               .help = "Key distribution: exponential or uniform",
                               .page = HelpPage::kWorkloads,
                               .choices = "exponential uniform"});
    DescribeOption(&key_dist_base, {.name = "key-dist-base",
                                    .takes = "N",
                                    .help = "Base of the exponential key distribution",
                                    .page = HelpPage::kWorkloads,
                                    .min = 2,
                                    .max = kBillion});
    DescribeOption(&max_length, {.name = "max-txn-length",
                                 .takes = "N",
                                 .help = "Maximum micro-operations per transaction",
                                 .page = HelpPage::kWorkloads,
                                 .min = 1,
                                 .max = 10'000,
                                 .can_vary = true});
    DescribeOption(&max_writes_per_key, {.name = "max-writes-per-key",
                                         .takes = "N",
                                         .help = "Writes per key before it is retired",
                                         .page = HelpPage::kWorkloads,
                                         .min = 1,
                                         .max = kBillion,
                                         .can_vary = true});
    DescribeOption(&writes_dist, {.name = "writes-dist",
                                  .takes = "NAME",
                                  .help = "Writes per key: constant or zipf",
                                  .page = HelpPage::kWorkloads,
                                  .choices = "constant zipf"});
  }
};

// Options that workloads declare themselves (OwnOption).
class OptionsOfWorkloads {
 public:
  OptionsOfWorkloads();
  std::map<std::string, std::string> ByName() const;

 private:
  // In the order of OwnOptions(). An array, since the list of options points into it across assignments.
  std::array<std::string, 16> values_;
};

struct ProgramOptions : Program {
  ProgramOptions() {
    DescribeOption(&bin, {.name = "bin",
                          .takes = "PROGRAM",
                          .help = "Node program: a path, or a name on PATH",
                          .is_safe = true,
                          .role = OptionRole::kProgram});
    // The typed option is in run_options.h.
    DescribeOption(&env, {.name = "env", .form = ListForm::kRepeated, .typed = false});
  }
};

struct LimitOptions : NodeLimits {
  LimitOptions() {
    DescribeOption(&cpus, {.name = "cpus",
                           .takes = "N",
                           .help = "CPUs that each node sees, 1 to 64",
                           .page = HelpPage::kLimits,
                           .min = 1,
                           .max = kMostCpus,
                           .role = OptionRole::kCheck});
    DescribeOption(&max_threads, {.name = "max-threads",
                                  .takes = "N",
                                  .help = "Maximum threads and processes per node",
                                  .page = HelpPage::kLimits,
                                  .min = 1,
                                  .max = 1u << 22,  // process ids that Linux has
                                  .role = OptionRole::kCheck});
    DescribeOption(&memory_bytes, {.name = "max-memory",
                                   .takes = "MIB",
                                   .help = "Writable memory per process; 0: no limit",
                                   .page = HelpPage::kLimits,
                                   .max = 1u << 24,
                                   .role = OptionRole::kCheck});
    DescribeOption(&output_bytes, {.name = "max-output",
                                   .takes = "MIB",
                                   .help = "Limit on stdout and stderr per step",
                                   .page = HelpPage::kLimits,
                                   .min = 1,
                                   .max = 1u << 20,
                                   .role = OptionRole::kCheck});
    DescribeOption(&file_bytes, {.name = "max-files",
                                 .takes = "MIB",
                                 .help = "Disk space per node (default: 256; 4096 with --compose or --files .)",
                                 .page = HelpPage::kLimits,
                                 .min = 1,
                                 .max = 1u << 20,
                                 .role = OptionRole::kCheck});
  }
};

}  // namespace gyre
