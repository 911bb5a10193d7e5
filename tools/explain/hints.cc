#include "tools/explain/hints.h"

#include <algorithm>
#include <vector>

#include "checkers/commands.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/base/decimal.h"
#include "tools/base/program_name.h"
#include "tools/base/time_words.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/story/stack_words.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/words/missed.h"
#include "tools/run/containers.h"
#include "tools/run/crash.h"
#include "tools/run/run_coverage.h"
#include "tools/run/run_files.h"
#include "tools/run/serve.h"
#include "tools/run/workload_program.h"

namespace gyre {
namespace {

constexpr size_t kHintLogBytes = 16'384;  // at the end of a log: room for a long stack trace

std::string LogOfNode(const std::string& node, const std::string& directory) {
  return directory.empty() ? "" : ReadFile(Concat(directory, "/", kNodeLogs, "/", node, ".log")).value_or("");
}

// The errors of the operations, if none succeeded.
std::string RefusalIn(const RunResult& result) {
  for (const Anomaly& anomaly : result.anomalies) {
    const Json* failed = anomaly.kind == "no-success" ? anomaly.witness.Find("failed") : nullptr;
    if (failed != nullptr && failed->is_string()) return failed->AsString();
  }
  return "";
}

// Detects an argument that is a relative path, which does not resolve in a node's working directory.
std::string HintOfArguments(const NodeSpec& node) {
  for (const std::string& arg : node.program.args) {
    if (arg.empty() || arg[0] == '/' || arg[0] == '-' || !Exists(arg) || IsDirectory(arg)) continue;
    return Concat("the argument ", ShellWord(arg),
                  " is a file in this directory, but nodes start in their own directory. Use its absolute path.");
  }
  return "";
}

std::string HintOfNode(const NodeSpec& node, const RunConfig& config, const SimulationResult& simulation,
                       const std::string& directory) {
  const auto was_found = [&](std::string_view kind) {
    return std::any_of(simulation.findings.begin(), simulation.findings.end(),
                       [&](const RunFinding& finding) { return finding.node == node.name && finding.kind == kind; });
  };
  if (was_found("crash")) return "";
  const bool never_up = simulation.reason == EndReason::kSetupFailed;
  // After a fault, a refused connection or a missing file is expected.
  const bool died = config.faults.empty() && (was_found("exit") || was_found("signal"));
  std::string hint = never_up && node.files.empty() && config.directory.empty() ? HintOfArguments(node) : "";
  if (hint.empty() && (never_up || died)) {
    const std::string log = LogOfNode(node.name, directory);
    hint = WhatIsMissed(node, std::string_view(log).substr(log.size() - std::min(log.size(), kHintLogBytes)));
  }
  // Frameworks have countless ways to say that a module or a file is missing.
  const bool has_exited = never_up && was_found("exit");
  if (hint.empty() && has_exited && FindNode(config.nodes, node.name)->traits.listens && config.directory.empty())
    return Concat(node.name, " exited in an empty directory, and may need your files. ", kViewAdvice);
  const auto read_nothing = [&](const RunFinding& finding) {
    return finding.node == node.name && finding.kind == "unread-input" && finding.facts.Field("read_ns") == Json(0);
  };
  if (!hint.empty() || !never_up) return hint;
  if (std::none_of(simulation.findings.begin(), simulation.findings.end(), read_nothing)) return "";
  if (HasNode(config, &NodeTraits::defines_operations)) {
    return "--bin is for JSON-lines nodes. For any other server, use --serve.";
  }
  return Concat(
      "a node reads requests from stdin. A server that speaks HTTP or its own protocol needs a workload "
      "program: `",
      ProgramName(), " new python workload` writes one, and `gyre help servers` explains it.");
}

// A passing run shows nothing about faults if it ended before the first fault.
std::string HintOfCalmRun(const RunConfig& config, const SimulationResult& simulation) {
  const Duration took = std::min(simulation.end - simulation.main_start, config.time_limit);
  const bool has_begun = config.has_trials || (!config.faults.empty() && config.faults[0].at <= took);
  if (has_begun || config.nemesis.faults.empty() || config.nemesis.interval.has_value()) return "";
  const auto strikes = [&](const std::string& name) {
    const size_t count = StruckBy(name, config).size();
    return count > 0 && !FaultNames(NemesisOptions{.faults = {name}, .partition_kinds = {}}, count).empty();
  };
  if (std::none_of(config.nemesis.faults.begin(), config.nemesis.faults.end(), strikes)) return "";
  return Concat("Hint: the test finished after ", took.ns() / 1'000'000,
                " ms, before the first fault. With "
                "--nemesis-interval ",
                FormatDuration(Milliseconds(took.ns() / 4'000'000 + 1), Seconds(1)),
                ", faults start immediately and change during the test.\n");
}

// A passing run shows little if its faults stopped, or if they kept an operation from ever succeeding.
std::string HintOfLittleTested(const RunConfig& config, const SimulationResult& simulation) {
  if (const Duration wait = simulation.coverage.longest_wait; IsLongWait(wait)) {
    return Concat("Hint: gyre injected no fault for ", RoughTime(wait),
                  ", because it waited for the system to work again. --nemesis-schedule timetable does not wait.\n");
  }
  for (const OutcomesSeen& seen : CoverageOf(config, simulation).outcomes) {
    if (!seen.is_excused) continue;
    return Concat("Hint: no ", EscapeForTerminal(seen.name), " succeeded during the load. Run more seeds.\n");
  }
  return "";
}

// Commands that started before setup was complete may have failed for that reason alone.
std::string HintOfLateSetup(const RunConfig& config, const SimulationResult& simulation) {
  const std::vector<Op>& ops = simulation.history.ops();
  const std::optional<Instant> complete = simulation.setup_complete_at;
  if (!HasContainers(config.nodes) || ops.empty() || !complete.has_value() || *complete <= ops[0].time) return "";
  return Concat("Hint: the test began at ", TimeInWords(ops[0].time), ", but setup-complete was not reported until ",
                TimeInWords(*complete), ". With --setup-timeout 300, gyre waits for it.\n");
}

// A valid run whose finally_ command did not run was not fully checked.
std::string HintOfSkippedEnding(const RunConfig& config, const History& history) {
  const auto has_finally = [](const NodeConfig& node) {
    if (!node.container.has_value()) return false;
    const std::vector<std::string>& paths = node.container->test_commands;
    return std::any_of(paths.begin(), paths.end(), [](const std::string& path) { return path.contains("/finally_"); });
  };
  const auto last =
      std::find_if(history.ops().rbegin(), history.ops().rend(), [](const Op& op) { return op.process != kNemesis; });
  if (last == history.ops().rend() || last->error != Json(kCommandStopped)) return "";
  if (std::none_of(config.nodes.begin(), config.nodes.end(), has_finally)) return "";
  return Concat("Hint: no finally_ command ran, because ", EscapeForTerminal(last->value.AsString()),
                " did not exit on its own.\n");
}

// Searches the nodes' logs for failures that the simulation itself causes.
std::string HintOfLogs(const RunConfig& config, const std::string& directory) {
  for (const NodeSpec& node : NodesOf(config)) {
    const std::string log = LogOfNode(node.name, directory);
    if (!config.date.has_value() && MentionsExpiredCertificate(log)) {
      return Concat("Hint: ", node.name,
                    " logged an expired certificate. The clocks of a run start on 2030-01-01; use "
                    "--date now for certificates that are valid today.\n");
    }
    std::string hint = node.command.has_value() ? HintOfWithheldSecrets(node.program.env, log) : "";
    if (!hint.empty()) return hint;
  }
  return "";
}

// A server that has exited shows its log in its finding. A server that hangs has no finding.
std::string LogOfStuckStart(const SimulationResult& simulation, const std::string& directory) {
  if (simulation.reason != EndReason::kSetupFailed) return "";
  for (const Json& failure : simulation.end_facts.Find("failures")->AsArray()) {
    const std::string& node = failure.Find("node")->AsString();
    if (std::ranges::count(simulation.findings, node, &RunFinding::node) > 0) continue;
    const std::string text = DescribeLogTail(node, LogOfNode(node, directory));
    if (!text.empty()) return text + "\n";
  }
  return "";
}

// Built-in workloads have small requests, so their timeouts have other causes.
std::string HintOfTimeouts(const RunConfig& config, const RunResult& result) {
  const auto anomaly = std::ranges::find(result.anomalies, "no-success", &Anomaly::kind);
  if (!HasNode(config, &NodeTraits::defines_operations) || anomaly == result.anomalies.end()) return "";
  if (const Json* error = anomaly->witness.Find("open"); error != nullptr && *error == Json("net-timeout")) {
    return "Hint: net-timeout means that invoke did not return within --rpc-timeout. Raise it if that is too short.\n";
  }
  const auto is_final = [&](const Op& op) { return op.final && anomaly->witness.Field("f") == Json(op.f.text()); };
  if (result.simulation.faults.empty() || std::ranges::none_of(result.simulation.history.ops(), is_final)) return "";
  return "Hint: if the system needs longer to recover before the final operations, raise --converge-within.\n";
}

}  // namespace

std::string HintFor(const RunConfig& config, const RunResult& result, const std::string& directory, bool has_report) {
  if (std::string hint = HintOfLateSetup(config, result.simulation); !hint.empty()) return hint;
  if (result.valid == Validity::kValid) {
    return HintOfCalmRun(config, result.simulation) + HintOfSkippedEnding(config, result.simulation.history) +
           HintOfLittleTested(config, result.simulation);
  }
  if (std::string hint = HintOfLogs(config, directory); !hint.empty()) return hint;
  const std::string refusal = RefusalIn(result);
  for (const NodeSpec& node : NodesOf(config)) {
    if (node.container.has_value() || (node.command.has_value() && node.role == NodeRole::kClient)) continue;
    std::string hint = HintOfNode(node, config, result.simulation, directory);
    if (hint.empty() && !refusal.empty()) hint = WhatAdapterAwaits(refusal, LogOfNode(node.name, directory));
    if (hint.empty() && ServerNames(config.nodes).size() > 1) hint = WhyPeersRefuse(refusal);
    if (!hint.empty()) return Concat("Hint: ", EscapeForTerminal(hint), "\n");
  }
  if (const CodeEvent* crash = FatalCrashOf(result)) return has_report ? "" : Concat(CrashText(*crash), "\n\n");
  return LogOfStuckStart(result.simulation, directory) + HintOfTimeouts(config, result);
}

}  // namespace gyre
