// `gyre sweep`: the command line, and the order of its steps.
#include <algorithm>
#include <optional>
#include <string>

#include "sim/base/input_watch.h"
#include "tools/base/interrupt.h"
#include "tools/cli/command.h"
#include "tools/cli/named_tests.h"
#include "tools/cli/sweep.h"
#include "tools/cli/sweep_queries.h"
#include "tools/workflow/sweep_engine.h"

namespace gyre {
namespace {

ExitStatus RunSweep(CommandLine<SweepOptions>& line, const Console& console) {
  // A query names a file; without one its word may be the name of a test.
  if (!line.positional.empty() && IsQuery(line.positional[0]) &&
      (line.positional.size() > 1 || !WordsOfNamedTest("sweep", line, &line.notes).ok())) {
    return QueryResults(line.positional, console);
  }
  const bool is_unnamed = line.positional.empty() && AsksForNamedTest(line);
  const FoundBy found_by = FoundByOf("sweep", line);
  if (const std::optional<ExitStatus> end = TakeNamedTest("sweep", &line, console)) return *end;
  SweepOptions& options = line.options;
  const bool takes_all_steps = is_unnamed && options.is_whole();
  const bool resumes = !options.seed && !options.seeds && !options.first_seed && options.db.empty();
  options.shrink = options.shrink || takes_all_steps;
  if (const absl::Status status = ResolveSweep(&line); !status.ok()) return Refuse(status, console);
  options.run.config.found_by = found_by;
  options.run.config.found_by.first_seed = options.seeds->first;
  const absl::StatusOr<VariedRuns> runs = VariedRuns::Of("sweep", line);
  if (!runs.ok()) return Refuse(runs.status(), console);
  const absl::StatusOr<std::optional<OldVersion>> old = OldVersionOf(&line);
  if (!old.ok()) return Refuse(old.status(), console);
  for (const std::string& note : line.notes) console.Complain(note);
  CatchInterrupts();
  if (options.engine != "local") {
    // Jobs that start in different hours must agree on --date now, and must not rebuild a program that others run.
    const std::optional<Date>& date = options.run.config.date;
    Words words = date ? AppendOptions(line.typed, {"--date", ShowOption({}, *date).AsString()}) : line.typed;
    if (!options.build.prepare.empty()) words = AppendOptions(words, {"--prepare", "true"});
    const absl::Status status = SweepElsewhere(options, words, console);
    if (!status.ok()) return Refuse(status, console);
  }
  // With --against, only regressions fail.
  const KnownFailures known = takes_all_steps && !old->has_value()
                                  ? KnownFailures::Of(options.run.config, options.pool, console)
                                  : KnownFailures();
  SweepEnd end = takes_all_steps ? RunWithoutFaults(line, known, console) : SweepEnd();
  if (end.status == ExitStatus::kValid) end = SweepSeeds(line, *runs, known, *old, resumes, console);
  end.known = known.files();
  if (options.shrink) ShrinkAndExplain(options, takes_all_steps, console, &end);
  if (!end.known.empty()) end.status = Worst(end.status, ExitStatus::kInvalid);
  if (!end.known.empty() && end.status == ExitStatus::kInvalid && end.first_invalid.empty()) {
    console.Print(
        "\nOnly known failures were found. They can hide other bugs, so fix them, or add --swarm to leave out some "
        "kinds of fault.\n");
  }
  if (!ChangedInput().empty()) end.status = ExitStatus::kUsage;
  if (options.json) console.PrintLines(end.JsonLine());
  return end.status;
}

std::string OtherHelp(const CommandLine<SweepOptions>& line) {
  if (!line.positional.empty() && IsQuery(line.positional[0])) return QueryHelp();
  return std::ranges::count(line.given, "workload") > 0 ? WorkloadHelp("sweep", line.options.run.config.workload) : "";
}

const Subcommand<SweepOptions> kSweepCommand(
    {.name = "sweep",
     .words = "[NAME] [options] [-- ARGS]",
     .summary = "Test many seeds in parallel",
     .about = "Tests many seeds, one simulation per core, and stores each failure. The options come from the command "
              "line, or from the test NAME in gyre.toml.\n\n"
              "Without a NAME or a program, it takes the test `default` through all steps: it runs once without "
              "faults, sweeps until the first new failure, shrinks and explains that failure, and saves it in seeds/.",
     .example = "gyre new python workload && gyre sweep\n"
                "gyre sweep --compose compose.yaml --nemesis partition --seeds 1-100",
     .checks_words = false,
     .main_options = "workload serve compose bin client node-count nemesis time-limit seeds time-budget shrink json"},
    RunSweep, OtherHelp);

}  // namespace
}  // namespace gyre
