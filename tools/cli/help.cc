// `gyre help`: the commands, and pages of options that several of them have.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/nemesis.h"
#include "tools/cli/all_options.h"
#include "tools/cli/command.h"

namespace gyre {
namespace {

struct PageRow {
  const char* name;
  HelpPage page;
  const char* about;
};
constexpr PageRow kPages[] = {
    {"faults", HelpPage::kFaults,
     "More options (`gyre doc faults` explains these, --faults and --p-loss):"},
    {"limits", HelpPage::kLimits,
     "The machine and the services that nodes see, and the limits of a run. A run reports each limit that it reaches."},
    {"reports", HelpPage::kReports, "Options for extra output during a run, and for extra files."},
    {"sweeps", HelpPage::kSweeps,
     "Options for long sweeps, for resuming a sweep, and for sweeps on many machines.\n\n"
     "To query a --db FILE, use `gyre sweep status FILE`, `gyre sweep failures FILE`, `gyre sweep coverage FILE` or "
     "`gyre sweep show FILE [SEED]`. `gyre merge` joins the parts of a sweep.\n\n"
     "After 100 seeds, a sweep also counts message orders: pairs of message types that a node received one after the "
     "other. More seeds are useful while that number grows. When it stops growing, change the faults, the latency or "
     "the rate."},
};

struct CommandGroup {
  const char* heading;
  const char* names;
};
constexpr CommandGroup kMainGroups[] = {
    {"Find a bug, and prove its fix", "new sweep run replay test"},
    {"Understand a failure", "explain shrink bisect debug serve"},
};
constexpr CommandGroup kOtherGroups[] = {
    {"Look into a run or a history", "journal diff plot check"},
    {"Keep results", "save pack merge"},
    {"Other", "images doc doctor completion version help"},
};

std::string KindsOfFaults() {
  std::string standard;
  std::string others;
  for (const Nemesis& nemesis : Nemeses()) {
    (nemesis.is_standard ? standard : others) +=
        Hanging(absl::StrFormat("  %-13s  ", nemesis.name), nemesis.effect) + "\n";
  }
  return Concat("Any correct system should survive --nemesis standard without an operator:\n", standard,
                "\nAdd others by name, as in --nemesis standard,power:\n", others, "\n");
}

constexpr char kTestFileHelp[] = R"(gyre.toml in the current directory defines named tests. Its keys are the names
of options.

  workload = "lin-kv"        # keys above the first test apply to all tests
  bin = "./server"
  args = ["--level", "3"]    # the arguments after -- on a command line
  env = { LOG = "debug" }
  node-count = 3

  [default]
  nemesis = ["kill"]
  time-budget = 60           # for `gyre sweep` only

  [crashes]
  nemesis = ["kill", "partition"]
  seeds = "1-100"            # for `gyre sweep` only

`gyre test crashes` and `gyre sweep crashes` run one test. Without a name, they
run the test `default`, and `gyre sweep` adds --save. An option on the command
line overrides the file. Environment variables from both places are combined.
)";

constexpr char kServersHelp[] = R"(To test a server that speaks HTTP or its own protocol, write a workload program.
It sends your operations with your client library, and checks the results. These
commands write one with a small sample server, and find that server's bug:

  gyre new python workload
  gyre sweep

--service NAME=COMMAND runs a server or a worker on the node NAME. --setup
creates its first files, and --supervise restarts it when it exits. Bash reads each
command. --service n0,n1,n2=COMMAND runs replicas, and --compose runs
containers. Each node behaves like a separate machine:

  network      localhost is the node itself, so all servers can use the same
               port. Other nodes are reachable by name (n0:8080) if they listen
               on 0.0.0.0. No other host is reachable.
  files        The working directory is private, starts empty, and survives a
               kill. With `--files .` it shows your project. Absolute paths lead
               to this machine's files, except in /tmp, /run and /var.
  environment  Nodes do not inherit your environment variables. --env NAME
               passes one on, and --env NAME=VALUE sets one.

Containers with their own tests need no workload program:

  gyre test --compose compose.yaml

Adapters for etcd, PostgreSQL, Redis and others are installed in
share/gyre/systems.
)";

// The options of a page, of all commands together.
std::string OptionsOf(HelpPage page) {
  std::map<std::string, std::string> lines;  // by option
  for (const AnyCommand* command : Commands()) {
    command->Describe([&](const std::vector<OptionEntry>& entries) {
      for (const OptionEntry& entry : entries) {
        if (entry.spec.page == page) lines.emplace(entry.spec.name, OptionsHelp(entries, {entry.spec.name}));
      }
    });
  }
  std::string text;
  for (const auto& [name, line] : lines) text += line;
  return text;
}

