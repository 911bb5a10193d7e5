// `gyre shrink`: of a failing run a smaller one, stored like any other, and its story on one screen.
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/base/decimal.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/cli/shrink.h"
#include "tools/explain/describe.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/sweep_exercise.h"
#include "tools/explain/told_run.h"
#include "tools/run/run_files.h"
#include "tools/search/pauses.h"
#include "tools/search/shrinker.h"
#include "tools/store/recorded.h"
#include "tools/store/store.h"
#include "tools/workflow/report_runs.h"
#include "tools/workflow/stored_run.h"
#include "tools/workflow/why_late.h"

namespace gyre {
namespace {

struct ShrinkOptions {
  SearchOptions search;
  SnapshotOptions snapshots;
  StoreOptions place;
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
  bool no_timeline = Option(&no_timeline, false, {.name = "no-timeline", .help = "Omit the report and next steps"});
};

Json RunSizeToJson(const RunSize& size) {
  return Json::ObjectOf(
      {{"operations", size.operations}, {"faults", size.fault_acts}, {"nodes", size.nodes}, {"time", size.time.ns()}});
}

std::string ThresholdLines(const std::vector<Threshold>& thresholds) {
  std::string lines;
  for (const Threshold& threshold : thresholds) {
    const auto amount = [](Duration time) {
      const std::string seconds = Concat(FormatDuration(Milliseconds(time.ns() / 100'000'000 * 100), Seconds(1)), " s");
      return time < Seconds(1) ? RoughTime(time) : seconds;
    };
    const FaultSize& failing = threshold.failing;
    const std::string rough = failing.size < Seconds(600) ? "" : Concat(" (", RoughTime(failing.size), ")");
    const std::string subject = failing.kind == FaultSize::Kind::kLength
                                    ? Concat("the ", threshold.noun, " lasts ")
                                    : Concat("the clock of ", EscapeForTerminal(failing.node), " jumps ",
                                             threshold.is_backwards ? "back" : "forwards", " by ");
    lines += Concat("Threshold: the run fails if ", subject, amount(failing.size), rough, ", but not with ",
                    amount(threshold.passing), ".\n");
  }
  return lines.empty() ? lines : lines + "\n";
}

std::string ReportOf(const std::string& run) {
  const absl::StatusOr<std::unique_ptr<ToldRun>> told = TellRun(run);
  if (!told.ok() || (*told)->stories.empty()) return Concat(told.status().message(), "\n");
  return ToMarkdown((*told)->stories[0], *(*told)->evidence, {run, ReportRequest::Length::kInline});
}

Json ThresholdsToJson(const std::vector<Threshold>& thresholds) {
  Json::Array all;
  for (const Threshold& threshold : thresholds) {
    const FaultSize& failing = threshold.failing;
    all.push_back(Json::ObjectOf({{"of", failing.kind == FaultSize::Kind::kLength ? "length" : "jump"},
                                  {"fault", threshold.noun},
                                  {"fails_ns", failing.size.ns()},
                                  {"passes_ns", threshold.passing.ns()}}));
  }
  return all;
}

Json TalliesToJson(const std::vector<PassTally>& tallies) {
  Json::Array all;
  for (const auto& [name, runs, successes] : tallies) {
    if (runs > 0) all.push_back(Json::ObjectOf({{"name", name}, {"runs", runs}, {"successes", successes}}));
  }
  return all;
}

class ShrinkRun {
 public:
  ShrinkRun(const CommandLine<ShrinkOptions>& line, const Console& console, ShrinkStep step = {})
      : line_(line), console_(console), step_(std::move(step)) {}

