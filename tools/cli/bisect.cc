// `gyre bisect`: what made a run fail, or which commit.
#include <algorithm>
#include <cstdio>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/cli/command.h"
#include "tools/commits/commit_report.h"
#include "tools/commits/find_commit.h"
#include "tools/explain/describe.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/cause_words.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/story/report_json.h"
#include "tools/explain/told_run.h"
#include "tools/search/bisector.h"
#include "tools/search/changes.h"
#include "tools/search/pauses.h"
#include "tools/secrets/value_masker.h"
#include "tools/store/recorded.h"
#include "tools/store/seed_file.h"
#include "tools/store/store.h"
#include "tools/workflow/pause_cause.h"
#include "tools/workflow/report_runs.h"
#include "tools/workflow/stored_run.h"

namespace gyre {
namespace {

struct BisectOptions {
  SearchOptions search;
  SnapshotOptions snapshots;
  StoreOptions place;
  bool commits = Option(&commits, false, {.name = "commits", .help = "Find the commit that introduced the failure"});
  std::string prepare = Option(&prepare, "", {.name = "prepare",
                                              .takes = "COMMAND",
                                              .help = "With --commits: build each commit with this command"});
  std::vector<std::string> test_files = Option(&test_files, {}, {.name = "test-files",
                                                                 .takes = "A,B",
                                                                 .help = "With --commits: more files of the test"});
  std::optional<uint64_t> nearby = Option(&nearby, {}, {.name = "nearby",
                                                        .takes = "N",
                                                        .help = "With --commits: variants and fresh seeds for a parent",
                                                        .max = 100'000});
  bool json = Option(&json, false, {.name = "json", .help = "Print the result as JSON on the last line"});
};

class BisectRun {
 public:
  BisectRun(const CommandLine<BisectOptions>& line, const Console& console) : line_(line), console_(console) {}

  ExitStatus RunAll() {
    const absl::StatusOr<Recorded> recorded = ReadRecorded(line_.positional[0]);
    if (!recorded.ok()) return Refuse(recorded.status());
    has_failed_ = recorded->record.result.valid == Validity::kInvalid;
    const absl::StatusOr<RunConfig> runnable = WithSecrets(recorded->record.config);
    if (!runnable.ok()) return Refuse(runnable.status());
    const RunConfig& config = *runnable;
    if (const std::optional<ExitStatus> end = BisectPauses(config)) return *end;
    // The search would be for nothing.
    const absl::Status can_store = StoreEntry::Create(line_.options.place.store, config.workload).status();
    if (!can_store.ok()) return Refuse(can_store);
    // Under other rules a run need not fail as it did: the search is for today's failure.
    const bool same_rules = recorded->record.rules == kRules;
    if (!same_rules) console_.Print(Concat(kOtherRules, ", so it may behave differently now.\n"));
    const auto start = Trials::Clock::now();
    Trials trials(line_.options.search);
    trials.describe = Describe;
    if (uses_snapshots_) trials.ShareStarts(recorded->record.result);
    Bisector bisector(config, &trials);
    trials.progress = [&] {
      progress_.Show(Concat("Looking for what the failure needs: ", Counted(trials.runs(), "run")));
    };
    const absl::Status status = bisector.Begin(same_rules ? &recorded->record.result : nullptr);
    progress_.Clear();
    if (absl::IsAborted(status)) {
      console_.Complain(
          Concat(status.message(), "\nSee what changed: ", ProgramName(), " replay ", ShellWord(line_.positional[0])));
      return ExitStatus::kNotReproduced;
    }
    if (!status.ok()) return Refuse(status);
    // The files of a run that does something else today say nothing about this failure.
    const std::string given = recorded->record.result.digest == bisector.failure().digest ? recorded->store : "";
    TestFaults(config, given, &bisector, &trials);
    bisector.FindBounds();
    progress_.Clear();
    if (!trials.failure().ok()) {
      console_.Complain(Concat("The search ended early: ", trials.failure().message(), "."));
    } else if (Interrupted() || trials.stopped()) {
      console_.Print(Interrupted() ? "Interrupted: the search is incomplete.\n"
                                   : "The time budget ran out: the search is incomplete.\n");
    }
    if (trials.stopped() && trials.failure().ok() && !Interrupted()) console_.Print(BusyMachineNote());
    const std::optional<ExitStatus> end = Conclude(bisector, config, given, trials);
    if (!end.has_value()) {
      console_.Print(kSnapshotDiffers);
      uses_snapshots_ = false;
      return RunAll();
    }
    console_.Print(absl::StrFormat("\n%s, %.1f s\n", Counted(trials.runs(), "run"),
                                   std::chrono::duration<double>(Trials::Clock::now() - start).count()));
    PrintEnd(bisector.cause());
    return Interrupted() ? ExitStatus::kInterrupted : Worst(*end, StatusOf(trials.failure()));
  }

 private:
  // Returns nullopt if the run is that of a cluster, and pauses do not explain its failure.
  std::optional<ExitStatus> BisectPauses(const RunConfig& config) {
    const bool may_pause = config.thread_schedule == kLateSchedule || config.thread_schedule == kBriefSchedule;
    if (!may_pause || std::exchange(has_tried_pauses_, true)) return std::nullopt;
    const std::string& store = line_.options.place.store;
    const absl::StatusOr<StoredCause> found = FindPauseCause(config, {line_.options.search, store}, console_);
    if (absl::IsNotFound(found.status())) return std::nullopt;
    if (const absl::Status status = PrintPauseCause(found, store, console_); !status.ok()) return Refuse(status);
    failing_run_ = *found->run;
    PrintEnd(found->cause);
    return ExitStatus::kValid;
  }

  // `given` is the directory of the run, or empty.
  void TestFaults(const RunConfig& config, const std::string& given, Bisector* bisector, Trials* trials) {
    const RunSummary& failure = bisector->failure();
    console_.Print(Concat(failure.failure.anomaly, ": ", EscapeForTerminal(failure.text), "\n\n"));
    std::fflush(console_.out);
    const std::optional<Removal> needed = bisector->FindNeededFaults();
    progress_.Clear();
    console_.Print(NeededFaultsInWords(bisector->cause()));
    std::fflush(console_.out);
    if (!needed.has_value()) return;
    absl::Status stored;
    const std::optional<FailureWindow> window = ExamineFault(
        {config, *needed, FailureGate::Of(failure).AtAnyTime(), given}, line_.options.place.store, trials, &stored);
    progress_.Clear();
    if (!stored.ok()) console_.Complain(stored);
    if (!window.has_value()) return;
    window_ = InWords(*window);
    console_.PrintLines(Concat(
        Painted(Paint::kStrong, Hanging("Window: ", window_.AsString(), console_.columns), console_.colour), "\n\n"));
    std::fflush(console_.out);
  }

  void PrintEnd(const Cause& cause) const {
    console_.Print(Concat("Find the commit: ", ProgramName(), " bisect ", ShellWord(place_), " --commits\n"));
    if (!line_.options.json) return;
    Json json = CauseReportToJson(cause);
    json.Set("decision", decision_);
    json.Set("bounds", bounds_);
    json.Set("certain_ns", certain_);
    json.Set("window", window_);
    json.Set("failing_run", failing_run_);
    json.Set("passing_run", passing_run_);
    console_.PrintLines(Concat(json.Dump(), "\n"));
  }

  ExitStatus Refuse(const absl::Status& why) const {
    console_.Complain(why);
    if (Interrupted()) return ExitStatus::kInterrupted;
    return has_failed_ && IsPassingRun(why) ? ExitStatus::kNotReproduced : ExitStatus::kUsage;
  }

  // `run` is the directory of the reduced run.
  void PrintItems(const Bisector& bisector, const std::string& run) {
    if (const auto told = TellRun(run); told.ok() && !(*told)->stories.empty()) {
      const Story& story = (*told)->stories[0];
      console_.Print(Concat(bisector.shrinker() ? "\nIn a shrunk run: " + story.headline.text + "\n" : "", "\n",
                            MomentsInMarkdown(story)));
    }
    std::string lines;
    for (const ItemBounds& item : bisector.bounds()) {
      lines += Concat("- ", ToString(item), "\n");
      bounds_.push_back(Json::ObjectOf({{"time", item.at.ns()},
                                        {"text", ToString(item)},
                                        {"min_ns", item.has_low ? Json(item.low.ns()) : Json()},
                                        {"max_ns", item.has_high ? Json(item.high.ns()) : Json()}}));
    }
    if (!lines.empty()) console_.Print(Concat("The run fails if\n", lines, "\n"));
    if (!bisector.certain().has_value()) return;
    certain_ = bisector.certain()->to.ns();
    console_.Print(Concat(CertaintySentence(*bisector.certain()), "\n\n"));
  }

  // Stores the failing run and the passing one. Returns nullopt if a snapshot misled the search.
  std::optional<ExitStatus> Conclude(const Bisector& bisector, const RunConfig& config, const std::string& given,
                                     const Trials& trials) {
    const std::optional<RunWithoutItem>& without = bisector.passing();
    const std::optional<Shrinker>& shrinker = bisector.shrinker();
    if (!without.has_value() && !bisector.certain().has_value() && bisector.bounds().empty()) {
      const bool has_begun = bisector.failure().operations > 0;
      console_.Print(has_begun ? "Found no cause.\n" : "The run fails before its first operation.\n");
      Keep(bisector.cause(), given);
      return ExitStatus::kUnknown;
    }
    const bool is_given = !shrinker.has_value() && !given.empty();
    const RunConfig own = shrinker.has_value() ? shrinker->Result() : config;
    // The shrinker may have tried the failing run only without its end, so its digests can be new.
    const auto still_fails = [&](const RunSummary& run) {
      return run.valid == Validity::kInvalid || trials.IsConfirmedBy(run);
    };
    const auto is_as_tried = [&](const RunSummary& run) { return trials.IsConfirmedBy(run); };
    const absl::StatusOr<std::string> failing = is_given ? given : Store(own, still_fails);
    const absl::StatusOr<std::string> passing = failing.ok() && without ? Store(without->config, is_as_tried) : failing;
    if (absl::IsAborted(passing.status())) return std::nullopt;
    Keep(bisector.cause(), given);
    if (!passing.ok()) {
      console_.Complain(passing.status());
      return ExitStatus::kValid;
    }
    if (!is_given && !shrinker.has_value()) Keep(bisector.cause(), *failing);
    if (shrinker.has_value()) WriteTestedItems(*failing, *shrinker).IgnoreError();
    if (IsReduced(own)) PrintItems(bisector, *failing);
    failing_run_ = *failing;
    if (!is_given) console_.Print(Concat("Failing run: ", ShellWord(*failing), "\n"));
    if (without.has_value()) {
      passing_run_ = *passing;
      decision_ = without->item;
      console_.PrintLines(Concat("Passing run without ", without->item, ": ", ShellWord(*passing), "\n\nCompare: ",
                                 ProgramName(), " diff ", ShellWord(*failing), " ", ShellWord(*passing), "\n"));
    }
    console_.Print(Concat("Explain: ", ProgramName(), " explain ", ShellWord(*failing), "\n"));
    return ExitStatus::kValid;
  }

  // A search that had time for no fault leaves the stored answer alone.
  void Keep(const Cause& cause, const std::string& directory) const {
    if (directory.empty() || NeededFaultsInWords(cause).empty()) return;
    if (const absl::Status written = WriteCause(directory, cause); !written.ok()) console_.Complain(written);
  }

  // The error is "aborted" if the result is not the expected one.
  absl::StatusOr<std::string> Store(const RunConfig& config,
                                    absl::FunctionRef<bool(const RunSummary&)> is_expected) const {
    const auto check = [&](const std::string&, const StoredRun& run) {
      return is_expected(run.record.result) ? absl::OkStatus() : absl::AbortedError("");
    };
    return DirectoryOf(RunAndStore(config, {line_.options.place.store, false, check}));
  }

  const CommandLine<BisectOptions>& line_;
  const Console& console_;
  const std::string place_ = BehindLink(line_.positional[0]);  // the search may move store/latest
  bool has_failed_ = false;  // when it was recorded
  StatusLine progress_{console_};
  bool has_tried_pauses_ = false;
  bool uses_snapshots_ = !line_.options.snapshots.is_off;
  Json::Array bounds_;
  Json certain_;
  Json decision_;
  Json window_;       // a sentence, or null
  Json failing_run_;  // paths, or null
  Json passing_run_;
};

bool IsGiven(const OtherWords& line, std::string_view option) { return std::ranges::count(line.given, option) > 0; }

ExitStatus BisectCommits(const CommandLine<BisectOptions>& line, const Console& console) {
  const BisectOptions& options = line.options;
  Words words = line.positional;
  // The range may come first, or alone.
  const bool is_range = !Exists(words[0]) && !words[0].ends_with(".json") && !words[0].starts_with("../");
  if (words.size() == 1 && is_range) words.insert(words.begin(), LatestIn(options.place.store));
  if (is_range && Exists(words[1]) && line.positional.size() == 2) std::swap(words[0], words[1]);
  if (words.size() == 2 && words[1].ends_with(".json")) {
    return Refuse(absl::InvalidArgumentError("Each seed file may have its own commit, so give only one."), console);
  }
  CommitRequest request = {.test = {words[0], options.prepare, options.nearby, options.search.pool},
                           .range = words.size() > 1 ? words[1] : "",
                           .test_files = options.test_files};
  const std::chrono::nanoseconds budget(options.search.time_budget.ns());
  if (IsGiven(line, "time-budget")) request.test.deadline = std::chrono::steady_clock::now() + budget;
  const absl::StatusOr<FoundCommit> found = FindCommit(request, console);
  if (!found.ok()) return Fail(found.status(), console);
  std::string command = Concat(ProgramName(), " bisect ", ShellWord(words[0]));
  for (const OptionSetting& setting : line.settings) {
    for (const std::string& word : setting.words) command += word == "--commits" ? "" : " " + ShellWord(word);
  }
  MaskerOf(CallersSecrets()).Mask(&command);
  PrintFoundCommit(*found, command + " --commits", console);
  if (options.json) console.PrintLines(Concat(ToJson(*found).Dump(), "\n"));
  if (Interrupted()) return StatusOfInterrupt();
  return AnswerOf(found->range) == CommitAnswer::kCommit ? ExitStatus::kValid : ExitStatus::kUnknown;
}

ExitStatus Bisect(CommandLine<BisectOptions>& line, const Console& console) {
  CatchInterrupts();
  if (line.options.commits) return BisectCommits(line, console);
  if (line.positional.size() > 1) {
    return Refuse(absl::InvalidArgumentError("Give one run. For a range of commits, add --commits."), console);
  }
  for (const char* option : {"prepare", "test-files", "nearby"}) {
    if (!IsGiven(line, option)) continue;
    return Refuse(absl::InvalidArgumentError(Concat("--", option, " needs --commits.")), console);
  }
  return BisectRun(line, console).RunAll();
}

const Subcommand<BisectOptions> kBisectCommand(
    {.name = "bisect",
     .words = "[DIR|FILE] [--commits [GOOD..BAD]]",
     .summary = "Find out why a run failed, or which commit made it fail",
     .about =
         "Reruns the stored run DIR (default: store/latest) or the seed file FILE to find the faults that the "
         "failure needs, and the window of time in which the last one must begin. For a shrunk run, it also finds "
         "the threshold or window of each operation, fault and delay, and the moment after which the failure is "
         "certain. It shrinks a run that needs no single fault. Exits with 0 if it has an answer, otherwise with 2.\n\n"
         "With --commits, it finds the git commit that introduced the failure. It builds and replays each commit "
         "in a temporary copy of the checkout, and adds the test if the commit lacks it. Without GOOD, it steps "
         "back until the failure is gone. This search has no time limit unless you give --time-budget.",
     .example = "gyre shrink; gyre bisect\n"
                "gyre bisect seeds/lost.json --commits\n"
                "gyre bisect seeds/lost.json --commits v1.0..HEAD --prepare make",
     .takes_run = true,
     .most = 2,
     .question = "Which run? Give one run directory or seed file: gyre bisect store/latest",
     .flag_with_word = "--commits"},
    Bisect);

}  // namespace
}  // namespace gyre
