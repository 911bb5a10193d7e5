// `gyre test`: Run, then write the store, then print the results.
#include <sys/random.h>

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/host/host.h"
#include "tools/base/interrupt.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/cli/named_tests.h"
#include "tools/explain/hints.h"
#include "tools/explain/results.h"
#include "tools/explain/sweep_report.h"
#include "tools/resolve/run_options.h"
#include "tools/run/fault_schedule.h"
#include "tools/search/sweep/record.h"
#include "tools/search/sweep/sweep_options.h"
#include "tools/search/sweep/varied_runs.h"
#include "tools/store/store.h"
#include "tools/web/plot/plots.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

struct TestOptions {
  RunOptions run;
  BuildOptions build;
  StoreOptions place;
  ReportOptions report;
  VariationOptions variation;
  std::optional<Seed> seed = Option(&seed, {}, {.name = "seed",
                                                .takes = "N",
                                                .help = "Seed, such as 7 or s7 (default: random)"});
  uint64_t test_count = Option(&test_count, 1, {.name = "test-count",
                                                .takes = "N",
                                                .help = "Number of runs, with consecutive seeds",
                                                .min = 1,
                                                .max = kBillion});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
  bool keep_files = Option(&keep_files, false, {.name = "keep-files",
                                                .help = "Store the files that nodes wrote",
                                                .page = HelpPage::kReports});
  bool plots = Option(&plots, false, {.name = "plots",
                                      .help = "Draw the run, like `gyre plot`",
                                      .page = HelpPage::kReports});
  bool log_stderr = Option(&log_stderr, false, {.name = "log-stderr",
                                                .help = "Print what nodes write to stderr",
                                                .page = HelpPage::kReports});
  bool log_net_send = Option(&log_net_send, false, {.name = "log-net-send",
                                                    .help = "Print messages when they are sent",
                                                    .page = HelpPage::kReports});
  bool log_net_recv = Option(&log_net_recv, false, {.name = "log-net-recv",
                                                    .help = "Print messages when they arrive",
                                                    .page = HelpPage::kReports});
};

// Whether a node ended before all had answered init.
bool DiedAtItsStart(const RunResult& result) {
  return result.simulation.reason == EndReason::kSetupFailed &&
         std::any_of(result.simulation.findings.begin(), result.simulation.findings.end(),
                     [](const RunFinding& finding) { return finding.kind == "exit" || finding.kind == "signal"; });
}

// Where the nodes come up with the caller's home and do not without: tried, not guessed. Only where that home cannot
// be written to, which a leaky run may not promise.
std::string HintOfHome(const RunConfig& config, const RunResult& result) {
  const char* home = std::getenv("HOME");
  RunConfig other = config;
  Environment& env = other.program.env;
  const auto variable = std::find_if(env.begin(), env.end(), [](const auto& each) { return each.first == "HOME"; });
  if (!DiedAtItsStart(result) || result.grade != "exact" || home == nullptr || variable == env.end() ||
      variable->second != kNodeDirectory) {
    return "";
  }
  variable->second = home;
  other.time_limit = Milliseconds(1);
  other.faults.clear();
  other.awaits_episodes = false;
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<RunResult> again = Run(other, surroundings);
  if (!again.ok() || again->simulation.reason != EndReason::kCompleted) return "";
  return "Hint: the program needs something in your home directory, but nodes get an empty one. They start if "
         "you add --env HOME.\n";
}

// A seed for a run that was given none: short enough to be typed.
uint64_t DrawSeed() {
  uint32_t seed = 0;
  CHECK(getrandom(&seed, sizeof seed, 0) == sizeof seed);
  return seed;
}

class TestRuns {
 public:
  // `varied` is nullptr unless the seed is a varied one.
  TestRuns(const TestOptions& options, const VariedRuns* varied, const Console& console)
      : options_(options), varied_(varied), console_(console) {}

  // All runs; the worst status.
  ExitStatus RunAll() {
    ExitStatus status = ExitStatus::kValid;
    std::optional<RunSummary> shown;
    SweepReport report(true);
    for (uint64_t i = 0; i < options_.test_count; ++i) {
      RunConfig config = options_.run.config;
      config.seed += i;
      ScheduleFaults(&config);
      if (varied_ != nullptr) config = varied_->At(config.seed);
      const absl::StatusOr<StoredRun> run = RunOne(config);
      if (!run.ok()) {
        console_.Complain(run.status());
        return Worst(status, ExitStatus::kUsage);
      }
      SweepOutcome outcome;
      outcome.seed = config.seed;
      outcome.status = run->status;
      outcome.summary = run->record.result;
      outcome.text = TextOf(*run);
      outcome.replay = HowToReplay(config, run->record.result);
      outcome.command = ShellCommand(config);
      report.Add(outcome);
      if (!shown.has_value() || Worst(status, run->status) != status) shown = run->record.result;
      status = Worst(status, run->status);
      if (run->status == ExitStatus::kInterrupted) break;
    }
    status = Worst(status, Report(report));
    if (options_.json && shown.has_value()) console_.PrintLines(Concat(ToJson(*shown).Dump(), "\n"));
    return status;
  }

 private:
  // In a line: what is wrong with a run.
  static std::string TextOf(const StoredRun& run) {
    return run.status == ExitStatus::kNotReproduced ? run.comparison.text : run.record.result.text;
  }

  // Annotations and JUnit's report, as asked.
  ExitStatus Report(const SweepReport& report) const {
    if (!options_.report.ci.empty()) console_.PrintRaw(report.GithubAnnotations(options_.run.config.workload));
    if (options_.report.junit.empty()) return ExitStatus::kValid;
    const absl::Status written = WriteFileAtomically(options_.report.junit, report.JUnit(options_.run.config.workload));
    if (written.ok()) return ExitStatus::kValid;
    console_.Complain(written);
    return ExitStatus::kUsage;
  }

