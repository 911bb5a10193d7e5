// The command that is printed with a run does that run again: random command lines are resolved, printed, split by a
// real shell, and resolved once more.
#include <doctest/doctest.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/rng.h"
#include "tests/unit/tools/golden.h"
#include "tools/resolve/node_command.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/run.h"

namespace gyre::same_again_test {
namespace {

constexpr uint64_t kLines = 500;

template <typename T>
const T& Pick(const std::vector<T>& all, Draw& draw) {
  return all[draw.Below(all.size())];
}

const std::vector<std::string> kOddTexts = {"plain",      "",
                                            "two words",  "it's",
                                            "\"quoted\"", "$HOME `id` $(id)",
                                            "a\\b",       "*",
                                            "~",          "=x",
                                            "-x",         "--",
                                            "--seed",     "{}",
                                            "[a,b]",      "%%",
                                            "#",          "!!",
                                            "a;b&c|d",    "line\nbreak",
                                            "tab\t",      "\x1b[2J",
                                            "\x7f",       "\u00fc\u4e2d",
                                            "\u009b",     "\xff\xfe",
                                            "'"};

// What is typed for options whose values are not just numbers or choices.
const std::map<std::string, std::vector<std::string>> kTyped = {
    {"at-most", {"msgs-per-op=30", "max-stable-latency=0.5"}},
    {"availability", {"total", "0", "0.999", "1"}},
    {"concurrency", {"1", "3", "5", "7", "1n", "2n", "10n"}},
    {"consistency-models", {"serializable", "read-atomic,PL-2.99", "strict-serializable", " causal , 1SR"}},
    {"date", {"2031-05-17", "2027-01-02T09:30"}},
    {"env",
     {"TZ=Europe/Berlin", "TZ=UTC", "HOME", "HOME=/tmp/gyre-node", "LANG=", "PATH=/bin", "PATH", "-odd=1", "A=b=c",
      "GYRE_TEST_SAME_AGAIN", "a.b=1"}},
    {"fault-targets", {"any", "leaders"}},
    {"key-count", {"1", "12", "1000000"}},
    {"latency-dist", {"constant", "exponential", "uniform"}},
    {"longest-outage", {"0", "45.5", "700ms", "2592000"}},
    {"nemesis", {"kill", "pause,kill", "partition", "kill,partition,pause"}},
    {"nodes", {"n1", "a,b", "n0,n1,n2", "n1,n2,n3,n4,n5", "x.y, z_-1"}},
    {"nemesis-interval", {"50ms", "2.5", "10"}},
    {"partition-kinds", {"one", "one,bridge"}},
    {"seed", {"0", "7", "18446744073709551615"}},
    {"sources", {"src/,-gen/"}},
    {"start-crash", {"none"}},
    {"start-gap", {"0", "0.25", "60s"}},
    {"steady-clients", {"1", "2n", "100"}},
    {"time-limit", {"0.5", "12.345678901", "60", "700ms"}}};

// As `gyre test` has them.
struct TestOptions {
  RunOptions run;
  uint64_t seed = Option(&seed, 0, {.name = "seed", .takes = "N", .help = "The seed"});
};

std::string TypedValue(const OptionSpec& spec, Draw& draw) {
  if (const auto typed = kTyped.find(spec.name); typed != kTyped.end()) return Pick(typed->second, draw);
  if (const std::vector<std::string> choices = spec.choices.names(); !choices.empty()) return Pick(choices, draw);
  const auto decimal = [&](uint64_t most) {
    std::string text = Concat(draw.Below(most));
    if (draw.Below(2) == 0) text += Concat(".", draw.Below(1'000'000));
    return text;
  };
  const std::string_view takes = spec.takes;
  if (takes == "N" || takes == "MIB") {
    const uint64_t near_min = std::min(spec.min + draw.Below(100), spec.max);
    return Concat(Pick<uint64_t>({spec.min, spec.min + 1, near_min, spec.max}, draw));
  }
  if (takes == "MS" || takes == "SECONDS") {
    return Concat(decimal(Pick<uint64_t>({1, 100, 30'000'000}, draw)), Pick<std::string>({"", "ms", "s"}, draw));
  }
  REQUIRE_MESSAGE((takes == "HZ" || takes == "P"), "say in kTyped what is typed for --", spec.name);
  return decimal(spec.max);
}

// Programs of n1 to n5, and faults of some of these.
void AppendOwnPrograms(const std::vector<std::string>& programs, Draw& draw, Words* words) {
  const std::vector<std::string> sets[] = {{"n2", "n4"}, {"n3"}, {"n1", "n5"}};
  for (const std::vector<std::string>& nodes : sets) {
    if (draw.Below(2) == 0) continue;
    Program program{Pick(programs, draw), {}, {{"ODD", Pick(kOddTexts, draw)}}};
    for (uint64_t i = draw.Below(4); i > 0; --i) program.args.push_back(Pick(kOddTexts, draw));
    words->insert(words->end(), {"--node", ShowNodeCommand(nodes, program, {}), "--fault-targets", "n2,n3"});
  }
}

Words RandomLine(const std::vector<std::string>& programs, Draw& draw) {
  Words words = {"-w", Pick<std::string>({"echo", "broadcast", "txn-list-append", "kafka"}, draw), "--bin",
                 Pick(programs, draw)};
  const Described<RunConfig> described;
  for (const OptionEntry& entry : described.entries()) {
    const std::string name = entry.spec.name;
    if (name == "expected-exit") continue;  // needs a service that restarts
    if (name == "workload" || name == "bin" || draw.Below(5) > 0) continue;
    // The first needs a compose file, and the second excludes an interval.
    const bool has_interval = std::find(words.begin(), words.end(), "--nemesis-interval") != words.end();
    if (name == "repeat-client" || (name == "nemesis-schedule" && has_interval)) continue;
    words.push_back(Concat("--", name));
    if (entry.show().is_bool()) continue;
    const std::string value = TypedValue(entry.spec, draw);
    // A value that begins with a dash needs the other form.
    if (value.starts_with("-")) {
      words.back() += Concat("=", value);
    } else {
      words.push_back(value);
    }
  }
  if (draw.Below(5) == 0) {
    words.insert(words.end(), {"--node-count", Concat(1 + draw.Below(30))});
  } else if (std::find(words.begin(), words.end(), "--nodes") == words.end()) {
    AppendOwnPrograms(programs, draw, &words);
  }
  if (draw.Below(3) == 0) words.insert(words.end(), {"--env", Concat("ODD=", Pick(kOddTexts, draw))});
  if (draw.Below(2) == 0) {
    words.push_back("--");
    for (uint64_t i = draw.Below(4); i > 0; --i) words.push_back(Pick(kOddTexts, draw));
  }
  return words;
}

RunConfig Resolved(const Words& words) {
  absl::StatusOr<CommandLine<TestOptions>> line = ParseCommandLine<TestOptions>("test", words);
  REQUIRE_MESSAGE(line.ok(), std::string(line.status().message()), " in ", absl::StrJoin(words, " "));
  const absl::Status status = ResolveRun(&*line, &line->options.run);
  REQUIRE_MESSAGE(status.ok(), std::string(status.message()), " in ", absl::StrJoin(words, " "));
  RunConfig config = line->options.run.config;
  config.seed = line->options.seed;
  ScheduleFaults(&config);
  return config;
}

// The words of each command, as bash splits them.
std::vector<Words> Split(const std::vector<std::string>& commands, const std::string& directory) {
  const std::string script = Concat(directory, "/commands");
  REQUIRE(WriteFileAtomically(script,
                              Concat("gyre() { printf '%s\\0' \"$#\" \"$@\"; }\n", absl::StrJoin(commands, "\n"), "\n"))
              .ok());
  FILE* const pipe = popen(Concat("exec bash ", script).c_str(), "re");
  REQUIRE(pipe != nullptr);
  std::string output;
  for (int c; (c = fgetc(pipe)) != EOF;) output.push_back(static_cast<char>(c));
  REQUIRE(pclose(pipe) == 0);
  const std::vector<std::string> parts = absl::StrSplit(output, '\0');
  std::vector<Words> split;
  for (size_t at = 0; at + 1 < parts.size();) {
    size_t count = 0;
    REQUIRE(absl::SimpleAtoi(parts[at++], &count));
    REQUIRE(at + count < parts.size());
    split.emplace_back(parts.begin() + static_cast<std::ptrdiff_t>(at),
                       parts.begin() + static_cast<std::ptrdiff_t>(at + count));
    at += count;
  }
  return split;
}

TEST_CASE("the printed command of any run resolves to the same run" * doctest::test_suite("long")) {
  setenv("GYRE_TEST_SAME_AGAIN", "from 'here'", 1);
  const TemporaryDirectory directory;
  std::vector<std::string> programs = {"/bin/cat"};
  for (const char* name : {"it's a node", "node \xfc"}) {
    programs.push_back(Concat(directory.path(), "/", name));
    REQUIRE(WriteFileAtomically(programs.back(), "#!/usr/bin/env sh\n").ok());
    REQUIRE(chmod(programs.back().c_str(), 0755) == 0);
  }
  std::vector<RunConfig> configs;
  std::vector<std::string> commands;
  for (uint64_t i = 0; i < kLines; ++i) {
    Draw draw(i, "command line", 0);
    configs.push_back(Resolved(RandomLine(programs, draw)));
    commands.push_back(ShellCommand(configs.back()));
    CHECK(HasShellCommand(configs.back()));
    CHECK_MESSAGE(EscapeForTerminal(commands.back()) == commands.back(), "it can be printed as it is");
  }
  const std::vector<Words> split = Split(commands, directory.path());
  REQUIRE(split.size() == kLines);
  for (size_t i = 0; i < kLines; ++i) {
    CAPTURE(commands[i]);
    REQUIRE(split[i][0] == "test");
    const RunConfig again = Resolved(Words(split[i].begin() + 1, split[i].end()));
    CHECK(ConfigToJson(again).Dump() == ConfigToJson(configs[i]).Dump());
    // JSON has no bytes that are not UTF-8.
    CHECK(again.program == configs[i].program);
    for (size_t n = 0; n < again.nodes.size(); ++n) CHECK(again.nodes[n].program == configs[i].nodes[n].program);
  }
}

TEST_CASE("what a command line here cannot say has no command") {
  RunConfig run = Resolved({"-w", "echo", "--bin", "/bin/cat"});
  CHECK(HasShellCommand(run));
  RunConfig forced = run;
  forced.overrides.push_back({"delay", "*", 5, 0});
  CHECK_FALSE(HasShellCommand(forced));
  std::erase_if(run.program.env, [](const auto& variable) { return variable.first == "TZ"; });
  CHECK_FALSE(HasShellCommand(run));
}

}  // namespace
}  // namespace gyre::same_again_test
