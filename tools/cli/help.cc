// `gyre help`: the commands, and pages of options that several of them have.
#include <algorithm>
#include <map>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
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
     "How faults are chosen, beside --nemesis, --nemesis-interval, --faults and --p-loss of `gyre test --help`."},
    {"limits", HelpPage::kLimits, "Limits of nodes and runs. A run that reaches one reports it."},
    {"reports", HelpPage::kReports, "What to print during a run, and what to keep beside its results."},
    {"sweeps", HelpPage::kSweeps,
     "Sweeps that take long, are resumed, or run on many machines. `gyre sweep status FILE`,\n"
     "`gyre sweep failures FILE`, `gyre sweep coverage FILE` and `gyre sweep show FILE [SEED]`\n"
     "print what --db FILE holds; `gyre merge` joins the parts of a sweep.\n\n"
     "After 100 seeds a sweep also prints in how many orders nodes received messages: how many pairs\n"
     "of types came directly one after the other. While there are new ones, more seeds are worth\n"
     "running. When there are none, change the faults, the latency or the rate."},
};

constexpr char kTestFileHelp[] = R"(gyre.toml in the current directory has named tests. Its keys are the options' names.

  workload = "lin-kv"             # above the first test: for all of them
  bin = "./server"
  args = ["--level", "3"]         # what follows -- on a command line
  env = { LOG = "debug" }
  node-count = 3

  [calm]
  time-limit = 10

  [crashes]
  nemesis = ["kill", "partition"]
  seeds = "1-100"                 # `gyre test` leaves out what only a sweep has

`gyre test` lists them. `gyre test calm` and `gyre sweep crashes` run one. Options that you type
replace those of the file, but variables add up.
)";

constexpr char kServersHelp[] =
    R"(gyre's clients write requests to the stdin of a node. A server that speaks HTTP or a protocol of
its own needs an adapter: a short program that starts the server, waits until it works, and passes
each request on. This writes one, with a small server to try it on:

  gyre new python lin-kv --server

Each node is a machine of its own:

  network    localhost is the node itself, so all servers may use the same port. Other nodes are
             reached by their names (n0:8080), if they listen on 0.0.0.0. Nothing else is.
  files      The working directory is private, empty at first, and outlives a kill. --files copies
             files into it. Whole paths lead to this machine's files, but for /tmp, /run and /var.
  variables  None of yours: --env NAME passes one on, --env NAME=VALUE sets one.

Containers need no adapter: gyre test --compose docker-compose.yaml
Adapters for etcd, PostgreSQL, Redis and others are in share/gyre/systems, where gyre is installed.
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

std::string Overview() {
  std::string text =
      "gyre runs your program as the nodes of a distributed system in a deterministic simulation: real,\n"
      "unmodified processes in virtual time. It checks what clients saw, and replays any run from its seed.\n\n";
  for (const AnyCommand* command : Commands()) {
    absl::StrAppendFormat(&text, "  gyre %-10s  %s\n", command->form().name, command->form().summary);
  }
  return text +
         "\nStart with:  gyre test -w echo --bin ./your-program\n"
         "More:        gyre COMMAND --help, gyre help faults, or limits, reports, servers, sweeps, gyre.toml\n\n" +
         Concat("Exit status: ", absl::StrReplaceAll(kExitStatuses, {{" 254", "\n             254"}}), "\n");
}

ExitStatus Help(CommandLine<NoOptions>& line, const Console& console) {
  const std::string topic = line.positional.empty() ? "help" : line.positional[0];
  for (const PageRow& row : kPages) {
    if (topic != row.name) continue;
    console.Print(Concat(row.about, "\n\n", OptionsOf(row.page)));
    return ExitStatus::kValid;
  }
  for (const auto& [name, text] : {std::pair("gyre.toml", kTestFileHelp), std::pair("servers", kServersHelp)}) {
    if (topic != name) continue;
    console.Print(text);
    return ExitStatus::kValid;
  }
  if (topic == "man") {
    console.Print(ManPage());
    return ExitStatus::kValid;
  }
  if (topic != "help") return RunCommand({topic, "--help"}, console);
  console.Print(Overview());
  return ExitStatus::kValid;
}

const Subcommand<NoOptions> kHelp({.name = "help",
                                .words = "[COMMAND|faults|limits|reports|servers|sweeps|gyre.toml|man]",
                                .summary = "List the commands, or describe one",
                                .about = "Lists the commands, or describes one of them or a group of options. To read "
                                         "all of it as a manual page: gyre help man | man -l -",
                                .example = "gyre help sweep",
                                .most = 1,
                                .question = "gyre help takes one command, or none."},
                               Help);

}  // namespace
}  // namespace gyre