  ExitStatus RunAll() {
    const absl::StatusOr<Recorded> recorded = ReadRecorded(line_.positional[0]);
    if (!recorded.ok()) return Refuse(recorded.status());
    has_failed_ = recorded->record.result.valid == Validity::kInvalid;
    if (absl::Status status = CanStore(recorded->record.config.workload); !status.ok()) return Refuse(status);
    const absl::StatusOr<RunConfig> config = WithSecrets(recorded->record.config);
    if (!config.ok()) return Refuse(config.status());
    if (HasNode(*config, &NodeTraits::is_standalone)) {
      const absl::Status told =
          TellWhyLate(*config, {line_.options.search, line_.options.place.store}, console_).status();
      if (told.ok()) PrintJson(BehindLink(LatestIn(line_.options.place.store)), nullptr);
      return told.ok() ? ExitStatus::kInvalid : Refuse(told);
    }
    // Under other rules a run need not fail as it did: the search is for today's failure.
    const bool same_rules = recorded->record.rules == kRules;
    if (!same_rules) console_.Print(Concat(kOtherRules, ", so it may behave differently now.\n"));
    const auto start = Trials::Clock::now();
    Trials trials(line_.options.search);
    trials.describe = Describe;
    if (uses_snapshots_) trials.ShareStarts(recorded->record.result);
    Shrinker shrinker(*config, &trials);
    shrinker.keeps_subject = step_.keeps_subject;
    trials.progress = [&] {
      const RunSize& size = shrinker.size();
      progress_.ShowOrLog(size.nodes > 0 ? Concat("Shrinking: ", ToString(size), "; ", Counted(trials.runs(), "run"))
                                         : "Repeating the run");
    };
    const absl::Status status = shrinker.Begin(same_rules ? &recorded->record.result : nullptr);
    progress_.Clear();
    if (!is_step() || !console_.terminal) console_.Print(Concat("Shrinking ", ShellWord(line_.positional[0]), "\n"));
    if (status.ok()) shrinker.Shrink();
    progress_.Clear();
    if (absl::IsAborted(status)) {
      console_.Complain(Concat(status.message(), "\nSee what changed: ", ProgramName(), " replay ",
                               ShellWord(line_.positional[0])));
      return ExitStatus::kNotReproduced;
    }
    if (!status.ok()) return Refuse(status);
    const double seconds = std::chrono::duration<double>(Trials::Clock::now() - start).count();
    if (!trials.failure().ok()) {
      console_.Complain(Concat("The search ended early: ", trials.failure().message(), "; this is the best so far."));
    } else if (!shrinker.is_finished()) {
      console_.Print(Interrupted() ? "Interrupted: this is the best so far.\n"
                                   : "The time budget ran out: this is the best so far.\n");
    }
    const RunSize& given = shrinker.original_size();
    console_.Print(ToString(shrinker.size()) +
                   (is_step() ? Concat("; shrunk from ", Counted(given.operations, "operation"), "\n")
                              : absl::StrFormat("\nshrunk from %s, in %s, %.1f s\n", ToString(given),
                                                Counted(trials.runs(), "run"), seconds)));
    const std::optional<ExitStatus> end = Store(shrinker, trials, recorded->store);
    if (end.has_value()) return Worst(*end, StatusOf(trials.failure()));
    console_.Print(kSnapshotDiffers);
    uses_snapshots_ = false;
    return RunAll();
  }

 private:
  bool is_step() const { return step_.on_stored != nullptr; }

  ExitStatus Refuse(const absl::Status& why) const {
    console_.Complain(why);
    if (Interrupted()) return ExitStatus::kInterrupted;
    return has_failed_ && IsPassingRun(why) ? ExitStatus::kNotReproduced : ExitStatus::kUsage;
  }

  // `shrinker` is nullptr for a user's command.
  void PrintJson(const std::string& run, const Shrinker* shrinker) const {
    if (!line_.options.json) return;
    Json json = Json::ObjectOf({{"store", run}, {"before", Json()}, {"after", Json()}});
    if (shrinker != nullptr) {
      json.Set("before", RunSizeToJson(shrinker->original_size()));
      json.Set("after", RunSizeToJson(shrinker->size()));
      json.Set("finished", shrinker->is_finished());
      json.Set("passes", TalliesToJson(shrinker->tallies()));
      if (!shrinker->thresholds.empty()) json.Set("thresholds", ThresholdsToJson(shrinker->thresholds));
    }
    console_.PrintLines(Concat(json.Dump(), "\n"));
  }

  // Asked before the search, which would be for nothing.
  absl::Status CanStore(const std::string& workload) const {
    return StoreEntry::Create(line_.options.place.store, workload).status();
  }

  // For the page of the larger run. That run may lie where nothing can be written, and is no worse without the pointer.
  static void PointToSmaller(const std::string& given, const std::string& path, const RunSize& size) {
    const std::string id = path.substr(path.rfind('/', path.rfind('/') - 1) + 1);
    const Json pointer = Json::ObjectOf({{"id", id}, {"operations", size.operations}, {"faults", size.faults}});
    if (Exists(Concat(given, "/../../", id))) {
      WriteFileAtomically(Concat(given, "/smaller.json"), pointer.Dump()).IgnoreError();
    }
  }

