#include "tools/cli/sweep_steps.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/cli/named_tests.h"
#include "tools/cli/saved_test.h"
#include "tools/cli/shrink.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/resolve/stack.h"
#include "tools/search/sweep/shared_starts.h"
#include "tools/store/run_record.h"
#include "tools/workflow/coverage_file.h"
#include "tools/workflow/save.h"
#include "tools/workflow/sweep_engine.h"

namespace gyre {
namespace {

Json TextOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

absl::Status ResolveSeeds(SweepOptions* options) {
  if (options->seed.has_value() && options->seeds.has_value()) {
    return absl::InvalidArgumentError("Give --seed or --seeds, not both.");
  }
  if (options->seed.has_value()) options->seeds = {options->seed->number, options->seed->number};
  if (!options->seeds.has_value() && options->time_budget.has_value() && options->is_whole()) {
    options->seeds = {options->first_seed.value_or(1), kLastOfEndlessSweep};
  }
  if (options->seeds.has_value()) return absl::OkStatus();
  return absl::InvalidArgumentError("Which seeds? Give a range with --seeds, for example --seeds 1-1000.");
}

// The seeds of this job, of an array of jobs.
absl::Status TakePart(SweepOptions* options) {
  if (!options->batch.has_value() || options->engine != "local") return absl::OkStatus();
  const absl::StatusOr<SeedRange> part = PartOf(*options->seeds, *options->batch);
  if (part.ok()) options->seeds = *part;
  return part.status();
}

struct CapturedCommand {
  ExitStatus status = ExitStatus::kBug;
  std::string output;
};

// With `shows_stderr`, progress and errors still reach the console.
CapturedCommand RunCaptured(const Words& words, Console console, bool shows_stderr) {
  char* bytes = nullptr;
  size_t size = 0;
  console.out = open_memstream(&bytes, &size);
  CHECK(console.out != nullptr);
  if (!shows_stderr) console.err = console.out;
  console.terminal = console.terminal && shows_stderr;
  const ExitStatus status = RunCommand(words, console);
  CHECK(std::fclose(console.out) == 0);
  const std::unique_ptr<char, void (*)(void*)> owner(bytes, std::free);
  return {status, std::string(bytes, size)};
}

// Returns the lines to print after the report.
std::string SaveAsRegressionTest(const SweepOptions& options, const Console& console, SweepEnd* end) {
  const absl::StatusOr<RunRecord> found = ReadRecord(end->first_invalid);
  if (!found.ok()) return Concat(found.status().message(), "\n");
  // The digest is that of the run before shrinking, which does not depend on the speed of the machine.
  constexpr size_t kDigestCharacters = 8;
  std::string path = Concat(kSeedsDirectory, "/", found->result.failure.anomaly, "-",
                            found->result.digest.substr(0, kDigestCharacters), ".json");
  // One run can have two bugs.
  while (std::ranges::count(end->known, path) > 0) path.insert(path.rfind('.'), "-2");
  SaveOptions save;
  save.regression = true;
  save.pool = options.pool;
  // The user wants a quick answer, and variants of a large run are slow.
  if (TakeInterrupt() || options.shrink_budget < Seconds(1)) save.nearby = 0;
  std::string text = Concat("This failure is already saved as ", EscapeForTerminal(path), ".\n");
  if (!Exists(path)) {
    const absl::StatusOr<SavedSeed> saved = SaveFailure(end->shrunk, path, save, console);
    if (!saved.ok() && !Interrupted()) console.Complain(saved.status());
    text = saved.ok() ? ToString(*saved) : "";
  }
  if (Exists(path)) end->seed_file = path;
  return text;
}

// The sweep has printed the notes about its options. Without the faults, some of the test's notes are wrong.
std::string WithoutNotes(std::string_view output) {
  const size_t start = output.starts_with("gyre: ") ? output.find("\nSeed ") : std::string_view::npos;
  return std::string(start == std::string_view::npos ? output : output.substr(start + 1));
}

// The paragraphs of a test's output that its report lacks.
std::string AdviceIn(std::string_view output) {
  std::string advice;
  bool is_advice = false;
  for (const absl::string_view each : absl::StrSplit(ToAbsl(output), '\n')) {
    const std::string_view line = ToStd(each);
    is_advice = line.starts_with("Hint: ") || line.starts_with("Warning: ") || (is_advice && !line.empty());
    if (is_advice) advice += Concat(line, "\n");
  }
  return advice;
}

void AddLatestFailure(const std::string& store, const RunConfig& sweep, SweepEnd* end) {
  const std::string run = BehindLink(LatestIn(store));
  absl::StatusOr<RunRecord> record = ReadRecord(run);
  if (!record.ok()) return;
  // `gyre test` got the options of the named test, and not its name.
  FoundBy& by = record->config.found_by;
  by.test = sweep.found_by.test;
  by.words = sweep.found_by.words;
  by.definition = sweep.found_by.definition;
  by.without_faults = true;
  record->config.secrets = sweep.secrets;  // with the values to hide in those words
  WriteFileAtomically(Concat(run, "/", kRunRecordFile), ToText(*record)).IgnoreError();
  SweepOutcome outcome;
  outcome.seed = record->config.seed;
  outcome.status = end->status;
  outcome.summary = record->result;
  outcome.summary.store = run;
  outcome.text = record->result.text;
  end->AddFailure(outcome);
}

}  // namespace

void SweepEnd::AddFailure(const SweepOutcome& outcome) {
  const std::string group = GroupOf(outcome);
  const Json* known = failures.Find(group);
  Json failure = known != nullptr ? *known
                                  : Json::ObjectOf({{"group", EndOf(outcome).group},
                                                    {"subject", TextOrNull(outcome.summary.failure.subject)},
                                                    {"count", 0},
                                                    {"seed", ToString(SeedOf(outcome))},
                                                    {"status", static_cast<int>(outcome.status)},
                                                    {"text", outcome.text},
                                                    {"known", TextOrNull(outcome.saved_as)},
                                                    {"store", TextOrNull(outcome.summary.store)}});
  failure.Set("count", failure.Find("count")->AsInt() + 1);
  failures.Set(group, std::move(failure));
}

std::string SweepEnd::JsonLine() const {
  Json::Array groups;
  for (const auto& [group, failure] : failures.AsObject()) groups.push_back(failure);
  const Json json =
      Json::ObjectOf({{"status", static_cast<int>(status)},
                      {"stage", stage},
                      {"failures", std::move(groups)},
                      {"shrunk", TextOrNull(shrunk)},
                      {"seed_file", TextOrNull(first_invalid.empty() && !known.empty() ? known[0] : seed_file)},
                      {"known", Json::Array(known.begin(), known.end())},
                      {"seeds", seeds},
                      {"exercised", exercised}});
  return Concat(json.Dump(), "\n");
}

absl::Status ResolveSweep(CommandLine<SweepOptions>* line) {
  SweepOptions& options = line->options;
  if (absl::Status status = RunPrepareCommand(options.build.prepare); !status.ok()) return status;
  absl::Status status = ResolveRun(line, &options.run, options.place.store);
  if (!options.coverage.empty() && (!options.db.empty() || options.engine != "local")) {
    status.Update(absl::InvalidArgumentError("--coverage needs all seeds to run here; omit --db and --engine."));
  }
  if (options.shrink && !options.is_whole()) {
    status.Update(absl::InvalidArgumentError("--shrink needs all seeds to run here; omit --batch and --engine."));
  }
  if (options.shrink && !options.stop_after.has_value()) options.stop_after = 1;
  status.Update(ResolveSharedStarts(&options, &line->notes));
  status.Update(CheckCoveragePath(options.coverage));
  status.Update(ResolveSeeds(&options));
  return status.ok() ? TakePart(&options) : status;
}

absl::StatusOr<std::optional<OldVersion>> OldVersionOf(CommandLine<SweepOptions>* line) {
  if (!line->options.against.has_value()) return std::nullopt;
  const RunConfig& config = line->options.run.config;
  const std::string& text = *line->options.against;
  absl::StatusOr<OldVersion> old = IsDirectory(text) && !HasContainers(config.nodes)
                                       ? VersionInCheckout(text, config, line->typed)
                                       : OldVersion::Of("--against", text, config);
  if (!old.ok()) return old.status();
  if (HasContainers(config.nodes) && ChangesOfStack(old->In(config), config).empty()) {
    line->notes.emplace_back(
        "--against: both versions have the same images and services. If the new build replaced the old "
        "images, save those first with `docker save`, and add the archive: --against DIR,old.tar");
  }
  return *std::move(old);
}

SweepEnd RunWithoutFaults(const CommandLine<SweepOptions>& line, const KnownFailures& known, const Console& console) {
  Words test =
      AppendOptions(WordsOfTest(WithoutFaultOptions(line.typed), {"json", "prepare", "seed"}), {"--seed", "1"});
  test.insert(test.begin(), "test");
  // A run pins its process to one CPU.
  WorkerPool pool(1, [&](uint64_t /*job*/, int /*core*/) {
    const CapturedCommand done = RunCaptured(test, console, false);
    return Json::ObjectOf({{"status", static_cast<int>(done.status)}, {"output", done.output}}).Dump();
  });
  SweepEnd end{.status = ExitStatus::kInterrupted, .stage = "without-faults"};
  if (const absl::Status started = pool.Start(0); !started.ok()) end.status = Refuse(started, console);
  WorkerPool::Ended ended;
  StatusLine progress(console);
  for (int seconds = 1; !pool.idle() && !Interrupted(); ++seconds) {
    if (!pool.WaitOne(&ended, std::chrono::seconds(1)))
      progress.ShowOrLog(Concat("Running without faults: ", seconds, " s"));
  }
  progress.Clear();
  if (end.status == ExitStatus::kUsage || Interrupted()) return end;
  const absl::StatusOr<Json> result = ParseJson(ended.line);
  end.status = result.ok() ? static_cast<ExitStatus>(result->Find("status")->AsInt()) : ExitStatus::kBug;
  if (end.status == ExitStatus::kValid) {
    const absl::StatusOr<std::string> text = ReadFile(LatestIn(line.options.place.store) + "/results.json");
    const std::string errors = ErrorsText(ErrorsIn(ParseJson(text.value_or("")).value_or(Json())));
    console.Print(Concat(errors.empty() ? "" : Concat("Warning: ", errors, "\n"),
                         "A run without faults is valid. Starting the sweep.\n"));
    return end;
  }
  const absl::StatusOr<RunRecord> record = ReadRecord(BehindLink(LatestIn(line.options.place.store)));
  if (end.status == ExitStatus::kInvalid && record.ok() && !known.FileOf(record->result).empty()) {
    console.Print("A run without faults has a known failure. Starting the sweep.\n");
    return {};
  }
  Console report = console;
  if (end.status == ExitStatus::kUsage) report.out = console.err;
  const bool gets_report = end.status == ExitStatus::kInvalid && record.ok() && record->result.operations > 0;
  if (result.ok()) report.PrintRaw((gets_report ? AdviceIn : WithoutNotes)(result->Find("output")->AsString()));
  if (end.status == ExitStatus::kInvalid || end.status == ExitStatus::kUnknown) {
    AddLatestFailure(line.options.place.store, line.options.run.config, &end);
  }
  if (end.status == ExitStatus::kInvalid && record.ok() && record->result.operations == 0) {
    console.Print("\nThe system did not start, so neither did the sweep.\n");
  } else if (end.status == ExitStatus::kInvalid) {
    console.Print(
        "A run without faults fails, so the sweep did not start. Check that the test describes your system correctly. "
        "If it does, this is a bug.\n");
    end.first_invalid = BehindLink(LatestIn(line.options.place.store));
  } else if (end.status == ExitStatus::kUnknown) {
    console.Print("\nThis run had no faults and proved nothing, so the sweep did not start.\n");
  }
  return end;
}

void ShrinkAndExplain(const SweepOptions& options, bool saves, const Console& console, SweepEnd* end) {
  if (end->status != ExitStatus::kInvalid || end->first_invalid.empty()) return;
  std::string saved;
  // A new failure must not shrink to a known one.
  ShrinkRequest request = {{options.pool, options.shrink_budget}, options.place.store, true, !end->known.empty()};
  request.on_stored = [&](const ShrunkRun& shrunk) {
    const std::string& run = end->shrunk = shrunk.directory;
    saved = saves ? SaveAsRegressionTest(options, console, end)
                  : Concat("Replay: ", ProgramName(), " replay ", EscapeForTerminal(ShellWord(run)), "\n");
  };
  end->status = ShrinkAndReport(end->first_invalid, request, console);
  if (end->shrunk.empty()) RunCommand({"explain", end->first_invalid}, console);
  console.Print(saved);
}

}  // namespace gyre
