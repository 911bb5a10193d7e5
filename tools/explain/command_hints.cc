#include "tools/explain/command_hints.h"

#include <string.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "checkers/commands.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/host/host.h"
#include "sim/test_output/test_failure.h"
#include "tools/base/console.h"
#include "tools/explain/story/stack_words.h"
#include "tools/explain/words/anomaly.h"
#include "tools/explain/words/findings.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/user_command.h"

namespace gyre {
namespace {

// Optional sockets that libraries probe at startup.
constexpr std::string_view kOptionalServices[] = {"/dbus/", "/dev/log", "/nscd/", "/sss/", "/systemd/"};

// Runtimes' messages for a failed name lookup. The host cannot see the lookup, which only reads /etc/hosts.
constexpr std::string_view kUnknownHost[] = {"Could not resolve host",     "ENOTFOUND",
                                             "Name or service not known",  "UnknownHostException",
                                             "failure in name resolution", "no such host"};

// A flaky test often first fails after ten or twenty seeds.
constexpr uint64_t kMinSeedsOfStrongPass = 20;

// How to make a seed cheaper, by the programs in the command.
constexpr std::pair<std::string_view, std::string_view> kCheaperSeeds[] = {
    {"go", "select fewer tests with -run NAME"},
    {"cargo", "select fewer tests by name"},
    {"mvn mvnw", "compile once with --prepare 'mvn test-compile', and select tests with -Dtest=CLASS"},
    {"gradle gradlew", "compile once with --prepare 'gradle testClasses', and select tests with --tests CLASS"},
    {"make ninja cmake meson", "compile once with --prepare COMMAND, and run the test binary"},
    {"ctest", "select fewer tests with ctest -R NAME"},
    {"pytest py.test pytest-3 unittest", "select fewer tests by file or with -k NAME"},
    {"jest mocha vitest node npm pnpm yarn rspec", "run one test file"},
};

std::string_view HowToMakeSeedsCheaper(const RunConfig& config) {
  const bool is_prepared = WasTyped(config, "--prepare");
  for (const std::string& word : TestCommandOf(config)) {
    // The argument of `sh -c` starts with the program.
    const std::string program = word.substr(0, word.find(' '));
    const std::string name = Concat(" ", program.substr(program.rfind('/') + 1), " ");
    for (const auto& [names, advice] : kCheaperSeeds) {
      if (Concat(" ", names, " ").find(name) == std::string::npos) continue;
      if (!is_prepared || !advice.starts_with("compile")) return advice;
    }
  }
  return "run fewer tests";
}

// proc(5): the state 0A is LISTEN.
bool MachineListensAt(uint32_t port) {
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream sockets(table);
    for (std::string line; std::getline(sockets, line);) {
      const std::vector<std::string> fields = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (fields.size() > 3 && fields[3] == "0A" && fields[1].ends_with(absl::StrFormat(":%04X", port))) return true;
    }
  }
  return false;
}

bool IsServiceOfMachine(const std::string& address) {
  if (address.starts_with('/')) {
    struct stat status{};
    const auto is_part = [&](std::string_view part) { return address.contains(part); };
    return stat(address.c_str(), &status) == 0 && S_ISSOCK(status.st_mode) &&
           std::none_of(std::begin(kOptionalServices), std::end(kOptionalServices), is_part);
  }
  uint32_t port = 0;
  const bool is_local = address.starts_with("127.") || address.starts_with("[::") || address.starts_with("0.0.0.0");
  return is_local && absl::SimpleAtoi(address.substr(address.rfind(':') + 1), &port) && MachineListensAt(port);
}

}  // namespace

std::string EndOfCommand(const RunConfig& config, const RunResult& result) {
  CHECK(HasNode(config, &NodeTraits::is_standalone));
  constexpr int kStatusOfSignals = 128;
  const SimulationResult& simulation = result.simulation;
  for (RunFinding finding : simulation.findings) {
    finding.node = "The command";
    if (finding.invalidates) return InWords(finding, WordingOf(config));
  }
  if (!simulation.end_facts.is_null()) return Concat("The run ended early: ", EndInWords(simulation.end_facts));
  const std::vector<Op>& ops = simulation.history.ops();
  const std::optional<CommandRun> run = ops.empty() ? std::nullopt : ParseCommandRun(ops.back());
  if (!run.has_value()) return "The command was not run.";
  const int signal = static_cast<int>(run->status) - kStatusOfSignals;
  const char* name = signal > 0 ? sigabbrev_np(signal) : nullptr;
  const std::string headline = result.anomalies.empty() ? "" : FailureField(result.anomalies[0].witness, "headline");
  // A test runner that names a failed test has survived any crash, which may well be intended.
  const bool has_crashed =
      !result.code_events.empty() && run->status != 0 &&
      (name != nullptr || result.anomalies.empty() || FailureField(result.anomalies[0].witness, "test").empty());
  const bool has_violation = result.properties.has_value() && result.properties->valid != Validity::kValid;
  return Concat(has_crashed ? CrashText(result.code_events.back()) + "\n" : "",
                has_violation
                    ? Concat("Properties: ", TextOf(result.properties->anomalies[0], simulation.history, {}), "\n")
                    : "",
                headline.empty() ? "" : Concat("Failed: ", headline, "\n"), "The command exited with status ",
                run->status, name == nullptr ? "" : Concat(" (SIG", name, ")"), ".");
}