// The options of `gyre test` and `gyre sweep` that no other page has.
std::string RunOptionsPage() {
  std::set<std::string> names;
  std::string text;
  const auto command = [](std::string_view name) {
    return *std::ranges::find_if(Commands(), [&](const AnyCommand* each) { return each->form().name == name; });
  };
  command("test")->Describe([&](const std::vector<OptionEntry>& of_test) {
    command("sweep")->Describe([&](const std::vector<OptionEntry>& of_sweep) {
      std::vector<OptionEntry> entries = of_test;
      entries.insert(entries.end(), of_sweep.begin(), of_sweep.end());
      std::erase_if(entries, [&](const OptionEntry& each) {
        return !each.spec.typed || !names.insert(each.spec.name).second;
      });
      std::ranges::sort(entries, {}, [](const OptionEntry& each) { return std::string_view(each.spec.name); });
      text = OptionsHelp(entries, HelpPage::kCommand);
    });
  });
  return Concat("Options of `gyre test` and `gyre sweep`.\n\n", text,
                "\nMore: `gyre help faults|limits|reports|sweeps`, and `gyre test -w NAME --help` for the options of a "
                "built-in workload.\n");
}

std::string ListOfCommands(absl::Span<const CommandGroup> groups) {
  std::string text;
  for (const CommandGroup& group : groups) {
    text += Concat("\n", group.heading, ":\n");
    for (const absl::string_view name : absl::StrSplit(group.names, ' ')) {
      for (const AnyCommand* command : Commands()) {
        if (name != command->form().name) continue;
        text += Concat(Hanging(absl::StrFormat("  %-10s  ", name), command->form().summary), "\n");
      }
    }
  }
  return text;
}

std::string Overview() {
  const std::string text = R"(gyre runs unmodified programs in a deterministic simulation, injects faults, and
replays any failure from its seed.

Start with what you have:
  a service         gyre new python workload && gyre sweep
  a compose file    gyre new && gyre sweep
  a flaky test      gyre run -- pytest tests/
  a Maelstrom node  gyre test -w echo --bin ./node
)";
  return Concat(text, ListOfCommands(kMainGroups),
                "\nMore help:\n  gyre help commands    all commands, such as save, pack, check and doctor\n"
                "  gyre COMMAND --help\n"
                "  gyre help options|faults|limits|reports|servers|sweeps|gyre.toml\n\n",
                "Exit statuses:\n", Hanging("  ", kExitStatuses), "\n");
}

ExitStatus Help(CommandLine<NoOptions>& line, const Console& console) {
  const std::string topic = line.positional.empty() ? "help" : line.positional[0];
  for (const PageRow& row : kPages) {
    if (topic != row.name) continue;
    console.Print(Concat(row.page == HelpPage::kFaults ? KindsOfFaults() : "", row.about, "\n\n", OptionsOf(row.page)));
    return ExitStatus::kValid;
  }
  for (const auto& [name, text] : {std::pair("gyre.toml", kTestFileHelp), std::pair("servers", kServersHelp)}) {
    if (topic != name) continue;
    console.Print(text);
    return ExitStatus::kValid;
  }
  if (topic == "options") {
    console.Print(RunOptionsPage());
    return ExitStatus::kValid;
  }
  if (topic == "commands") {
    console.Print(ListOfCommands(kMainGroups).substr(1) + ListOfCommands(kOtherGroups));
    return ExitStatus::kValid;
  }
  if (topic == "man") {
    console.PrintLines(ManPage());
    return ExitStatus::kValid;
  }
  if (topic != "help") return RunCommand({topic, "--help"}, console);
  console.Print(Overview());
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kHelp(
    {.name = "help",
     .words = "[COMMAND|TOPIC]",
     .summary = "List the commands, or describe one",
     .about =
         "Lists the commands, or describes one command or topic. The topics are commands, options, faults, limits, "
         "reports, servers, sweeps and gyre.toml. `gyre help man` prints everything as a man page.",
     .example = "gyre help sweep\ngyre help man | man -l -",
     .most = 1,
     .question = "gyre help takes one command or topic, or no argument."},
    Help);

}  // namespace
}  // namespace gyre
