#include "tools/base/option.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "checkers/transactions/consistency_models.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/run.h"
#include "workloads/registry.h"

namespace gyre::options_test {
namespace {

// What Maelstrom 0.2.4 takes: test-opt-spec and opt-spec of its core.clj, and test-opt-spec of Jepsen's cli.clj.
constexpr const char* kMaelstrom[] = {"availability",
                                      "bin",
                                      "concurrency",
                                      "consistency-models",
                                      "help",
                                      "key-count",
                                      "latency",
                                      "latency-dist",
                                      "leave-db-running",
                                      "log-net-recv",
                                      "log-net-send",
                                      "log-stderr",
                                      "logging-json",
                                      "max-txn-length",
                                      "max-writes-per-key",
                                      "nemesis",
                                      "nemesis-interval",
                                      "no-ssh",
                                      "node",
                                      "node-count",
                                      "nodes",
                                      "nodes-file",
                                      "password",
                                      "rate",
                                      "ssh-private-key",
                                      "strict-host-key-checking",
                                      "test-count",
                                      "time-limit",
                                      "topology",
                                      "username",
                                      "workload"};

std::string Refusal(Words words) {
  words.insert(words.begin(), "test");
  return Complaint(words);
}

struct ParsedRun {
  RunConfig run;
  std::vector<std::string> notes;
};

ParsedRun Parsed(Words words) {
  words.insert(words.begin(), {"-w", "echo", "--bin", "/bin/cat"});
  absl::StatusOr<CommandLine<RunOptions>> line = ParseCommandLine<RunOptions>("test", words);
  REQUIRE_MESSAGE(line.ok(), std::string(line.status().message()));
  const absl::Status status = ResolveRun(&*line, &line->options);
  REQUIRE_MESSAGE(status.ok(), std::string(status.message()));
  return {line->options.config, line->notes};
}

template <typename Use>
void ForEachOption(const std::string& name, Use use) {
  for (const AnyCommand* command : Commands()) {
    if (command->form().name != name) continue;
    command->Describe([&](const std::vector<OptionEntry>& entries) { use(entries); });
  }
}

TEST_CASE("every option of Maelstrom is taken under its name") {
  ForEachOption("test", [](const std::vector<OptionEntry>& entries) {
    for (const std::string_view name : kMaelstrom) {
      CAPTURE(std::string(name));
      CHECK((name == "help" || std::any_of(entries.begin(), entries.end(),
                                           [&](const OptionEntry& e) { return e.spec.typed && name == e.spec.name; })));
    }
  });
}

TEST_CASE("each option of a command has a name of its own, and a help text that reads as a sentence") {
  for (const AnyCommand* command : Commands()) {
    command->Describe([&](const std::vector<OptionEntry>& entries) {
      std::set<std::string> names;
      for (const OptionEntry& entry : entries) {
        if (!entry.spec.typed) continue;
        CAPTURE(std::string(entry.spec.name));
        CHECK(names.insert(entry.spec.name).second);
        const std::string_view help = entry.spec.help;
        REQUIRE_FALSE(help.empty());
        CHECK((!help.ends_with(".") || help.ends_with("...")));
      }
    });
  }
}

TEST_CASE("what decides a run can be typed") {
  const Described<RunConfig> recorded;
  ForEachOption("test", [&](const std::vector<OptionEntry>& entries) {
    for (const OptionEntry& entry : recorded.entries()) {
      CAPTURE(std::string(entry.spec.name));
      CHECK(std::any_of(entries.begin(), entries.end(), [&](const OptionEntry& each) {
        return each.spec.typed && std::string_view(each.spec.name) == entry.spec.name;
      }));
    }
  });
}

TEST_CASE("help fits a screen") {
  std::vector<std::string> pages = {Transcript({"sweep", "-w", "txn-list-append", "--help"}),
                                    Transcript({"help", "limits"}), Transcript({"help", "reports"}),
                                    Transcript({"help", "sweeps"}), Transcript({"help", "faults"})};
  for (const AnyCommand* command : Commands()) pages.push_back(Transcript({command->form().name, "--help"}));
  for (const std::string& help : pages) {
    CHECK(std::count(help.begin(), help.end(), '\n') <= 58);
    for (const absl::string_view line : absl::StrSplit(help, '\n')) CHECK_MESSAGE(line.size() <= 112, ToStd(line));
  }
}

TEST_CASE("defaults are Maelstrom's") {
  const RunConfig run = Parsed({}).run;
  CHECK(NodeNames(run.nodes) == std::vector<std::string>{"n1", "n2", "n3", "n4", "n5"});
  CHECK(run.concurrency == 5);
  CHECK(run.time_limit == Seconds(60));
  CHECK(run.rate.num == 5 * run.rate.den);
  CHECK(run.network.latency == Duration());
  CHECK(run.network.distribution == LatencyDistribution::kConstant);
  CHECK(run.of_workloads.ByName().at("topology") == "grid");
  CHECK(run.availability.empty());
  CHECK_FALSE(run.txn.key_count.has_value());
  CHECK(run.txn.max_length == 4);
  CHECK(run.txn.max_writes_per_key == 16);
  CHECK(run.txn.key_dist == "exponential");
  CHECK(run.txn.key_dist_base == 2);
  // And ours.
  CHECK(run.network.jitter == Milliseconds(1));
  CHECK(run.service_time == Microseconds(50));
}

TEST_CASE("what the options set") {
  CHECK(NodeNames(Parsed({"--node-count", "3"}).run.nodes) == std::vector<std::string>{"n0", "n1", "n2"});
  CHECK(NodeNames(Parsed({"--nodes", "a,b, c"}).run.nodes) == std::vector<std::string>{"a", "b", "c"});
  CHECK(NodeNames(Parsed({"-n", "a", "--node", "b"}).run.nodes) == std::vector<std::string>{"a", "b"});
  CHECK(NodeNames(Parsed({"--nodes", "a,b", "--node-count", "1"}).run.nodes) == std::vector<std::string>{"n0"});
  CHECK(Parsed({"--concurrency", "4n"}).run.concurrency == 20);
  CHECK(Parsed({"--concurrency", "3"}).run.concurrency == 3);
  CHECK(Parsed({"--concurrency=2n", "--node-count=3"}).run.concurrency == 6);
  CHECK(Parsed({"--latency", "12.5"}).run.network.latency == Microseconds(12500));
  CHECK(Parsed({"--rate", "0.1"}).run.rate.den == 10);
  CHECK(Parsed({"--latency-dist", "exponential"}).run.network.distribution == LatencyDistribution::kExponential);
  CHECK(Parsed({"--p-loss", "0.05"}).run.network.loss.num == 5);
  CHECK(Parsed({"--rate", "1", "--rate", "2"}).run.rate.num == 2);
  CHECK(Parsed({"--max-line", "1"}).run.max_line_bytes == 1u << 20);
  CHECK(Parsed({"--availability", "total"}).run.availability == "total");
  CHECK(Parsed({"--key-count", "12"}).run.txn.key_count == 12);
  CHECK(Parsed({"--key-dist", "uniform"}).run.txn.key_dist == "uniform");
  CHECK(Parsed({"--key-dist-base", "3"}).run.txn.key_dist_base == 3);
  CHECK(Parsed({"--max-txn-length", "1"}).run.txn.max_length == 1);
  CHECK(Parsed({"--max-writes-per-key", "100"}).run.txn.max_writes_per_key == 100);
  CHECK(Parsed({}).run.program.bin == "/bin/cat");
}

TEST_CASE("words after -- are the program's, whatever they look like") {
  absl::StatusOr<CommandLine<RunOptions>> line = ParseCommandLine<RunOptions>(
      "test", {"-w", "echo", "--bin", "/bin/cat", "--", "--seed", "x", "--", "-h"});
  REQUIRE(line.ok());
  CHECK(line->program_arguments == Words{"--seed", "x", "--", "-h"});
  CHECK_FALSE(line->help);
}

TEST_CASE("options of other workloads change nothing, and say so") {
  const ParsedRun line = Parsed({"--key-count", "4", "--topology", "line", "--no-ssh"});
  CHECK(absl::StrJoin(line.notes, "\n") == Golden("@no-ssh-no-effect"));
  CHECK(Parsed({"-w", "broadcast", "--topology", "line"}).notes.empty());
}

TEST_CASE("options of faults that are not asked for change nothing, and say so") {
  const Words both = {"--partition-kinds", "one", "--restart-files", "wiped"};
  CHECK(absl::StrJoin(Parsed(both).notes, "\n") == Golden("@partition-kinds-no-effect"));
  CHECK(absl::StrJoin(Parsed({"--crash-at", "call", "--disk-faults", "full", "--disk", "posix"}).notes, "\n") ==
        Golden("@crash-no-effect-belongs"));
  CHECK(Parsed({"--crash-at", "call", "--disk", "posix", "--nemesis", "power"}).notes.empty());
  Words asked = both;
  asked.insert(asked.end(), {"--nemesis", "partition,kill", "--nemesis-interval", "1ms"});
  CHECK(Parsed(asked).notes.empty());
}

TEST_CASE("a number of nodes replaces names, and says so") {
  CHECK(absl::StrJoin(Parsed({"--nodes", "a,b,c", "--node-count", "2", "--node", "d"}).notes, "\n") ==
        Golden("@node-no-effect-node"));
  CHECK(Parsed({"--nodes", "a,b,c"}).notes.empty());
  CHECK(absl::StrJoin(Parsed({"--nodes", "3"}).notes, "\n") == Golden("@one-node-called-number"));
}

TEST_CASE("partitions that can cut nobody off change nothing, and say so") {
  const Words third = {"--nemesis", "partition", "--nodes", "n1,n2,n3", "--partition-kinds", "minority-third,one"};
  CHECK(absl::StrJoin(Parsed(third).notes, "\n") == Golden("@partition-kinds-minority-third"));
  CHECK(absl::StrJoin(Parsed({"--nemesis", "partition", "--nodes", "n1"}).notes, "\n") ==
        Golden("@nemesis-partition-no-effect"));
}

TEST_CASE("consistency models by name") {
  using Names = std::vector<std::string>;
  const auto models = [](const char* given) {
    return Parsed({"--consistency-models", given}).run.consistency_models;
  };
  CHECK(Parsed({}).run.consistency_models == Names{"strict-serializable"});
  CHECK(models("serializable") == Names{"serializable"});
  CHECK(models("read-committed,PL-2.99, causal ,1SR") == Names{"read-committed", "PL-2.99", "causal", "1SR"});
  for (const std::string_view name : ConsistencyModelNames()) CHECK(models(name.data()) == Names{std::string(name)});
  CHECK(std::is_sorted(ConsistencyModelNames().begin(), ConsistencyModelNames().end()));
}

TEST_CASE("the node's environment is whole and its own") {
  setenv("GYRE_TEST_VARIABLE", "from here", 1);
  setenv("LD_LIBRARY_PATH", "/x", 1);
  const RunConfig run = Parsed({"--env", "B=2=3", "--env", "GYRE_TEST_VARIABLE", "--env", "USER=me"}).run;
  unsetenv("LD_LIBRARY_PATH");
  const std::vector<std::pair<std::string, std::string>> expected = {
      {"ANTITHESIS_SDK_LOCAL_OUTPUT", "/tmp/gyre-node/.assertions.jsonl"},
      {"B", "2=3"},
      {"GYRE_TEST_VARIABLE", "from here"},
      {"HOME", "/tmp/gyre-node"},
      {"LANG", "C.UTF-8"},
      {"LD_LIBRARY_PATH", "/x"},
      {"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
      {"TMPDIR", "/tmp/gyre-node"},
      {"TZ", "UTC"},
      {"USER", "me"}};
  CHECK(run.program.env == expected);
  // The caller's own, where it is asked for.
  const RunConfig extended = Parsed({"--env", "PATH"}).run;
  CHECK(std::count(extended.program.env.begin(), extended.program.env.end(),
                   std::pair<std::string, std::string>("PATH", getenv("PATH"))) == 1);
}

TEST_CASE("nodes may run programs of their own") {
  const RunConfig run =
      Parsed({"--node", "n2,n4=A=1 /bin/sh -c 'exec \"$0\"' a\\ b \"\"", "--node", "n3=/bin/cat"}).run;
  REQUIRE(ProgramsOf(run).size() == 3);  // n3 has that of --bin
  const Program& own = *run.nodes[1].program;
  CHECK(own == *run.nodes[3].program);
  CHECK(own.bin == "/bin/sh");
  CHECK(own.args == std::vector<std::string>{"-c", "exec \"$0\"", "a b", ""});
  CHECK(own.env.size() == run.program.env.size() + 1);
  const std::vector<NodeSpec> nodes = NodesOf(run);
  REQUIRE(nodes.size() == 5);
  CHECK(nodes[0].program == run.program);
  CHECK(nodes[3].program == own);

  const absl::StatusOr<RunConfig> again = ConfigFromJson(*ParseJson(ConfigToJson(run).Dump()));
  REQUIRE_MESSAGE(again.ok(), std::string(again.status().message()));
  for (size_t i = 0; i < run.nodes.size(); ++i) CHECK(again->nodes[i].program == run.nodes[i].program);
  CHECK(ConfigToJson(Parsed({}).run).Find("programs") == nullptr);

  // Where each node has its own, no --bin is needed.
  const Words words = {"-w", "echo", "--nodes", "a,b", "--node", "a=/bin/cat", "--node", "b=/bin/sh"};
  absl::StatusOr<CommandLine<RunOptions>> line = ParseCommandLine<RunOptions>("test", words);
  REQUIRE(line.ok());
  REQUIRE(ResolveRun(&*line, &line->options).ok());
  CHECK(line->options.config.program.bin == "/bin/cat");
  CHECK(ProgramsOf(line->options.config).size() == 2);
}

TEST_CASE("bad command lines, in full text") {
  std::string text;
  const Words with_program = {"-w", "echo", "--bin", "/bin/cat"};
  const std::vector<Words> additions = {
      {"--availability", "most"},
      {"--availability", "1.5"},
      {"--concurrency", "many"},
      {"--concurrency", "0"},
      {"--concurrency", "2000000"},
      {"--consistency-models", "serialisable"},
      {"--consistency-models", "read-committed,strong-session-PL-3"},
      {"--consistency-models", "serializable,"},
      {"--consistency-models", "SI"},
      {"--cpus", "0"},
      {"--cpus", "65"},
      {"--env", "=x"},
      {"--env", "GYRE_UNSET_VARIABLE"},
      {"--fault-targets", "old"},
      {"--key-count", "0"},
      {"--key-count", "1000001"},
      {"--key-dist", "zipf"},
      {"--key-dist-base", "1"},
      {"--latency", "-1"},
      {"--latency", "1e3"},
      {"--latency-dist", "normal"},
      {"--leave-db-running"},
      {"--logging-json"},
      {"--max-line", "0"},
      {"--max-txn-length", "0"},
      {"--max-txn-length", "10001"},
      {"--max-writes-per-key", "0"},
      {"--nemesis", "kill,melt"},
      {"--nemesis-interval", "soon"},
      {"--nemesis-interval", "999us"},
      {"--node", "c7"},
      {"--node", "lin-kv"},
      {"--node", "a/b"},
      {"--node", "\x1b[2J"},
      {"--node", "n3=/nonexistent --compat"},
      {"--node", "n3="},
      {"--node", "n3=/bin/cat 'x"},
      {"--node", "n1,n3=/bin/cat", "--node", "n3=/bin/sh"},
      {"--node", "n9=/bin/cat"},
      {"--node-count", "0"},
      {"--node-count", "200000"},
      {"--nodes", "a,b,a"},
      {"--nodes", "a,,b"},
      {"--nodes-file", "/nonexistent"},
      {"--p-loss", "2"},
      {"--partition-kinds", "one,half"},
      {"--parity", "jepsen"},
      {"--rate"},
      {"--rate", "fast"},
      {"--rate", "0.0000000001"},
      {"--rte", "5"},
      {"--restart-files", "some"},
      {"--seed", "-5"},
      {"--ssh-private-key", "x"},
      {"--test-count", "0"},
      {"--topology", "ring"},
      {"--username", "root"},
      {"--what-is-this"},
      {"stray"},
      {"-x"},
  };
  for (const Words& addition : additions) {
    Words words = with_program;
    words.insert(words.end(), addition.begin(), addition.end());
    text += "$ gyre test ...";
    for (const std::string& word : addition) text += " " + EscapeForTerminal(ShellWord(word));
    text += "\n" + Refusal(words) + "\n\n";
  }
  CheckGolden("bad-options.txt", text);
}

TEST_CASE("programs and workloads that are not there, in full text") {
  const TemporaryDirectory directory;
  REQUIRE(WriteFileAtomically(directory.path() + "/plain", "text").ok());
  const std::string text = Concat(Refusal({}), "\n", Refusal({"-w", "lin-kv"}), "\n", Refusal({"-w", "ekko"}), "\n",
                                  Refusal({"-w", "echo"}), "\n", Refusal({"-w", "echo", "--bin", "/nonexistent/node"}),
                                  "\n", Refusal({"-w", "echo", "--bin", "/usr"}), "\n");
  CheckGolden("bad-programs.txt", text);
  CHECK(absl::StrContains(Refusal({"-w", "echo", "--bin", directory.path() + "/plain"}), "chmod +x"));
  const std::string nowhere = Refusal({"-w", "echo", "--bin", "gyre-no-such-program"});
  CHECK_MESSAGE(absl::StrContains(nowhere, "PATH"), nowhere);
}

TEST_CASE("run.json's config reads back equal") {
  ParsedRun line = Parsed({"--latency",
                             "0.5",
                             "--latency-dist",
                             "uniform",
                             "--rate",
                             "12.5",
                             "--nodes",
                             "a,b",
                             "--concurrency",
                             "3n",
                             "--availability",
                             "0.9",
                             "--nemesis",
                             "pause,kill,partition,kill",
                             "--restart-files",
                             "either",
                             "--nemesis-interval",
                             "2.5",
                             "--partition-kinds",
                             "one,bridge",
                             "--crash-at",
                             "call",
                             "--disk",
                             "posix",
                             "--disk-faults",
                             "slow,full",
                             "--p-loss",
                             "0.01",
                             "--env",
                             "X=a,b=c",
                             "--parity",
                             "maelstrom",
                             "--max-files",
                             "7",
                             "--service-time",
                             "70us",
                             "--topology",
                             "total",
                             "--consistency-models",
                             "read-atomic,PL-2.99",
                             "--key-count",
                             "7",
                             "--key-dist",
                             "uniform",
                             "--max-txn-length",
                             "9",
                             "--",
                             "one",
                             "two words",
                             "--three"});
  line.run.seed = UINT64_MAX;
  ScheduleFaults(&line.run);
  line.run.overrides.push_back({"delay", "00000000000000ff", 77, 12});
  const Json json = ConfigToJson(line.run);
  const absl::StatusOr<RunConfig> again = ConfigFromJson(*ParseJson(json.Dump()));
  REQUIRE_MESSAGE(again.ok(), std::string(again.status().message()));
  CHECK(ConfigToJson(*again).Dump() == json.Dump());
  CHECK(again->program.args == line.run.program.args);
  CHECK(again->program.env == line.run.program.env);
  CHECK(NodeNames(again->nodes) == NodeNames(line.run.nodes));
  CHECK(again->concurrency == 6);
  CHECK(again->nemesis.faults == std::vector<std::string>{"kill", "partition", "pause"});
  CHECK(again->nemesis.restart_files == "either");
  CHECK(again->nemesis.crash_at == "call");
  CHECK(again->nemesis.disk_faults == std::vector<std::string>{"slow", "full"});
  CHECK(again->disk == "posix");
  CHECK(again->nemesis.interval == Milliseconds(2500));
  CHECK(again->nemesis.partition_kinds == std::vector<std::string>{"one", "bridge"});
  CHECK(again->faults.size() > 10);
  CHECK(again->faults == line.run.faults);
  CHECK(again->seed == UINT64_MAX);
  CHECK(again->network.latency == Microseconds(500));
  CHECK(again->consistency_models == std::vector<std::string>{"read-atomic", "PL-2.99"});
  CHECK(again->txn.key_count == 7);
  CHECK(again->txn.key_dist == "uniform");
  CHECK(again->txn.max_length == 9);
  REQUIRE(again->overrides.size() == 1);
  CHECK(again->overrides[0].value == 77);
}

TEST_CASE("a config that lacks an option has its default, but for what no run can do without") {
  RunConfig run = Parsed({"--rate", "7", "--node-count", "2"}).run;
  run.seed = 3;
  const Json whole = ConfigToJson(run);
  const Json defaults = ConfigToJson(RunConfig());
  for (const auto& [name, value] : whole.AsObject()) {
    CAPTURE(name);
    Json part{Json::Object{}};
    for (const auto& [other, kept] : whole.AsObject()) {
      if (other != name) part.Set(other, kept);
    }
    const absl::StatusOr<RunConfig> config = ConfigFromJson(part);
    if (name == "bin" || name == "seed" || name == "workload") {
      CHECK(std::string(config.status().message()) == Golden("@config-run-json-lacks", {{"name", name}}));
      continue;
    }
    REQUIRE(config.ok());
    const Json* otherwise = defaults.Find(name);
    Json expected = otherwise == nullptr ? part : whole;
    if (otherwise != nullptr) expected.Set(name, *otherwise);
    CHECK(ConfigToJson(*config).Dump() == expected.Dump());
  }
}

TEST_CASE("a config with something wrong is refused, and says where") {
  const Json whole = ConfigToJson(Parsed({}).run);
  const auto refusal = [&](const char* name, Json value) {
    Json wrong = whole;
    wrong.Set(name, std::move(value));
    return std::string(ConfigFromJson(wrong).status().message());
  };
  CHECK(refusal("rate", "fast") == Golden("@config-run-json-wrong"));
  CHECK(refusal("ratio", "1") == Golden("@config-run-json-ratio"));
  CHECK(refusal("store", "x") == Golden("@config-run-json-store"));
}

TEST_CASE("the shell line of a run gives the same run") {
  ParsedRun line =
      Parsed({"--latency", "10", "--node-count", "2", "--env", "X=a b", "--consistency-models",
              "serializable,causal", "--key-dist", "uniform", "--", "-v", "it's"});
  line.run.seed = 7;
  const std::string command = ShellCommand(line.run);
  CHECK(command ==
        "gyre test -w echo --bin /bin/cat --consistency-models serializable,causal --key-dist uniform "
        "--latency 10 --node-count 2 --env 'X=a b' --seed 7 -- -v "
        "'it'\\''s'");
}

}  // namespace
}  // namespace gyre::options_test
