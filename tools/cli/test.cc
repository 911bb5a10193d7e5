// `gyre test`: Run, then write the store, then print the results.
#include <sys/random.h>

#include <algorithm>
#include <optional>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/base/test_file.h"
#include "tools/cli/asked_test.h"
#include "tools/cli/command.h"
#include "tools/explain/results.h"
#include "tools/explain/sweep_report.h"
#include "tools/resolve/run_options.h"
#include "tools/search/sweep/record.h"
#include "tools/search/sweep/resolved_test.h"
#include "tools/store/store.h"
#include "tools/web/plot/plots.h"
#include "tools/workflow/named_tests.h"
#include "tools/workflow/single_run.h"

namespace gyre {
namespace {

// A seed for a run that was given none: short enough to be typed.
uint64_t DrawSeed() {
  uint32_t seed = 0;
  CHECK(getrandom(&seed, sizeof seed, 0) == sizeof seed);
  return seed;
}

RunSurroundings SurroundingsFor(const TestCommandOptions& options, const Console& console, ProgressLine* progress) {
  RunSurroundings surroundings;
  surroundings.keep_files = options.keep_files;
  surroundings.log_stderr = options.log_stderr;
  surroundings.log_net_send = options.log_net_send;
  surroundings.log_net_recv = options.log_net_recv;
  surroundings.progress = [progress](const Progress& now) { progress->Update(now); };
  surroundings.console = [&console, progress](std::string_view text) {
    progress->Clear();
    const std::string safe = WithoutWorkflowCommands(Concat(EscapeForTerminal(text), "\n"));
    std::fwrite(safe.data(), 1, safe.size(), console.err);
  };
  return surroundings;
}

// Pictures that cannot be drawn cost a sentence.
void Draw(const StoredRun& run, const Console& console) {
  PlotOptions options;
  options.messages.wording = WordingOf(run.record.config);
  const auto drawn = DrawPlots(run.record.result.store, run.result.simulation.history, options);
  if (!drawn.ok()) console.Complain(Concat("Could not draw all plots: ", drawn.status().message(), "."));
}

// All runs; the worst status.
ExitStatus RunAndPrint(const ResolvedTest& test, Seed first, const TestCommandOptions& options,
                       const Console& console) {
  ExitStatus status = ExitStatus::kValid;
  std::optional<RunSummary> shown;
  SweepReport report(true, SweepReport::Scope::kSingleRuns);
  for (uint64_t i = 0; i < options.test_count && status != ExitStatus::kInterrupted; ++i) {
    const RunConfig config = test.At({first.number + i, first.is_varied});
    console.Print(FormatStart(config));
    ProgressLine progress(console);
    const absl::StatusOr<StoredRun> run = RunSeed(config, options, SurroundingsFor(options, console, &progress));
    progress.Clear();
    if (absl::IsCancelled(run.status())) return Fail(run.status(), console);
    if (!run.ok()) return Worst(status, Refuse(run.status(), console));
    const RunSummary& summary = run->record.result;
    if (!run->files.ok()) console.Complain(run->files);
    if (options.plots && !summary.store.empty()) Draw(*run, console);
    // The link leads to the next run soon, if there is one.
    const std::string name = i + 1 == options.test_count ? ShortNameOf(options.place.store, summary.store) : "";
    console.Print(FormatResults(run->record.config, run->result, summary, run->comparison, console.colour,
                                {name, "", "", run->picture}));
    console.Print(AdviceFor(config, *run));
    report.Add(OutcomeOf(config, *run));
    if (!shown.has_value() || Worst(status, run->status) != status) shown = summary;
    status = Worst(status, run->status);
  }
  const absl::Status written = report.WriteForCi(options.report, test.config().workload, false, console);
  if (!written.ok()) status = Worst(status, Refuse(written, console));
  if (options.json && shown.has_value()) console.PrintLines(Concat(ToJson(*shown).Dump(), "\n"));
  return status;
}

// `typed` has the options of the command line itself, without those of gyre.toml.
std::vector<std::string> NotesFor(const ResolvedTest& test, Seed seed, const TestCommandOptions& options,
                                  const OtherWords& typed) {
  std::vector<std::string> notes = test.notes();
  const FoundBy& origin = test.spec().origin;
  if (!origin.test.empty() && std::ranges::count(typed.given, "seed") == 0 &&
      !SpecOf(origin).value_or(TestSpec()).ValuesOf("seeds").empty()) {
    notes.insert(notes.begin(), Concat("`gyre test` runs one seed, and ignores `seeds` in ", kTestFile,
                                       ". To run them all: ", ProgramName(), " sweep ", ShellWord(origin.test)));
  }
  if (seed.is_varied) return notes;
  for (const std::string& name : typed.given) {
    if (name == "vary" || name == "swarm")
      notes.push_back(Concat("--", name, " has no effect: it needs --seed s", seed.number));
  }
  RunConfig config = test.config();
  config.seed = seed.number;
  if (options.seed.has_value() && WasVariedBySweep(options.place.store, config)) {
    notes.push_back(Concat("--seed ", seed.number, " differs from the run in your sweep, which also varied load and "
                           "latency. To reproduce that run, use --seed s", seed.number));
  }
  return notes;
}

ExitStatus Test(CommandLine<TestCommandOptions>& typed, const Console& console) {
  const std::optional<TestSpec> spec = AskedTest("test", typed, console);
  if (!spec.has_value()) return ExitStatus::kUsage;
  const absl::StatusOr<CommandLine<TestCommandOptions>> line = spec->Read<TestCommandOptions>();
  const absl::Status prepared = line.ok() ? RunPrepareCommand(line->options.prepare) : line.status();
  const absl::StatusOr<ResolvedTest> test = prepared.ok() ? ResolvedTest::Of(*spec) : prepared;
  if (!test.ok()) return Refuse(test.status(), console);
  const Seed seed = line->options.seed.value_or(Seed{DrawSeed()});
  if (const absl::Status status = seed.is_varied ? test->CheckRanges() : absl::OkStatus(); !status.ok()) {
    return Refuse(status, console);
  }
  for (const std::string& note : NotesFor(*test, seed, line->options, typed)) console.Complain(note);
  CatchInterrupts();
  return RunAndPrint(*test, seed, line->options, console);
}

const Subcommand<TestCommandOptions> kTestCommand(
    {.name = "test",
     .words = "[NAME] [options] [-- ARGS]",
     .summary = "Run a program as the nodes of a distributed system, and check it",
     .about = "Runs one seed of a distributed system in virtual time, and checks what its clients saw. The options "
              "come from the command line, or from the test NAME in gyre.toml. Times take the unit shown, or a "
              "suffix: 50us, 10ms, 2s.",
     .example = "gyre test -w ./seats.py --service app='./seatd.py 8000' --nemesis kill\n"
                "gyre test -w broadcast --bin ./flood --node-count 25 --latency 10",
     .checks_words = false,
     .main_options = "service setup supervise compose bin node-count workload client properties nemesis time-limit "
                     "rate latency seed json"},
    Test, [](const CommandLine<TestCommandOptions>& line) {
      const bool has_workload = std::ranges::count(line.given, "workload") > 0;
      return has_workload ? WorkloadHelp("test", line.options.run.config.workload) : "";
    });

}  // namespace
}  // namespace gyre