std::string HintOfWithheldSecrets(const Environment& env, std::optional<std::string_view> output) {
  std::vector<std::string> names = WithheldSecrets(env);
  std::erase_if(names, [&](const std::string& name) { return output && output->find(name) == std::string_view::npos; });
  if (names.empty()) return "";
  return EscapeLines(
      Concat("Hint: gyre does not pass on environment variables that look like secrets. If the test needs "
             "them, add: --env ",
             absl::StrJoin(names, " --env "), "\n"));
}

std::string AdviceAfterPass(const RunConfig& config, uint64_t seeds, bool is_cut) {
  // The test passes all seeds with a probability of about 0.7.
  const std::string weak = seeds == 0 || seeds >= kMinSeedsOfStrongPass
                               ? ""
                               : Concat("This is weak evidence: a test that fails with 1 seed in ", 3 * seeds,
                                        " would probably have passed too.\n");
  if (!is_cut) return weak.empty() ? "" : weak + "To try more seeds, use --seeds 1-100.\n";
  return Concat(weak, "To try more seeds, raise --time-budget SECONDS, or ", HowToMakeSeedsCheaper(config), ".\n");
}

std::string UnpausedWarning(const std::set<std::string>& programs) {
  if (programs.empty()) return "";
  return Concat("Warning: gyre could not pause at the lines of your code in ",
                EscapeForTerminal(absl::StrJoin(programs, ", ")),
                ". A race that involves no system call may go undetected.",
                programs.contains("java") && !HasJavaAgent()
                    ? " This gyre was built without its Java agent. Run tools/quickstart again to add the agent.\n"
                    : "\n");
}

std::string DockerTotals(const RunConfig& config, const DockerUse& use) {
  const std::string faults = config.nemesis.faults.empty() ? "" : Concat(" Faults injected: ", use.faults, ".");
  return Concat("Containers created: ", use.containers, ".", faults, "\n");
}

std::string DockerNotes(const RunConfig& config, const DockerUse& use, bool has_passed) {
  std::vector<std::string> notes = use.notes;
  if (use.containers == 0 && notes.empty() && has_passed) notes.emplace_back("The test created no container.");
  if (has_passed && use.containers > 0 && use.faults == 0 && !config.nemesis.faults.empty()) {
    notes.emplace_back(
        "No fault was injected. Faults follow the test's TCP requests to its containers; try more seeds.");
  }
  std::string text;
  for (const std::string& note : notes) text += Concat("Note: ", EscapeForTerminal(note), "\n");
  return text;
}

std::string HintForCommand(const RunConfig& config, const RunResult& result) {
  constexpr std::string_view kAdvice = "Start the service from within the command, or use --allow-network.\n";
  const bool has_engine = HasNode(config, &NodeTraits::creates_containers);
  for (const std::string& address : result.nodes[0].connects) {
    if (!address.ends_with("docker.sock") && (has_engine || !address.ends_with(":2375"))) continue;
    if (result.docker.has_value() && result.docker->containers > 0) continue;
    return Concat("Hint: the command tried to reach Docker at ", EscapeForTerminal(address),
                  has_engine ? ". The simulated engine is at the address in DOCKER_HOST.\n"
                             : ". To run its containers in the simulation, add --docker.\n");
  }
  for (const std::string& address : result.nodes[0].connects) {
    if (!IsServiceOfMachine(address)) continue;
    return Concat("Hint: the command tried to reach ", EscapeForTerminal(address),
                  ", a service on this machine that does not exist in the simulation. ",
                  address.starts_with('/') ? "Start that service within the command.\n" : kAdvice);
  }
  for (const RunFinding& finding : result.simulation.findings) {
    if (finding.kind != "network" || *finding.facts.Find("what") != Json("outside")) continue;
    return Concat("Hint: the command tried to reach ", EscapeForTerminal(finding.facts.Find("address")->AsString()),
                  ", but the simulation has no other hosts. ", kAdvice);
  }
  for (const RunFinding& finding : result.simulation.findings) {
    if (finding.kind != "project-view") continue;
    return Concat("Hint: the command ", EscapeForTerminal(DeedInWords(finding)), ".\n");
  }
  const Json* printed = result.anomalies.empty() ? nullptr : result.anomalies[0].witness.Find("printed");
  const auto is_printed = [&](std::string_view words) { return printed->AsString().contains(words); };
  if (printed == nullptr) return "";
  if (is_printed("Read-only file system") || is_printed("read-only file system")) {
    if (std::ranges::count(result.simulation.findings, "read-only-file", &RunFinding::kind) > 0) {
      return "Hint: without namespaces, the command runs in a copy of your project, and your real files are read-only. "
             "Use a relative path, or allow namespaces (see gyre doctor).\n";
    }
    return "Hint: the command can write only below the current directory, your home directory and /tmp. To add a "
           "directory, pass it as a cache: --env EXTRA_CACHE=/path\n";
  }
  if (std::none_of(std::begin(kUnknownHost), std::end(kUnknownHost), is_printed)) {
    return HintOfWithheldSecrets(config.program.env, printed->AsString());
  }
  return Concat("Hint: the command could not resolve a host name, but the simulation has no other hosts. ", kAdvice);
}

}  // namespace gyre
