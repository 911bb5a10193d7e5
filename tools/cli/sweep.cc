// `gyre sweep`: the command line, and the order of its steps.
#include <algorithm>
#include <optional>
#include <string>

#include "sim/base/concat.h"
#include "sim/base/input_watch.h"
#include "sim/clients/recovery.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/cli/asked_test.h"
#include "tools/cli/command.h"
#include "tools/cli/explain.h"
#include "tools/cli/shrink.h"
#include "tools/cli/sweep_queries.h"
#include "tools/explain/results.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/sweep_report.h"
#include "tools/workflow/named_tests.h"
#include "tools/workflow/single_run.h"
#include "tools/workflow/sweep_engine.h"
#include "tools/workflow/sweep_seeds.h"

namespace gyre {
namespace {

// Prints why the run without faults keeps the sweep from starting.
SweepEnd EndWithoutFaults(const RunConfig& config, const StoredRun& run, const SweepOptions& options,
                          const Console& console) {
  SweepEnd end{.status = run.status, .stage = "without-faults"};
  const RunSummary& summary = run.record.result;
  const bool is_bug = run.status == ExitStatus::kInvalid && summary.operations > 0;
  if (is_bug) end.first_invalid = summary.store;
  // A stored bug is shrunk next, and gets its report then.
  const bool has_report = !end.first_invalid.empty();
  if (!has_report) {
    console.Print(FormatStart(config) +
                  FormatResults(run.record.config, run.result, summary, run.comparison, console.colour,
                                {ShortNameOf(options.place.store, summary.store), "", "", run.picture}));
  }
  if (const auto reply = summary.coverage.warnings.find(kMalformedReply);
      has_report && reply != summary.coverage.warnings.end()) {
    console.Print(Concat("Warning: ", EscapeForTerminal(reply->second), ".\n"));
  }
  console.Print(AdviceFor(config, run, has_report));
  const SweepOutcome outcome = OutcomeOf(config, run);
  if (run.status == ExitStatus::kInvalid || run.status == ExitStatus::kUnknown) end.AddFailure(outcome);
  SweepReport report(true, SweepReport::Scope::kSingleRuns);
  report.Add(outcome);
  end.obligations = report.obligations();
  const absl::Status written = report.WriteForCi(options.report, config.workload, options.redact, console);
  if (!written.ok()) end.status = Worst(end.status, Refuse(written, console));
  if (is_bug && !has_report) {
    console.Print("\nA run without faults fails. It could not be stored, so the sweep ends without shrinking it.\n");
  } else if (is_bug) {
    console.Print(
        "A run without faults fails, so the sweep did not start. Check that the test describes your system correctly. "
        "If it does, this is a bug.\n");
  } else if (run.status == ExitStatus::kInvalid) {
    console.Print("\nThe system did not start, so neither did the sweep.\n");
  } else if (run.status == ExitStatus::kUnknown) {
    console.Print("\nThis run had no faults and proved nothing, so the sweep did not start.\n");
  }
  return end;
}

// The status is "valid" if the sweep can start.
SweepEnd CheckWithoutFaults(const ResolvedSweep& sweep, const KnownFailures& known, const Console& console) {
  const absl::StatusOr<RunConfig> config = Interrupted() ? absl::CancelledError() : ConfigWithoutFaults(sweep.test);
  const absl::StatusOr<StoredRun> run =
      config.ok() ? RunWithoutFaults(*config, sweep.options, console) : config.status();
  if (!run.ok() || Interrupted()) return {.status = Fail(run.status(), console), .stage = "without-faults"};
  if (!run->files.ok()) console.Complain(run->files);
  if (run->status == ExitStatus::kValid) {
    const std::string errors = ErrorsText(run->record.result.coverage.errors);
    console.Print(Concat(errors.empty() ? "" : Concat("Warning: ", errors, "\n"),
                         "A run without faults is valid. Starting the sweep.\n"));
  } else if (run->status == ExitStatus::kInvalid && !known.FileOf(run->record.result).empty()) {
    console.Print("A run without faults has a known failure. Starting the sweep.\n");
  } else {
    return EndWithoutFaults(*config, *run, sweep.options, console);
  }
  return {};
}

// With --save, the smaller run becomes a regression test. The report comes first, because saving makes many more runs.
void ShrinkFirstFailure(const SweepOptions& options, const Console& console, SweepEnd* end) {
  ShrinkRequest request = {{options.pool, options.shrink_budget}, options.place.store};
  request.keeps_subject = !end->known.empty();  // a new failure must not shrink to a known one
  bool has_optional_fault = false;
  request.on_stored = [&](const ShrunkRun& shrunk) {
    end->shrunk = shrunk.directory;
    has_optional_fault = shrunk.has_optional_fault;
    // The report names the assumption, or shows that there is none.
    const bool is_settled = shrunk.has_minimal_faults || !shrunk.has_optional_fault;
    if (end->is_assumed && is_settled && end->failures.AsObject().size() == 1) end->assumptions.clear();
  };
  end->status = ShrinkAndReport(end->first_invalid, request, console);
  if (end->shrunk.empty()) return ExplainFirstFailure(end->first_invalid, console);
  const std::string run = EscapeForTerminal(ShellWord(end->shrunk));
  if (!options.save) return console.Print(Concat("Replay: ", ProgramName(), " replay ", run, "\n"));
  // A saved failure would keep failing after the user has accepted its assumption.
  console.Print(end->is_assumed && has_optional_fault
                    ? Concat("If this is a bug, keep it: ", ProgramName(), " save ", run, " seeds/NAME.json\n")
                    : SaveAsRegressionTest(options, console, end));
}

SweepEnd TakeSteps(const ResolvedSweep& sweep, const Console& console) {
  const SweepOptions& options = sweep.options;
  // With --against, only regressions fail.
  const KnownFailures known = options.save && !sweep.old.has_value()
                                  ? KnownFailures::Of(sweep.test.config(), options.pool, console)
                                  : KnownFailures();
  for (const std::string& file : known.files())
    console.Print(Concat("Known failure: ", EscapeForTerminal(file), " still fails.\n"));
  SweepEnd end = options.save ? CheckWithoutFaults(sweep, known, console) : SweepEnd();
  if (end.status == ExitStatus::kValid) end = SweepSeeds(sweep, known, console);
  end.known = known.files();
  if (options.shrink && end.status == ExitStatus::kInvalid && !end.first_invalid.empty())
    ShrinkFirstFailure(options, console, &end);
  console.Print(end.assumptions);
  for (const auto& [file, failure] : known.others()) {
    console.Print(EscapeForTerminal(Concat("New failure: ", file, " fails differently: ", NameOf(failure))) + ".\n" +
                  Concat("That run: ", ProgramName(), " replay ", EscapeForTerminal(ShellWord(file)), "\n"));
    end.status = Worst(end.status, ExitStatus::kInvalid);
    end.has_new_bug = true;
  }
  return end;
}

ExitStatus RunSweep(CommandLine<SweepCommandOptions>& typed, const Console& console) {
  // A query names a file; without one its word may be the name of a test.
  if (!typed.positional.empty() && IsQuery(typed.positional[0]) &&
      (typed.positional.size() > 1 || !SpecOf("sweep", typed).ok())) {
    return QueryResults(typed.positional, console);
  }
  const std::optional<TestSpec> spec = AskedTest("sweep", typed, console);
  if (!spec.has_value()) return ExitStatus::kUsage;
  absl::StatusOr<CommandLine<SweepOptions>> line = spec->Read<SweepOptions>();
  if (!line.ok()) return Refuse(line.status(), console);
  SweepOptions& options = line->options;
  if (typed.positional.empty() && !spec->origin.test.empty() && options.is_whole()) options.save = true;
  absl::StatusOr<ResolvedSweep> sweep = ResolveSweep(*spec, options);
  if (!sweep.ok()) return Refuse(sweep.status(), console);
  for (const std::string& note : sweep->notes) console.Complain(note);
  CatchInterrupts();
  if (options.engine != "local") {
    if (const absl::Status status = SweepElsewhere(*sweep, console); !status.ok()) return Refuse(status, console);
  }
  SweepEnd end = TakeSteps(*sweep, console);
  if (!end.known.empty()) end.status = Worst(end.status, ExitStatus::kInvalid);
  if (!end.known.empty() && end.status == ExitStatus::kInvalid && !end.has_new_bug) {
    console.Print(
        "\nOnly known failures were found. They can hide other bugs, so fix them, or add --swarm to leave out some "
        "kinds of fault.\n");
  }
  if (!ChangedInput().empty()) end.status = ExitStatus::kUsage;
  if (options.json) console.PrintLines(end.JsonLine());
  return end.status;
}

std::string OtherHelp(const CommandLine<SweepCommandOptions>& line) {
  if (!line.positional.empty() && IsQuery(line.positional[0])) return QueryHelp();
  return std::ranges::count(line.given, "workload") > 0 ? WorkloadHelp("sweep", line.options.run.config.workload) : "";
}

const Subcommand<SweepCommandOptions> kSweepCommand(
    {.name = "sweep",
     .words = "[NAME] [options] [-- ARGS]",
     .summary = "Test many seeds in parallel",
     .about = "Tests many seeds, one simulation per core, and stores each failure. The options come from the command "
              "line, or from the test NAME in gyre.toml.\n\n"
              "Without a NAME or a program, `gyre sweep` means `gyre sweep default --save`.",
     .example = "gyre new python workload && gyre sweep\n"
                "gyre sweep crashes --save\n"
                "gyre sweep --compose compose.yaml --nemesis partition --seeds 1-100",
     .checks_words = false,
     .main_options = "service setup supervise compose bin node-count workload client properties nemesis time-limit "
                     "seeds time-budget shrink save json"},
    RunSweep, OtherHelp);

}  // namespace
}  // namespace gyre