  // Runs the smallest run once more, stores it, and prints its story. `given`: the directory of the larger run, if any.
  // Returns nullopt if a snapshot misled the search.
  std::optional<ExitStatus> Store(const Shrinker& shrinker, const Trials& trials, const std::string& given) {
    const RunConfig config = shrinker.Result();
    absl::StatusOr<StoreEntry> entry = StoreEntry::Create(line_.options.place.store, config.workload);
    if (!entry.ok()) return Refuse(entry.status());
    StoredRunOptions options;
    options.surroundings.directory = entry->path();
    progress_.Show("Storing the smallest run");
    absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    progress_.Clear();
    if (!run.ok()) return Refuse(run.status());
    if (!run->files.ok()) return Refuse(run->files);
    // Trials may skip the end of the run, so their digests can differ from those of this run.
    const bool fails = shrinker.failure().IsIn(run->record.result);
    const bool is_as_tried = fails && WitnessOf(run->result).shown == shrinker.trial().witness.shown;
    if (!is_as_tried && trials.has_shared()) return std::nullopt;
    if (!fails) {
      console_.Complain(
          "The smaller run did not fail again, so it depends on something outside the simulation. Try "
          "`gyre test --doublecheck`.");
      return ExitStatus::kNotReproduced;
    }
    if (shrinker.has_minimal_faults) {
      const absl::Status marked = WriteFileAtomically(Concat(entry->path(), "/", kShrunkFile), "");
      if (!marked.ok()) return Refuse(marked);
    }
    const std::optional<PauseCause> pauses = Interrupted() ? std::nullopt : RemainingPauses(shrinker);
    if (const absl::Status added = pauses ? WritePauses(entry->path(), *pauses) : absl::OkStatus(); !added.ok()) {
      console_.Complain(added);
    }
    const absl::StatusOr<std::string> path = entry->Commit(config.seed);
    if (!path.ok()) return Refuse(path.status());
    if (!given.empty()) PointToSmaller(given, *path, shrinker.size());
    const absl::Status latest = PointLatest(line_.options.place.store, *path);
    if (!latest.ok()) console_.Complain(latest);
    const bool was_interrupted = Interrupted();
    if (is_step()) step_.on_stored(*path);
    // With so little time, the user wants a quick answer.
    if (line_.options.search.time_budget >= Seconds(1) && !was_interrupted) {
      progress_.Show("Comparing the run with runs that pass");
      const absl::Status added = AddReportRuns(shrinker, *path, line_.options.place.store);
      progress_.Clear();
      if (!added.ok()) console_.Complain(added);
    }
    console_.Print(Concat("\n", line_.options.no_timeline ? "" : ReportOf(*path), ThresholdLines(shrinker.thresholds)));
    if (!line_.options.no_timeline && !is_step()) {
      console_.Print(Concat("Keep: ", ProgramName(), " save ", ShellWord(*path), " seeds/NAME.json\n"));
    }
    if (!shrinker.is_finished()) {
      console_.PrintLines(AdviceToContinue(*path, line_.options.place.store, line_.options.search));
    }
    PrintJson(*path, &shrinker);
    return ExitStatus::kInvalid;
  }

  const CommandLine<ShrinkOptions>& line_;
  const Console& console_;
  const ShrinkStep step_;
  bool has_failed_ = false;  // when it was recorded
  StatusLine progress_{console_};
  bool uses_snapshots_ = !line_.options.snapshots.is_off;
};

ExitStatus Shrink(CommandLine<ShrinkOptions>& line, const Console& console) {
  CatchInterrupts();
  return ShrinkRun(line, console).RunAll();
}

const Subcommand<ShrinkOptions> kShrinkCommand(
    {.name = "shrink",
     .words = "[DIR|FILE]",
     .summary = "Find a smaller run that fails the same way, and explain it",
     .about = "Searches for a smaller run with the same failure as the stored run in DIR (default: store/latest) or "
              "the seed file FILE. A smaller run has fewer faults, operations and nodes, less time, and constant "
              "delays. Stores that run and prints its report. After --time-budget or Ctrl-C it keeps the "
              "smallest run found so far.",
     .example = "gyre shrink",
     .takes_run = true,
     .most = 1,
     .question = "Which run? Give a run directory or a seed file: gyre shrink store/latest"},
    Shrink);

}  // namespace

ExitStatus ShrinkWith(const Words& words, const ShrinkStep& step, const Console& console) {
  const absl::StatusOr<CommandLine<ShrinkOptions>> line = ParseCommandLine<ShrinkOptions>("shrink", words);
  return line.ok() ? ShrinkRun(*line, console, step).RunAll() : Refuse(line.status(), console);
}

}  // namespace gyre