  // One run, stored and printed. Errors are those that keep it from running at all.
  absl::StatusOr<StoredRun> RunOne(const RunConfig& config) {
    console_.Print(FormatStart(config));
    ProgressLine progress(console_);
    const auto draw = [&](const std::string& directory, const StoredRun& run) {
      progress.Clear();
      if (options_.plots) Draw(directory, run);
      return absl::OkStatus();
    };
    absl::StatusOr<StoredRun> run =
        RunAndStore(config, {options_.place.store, true, draw},
                    {.surroundings = SurroundingsFor(config, &progress), .doublecheck = options_.run.doublecheck});
    progress.Clear();
    if (!run.ok()) return run;
    if (!run->files.ok()) console_.Complain(run->files);
    // The link leads to the next run soon, if there is one.
    const bool stays = config.seed - options_.run.config.seed + 1 == options_.test_count;
    const std::string name = stays ? ShortNameOf(options_.place.store, run->record.result.store) : "";
    console_.Print(FormatResults(run->record.config, run->result, run->record.result, run->comparison, console_.colour,
                                 {name, "", "", run->picture}));
    const std::string tried = HintOfHome(config, run->result);
    console_.Print(tried.empty() ? HintFor(run->record.config, run->result, run->record.result.store) : tried);
    return run;
  }

  RunSurroundings SurroundingsFor(const RunConfig& config, ProgressLine* progress) {
    RunSurroundings surroundings;
    surroundings.keep_files = options_.keep_files;
    surroundings.log_stderr = options_.log_stderr;
    surroundings.log_net_send = options_.log_net_send;
    surroundings.log_net_recv = options_.log_net_recv;
    surroundings.command = ShellCommand(config);
    surroundings.progress = [progress](const Progress& now) { progress->Update(now); };
    surroundings.console = [this, progress](std::string_view text) {
      progress->Clear();
      const std::string safe = WithoutWorkflowCommands(Concat(EscapeForTerminal(text), "\n"));
      std::fwrite(safe.data(), 1, safe.size(), console_.err);
    };
    surroundings.interrupted = InterruptFlag();
    return surroundings;
  }

  // Pictures that cannot be drawn cost a sentence.
  void Draw(const std::string& directory, const StoredRun& run) {
    PlotOptions options;
    options.messages.wording = WordingOf(run.record.config);
    const auto drawn = DrawPlots(directory, run.result.simulation.history, options);
    if (!drawn.ok()) console_.Complain(Concat("Could not draw all plots: ", drawn.status().message(), "."));
  }

  const TestOptions& options_;
  const VariedRuns* const varied_;
  const Console& console_;
};

// For a seed without the "s" of a sweep. `typed`: the options of the command line itself, without those of gyre.toml.
void NotePlainSeed(const TestOptions& options, const std::vector<std::string>& typed, std::vector<std::string>* notes) {
  const uint64_t seed = options.run.config.seed;
  for (const std::string& name : typed) {
    if (name == "vary" || name == "swarm")
      notes->push_back(Concat("--", name, " has no effect: it needs --seed s", seed));
  }
  if (options.seed.has_value() && WasVariedBySweep(options.place.store, options.run.config)) {
    notes->push_back(Concat("--seed ", seed, " differs from the run in your sweep, which also varied load and latency. "
                            "To reproduce that run, use --seed s", seed));
  }
}

ExitStatus Test(CommandLine<TestOptions>& line, const Console& console) {
  const std::vector<std::string> typed = line.given;
  const FoundBy found_by = FoundByOf("test", line);
  if (const std::optional<ExitStatus> end = TakeNamedTest("test", &line, console)) return *end;
  TestOptions& options = line.options;
  absl::Status resolved = RunPrepareCommand(options.build.prepare);
  if (resolved.ok()) resolved = ResolveRun(&line, &options.run, options.place.store);
  if (!resolved.ok()) return Refuse(resolved, console);
  options.run.config.seed = options.seed.has_value() ? options.seed->number : DrawSeed();
  options.run.config.found_by = found_by;
  std::optional<VariedRuns> varied;
  if (options.seed.has_value() && options.seed->is_varied) {
    absl::StatusOr<VariedRuns> runs = VariedRuns::Of("test", line);
    if (!runs.ok()) return Refuse(runs.status(), console);
    varied = *std::move(runs);
  } else {
    NotePlainSeed(options, typed, &line.notes);
  }
  for (const std::string& note : line.notes) console.Complain(note);
  CatchInterrupts();
  return TestRuns(options, varied.has_value() ? &*varied : nullptr, console).RunAll();
}

const Subcommand<TestOptions> kTestCommand(
    {.name = "test",
     .words = "[NAME] [options] [-- ARGS]",
     .summary = "Run a program as the nodes of a distributed system, and check it",
     .about = "Runs one seed of a distributed system in virtual time, and checks what its clients saw. The options "
              "come from the command line, or from the test NAME in gyre.toml. Times take the unit shown, or a "
              "suffix: 50us, 10ms, 2s.",
     .example = "gyre test -w ./seats.py --service app='./seatd.py 8000' --nemesis kill\n"
                "gyre test -w broadcast --bin ./flood --node-count 25 --latency 10",
     .checks_words = false,
     .main_options = "workload serve compose bin client node-count nemesis time-limit rate latency seed json"},
    Test, [](const CommandLine<TestOptions>& line) {
      const bool has_workload = std::ranges::count(line.given, "workload") > 0;
      return has_workload ? WorkloadHelp("test", line.options.run.config.workload) : "";
    });

}  // namespace
}  // namespace gyre
