#include "tools/workflow/command_search.h"

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <map>
#include <set>

#include "absl/strings/str_format.h"
#include "sim/base/colors.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/interrupt.h"
#include "tools/base/plural.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/command_hints.h"
#include "tools/explain/describe.h"
#include "tools/explain/results.h"
#include "tools/explain/search_text.h"
#include "tools/explain/story/evidence.h"
#include "tools/explain/suite_report.h"
#include "tools/resolve/run_options.h"
#include "tools/run/properties.h"
#include "tools/run/run.h"
#include "tools/search/aim.h"
#include "tools/search/command_seeds.h"
#include "tools/search/listing_run.h"
#include "tools/search/pauses.h"
#include "tools/workflow/coverage_file.h"
#include "tools/workflow/stored_run.h"
#include "tools/workflow/suite_failures.h"

namespace gyre {
namespace {

constexpr char kAllSkipped[] = "No verdict: every test was skipped. To see why, add -v to the test command.";
constexpr size_t kOutputLinesShown = 60;
constexpr size_t kOutputBytesKept = 1 << 16;

// Prints the command's output line by line, or keeps only its tail.
class CommandOutput {
 public:
  CommandOutput(const Console& console, bool is_live) : console_(console), is_live_(is_live) {}

  void Add(std::string_view bytes) {
    text_ += bytes;
    if (is_live_) {
      PrintUpTo(text_.rfind('\n') + 1);
    } else if (text_.size() > 2 * kOutputBytesKept) {
      text_.erase(0, text_.find('\n', text_.size() - kOutputBytesKept) + 1);
      is_cut_ = true;
    }
  }
  void Finish() {
    if (!text_.empty() && text_.back() != '\n') text_.push_back('\n');
    size_t begin = text_.size();
    for (size_t lines = 0; begin > 0 && lines < kOutputLinesShown; ++lines) {
      begin = begin < 2 ? 0 : text_.rfind('\n', begin - 2) + 1;
    }
    if (begin > 0 || is_cut_) console_.Print("...\n");
    text_.erase(0, begin);
    PrintUpTo(text_.size());
  }

 private:
  void PrintUpTo(size_t end) {
    console_.PrintLines(EscapeLines(WithoutColors(std::string_view(text_).substr(0, end))));
    std::fflush(console_.out);
    text_.erase(0, end);
  }

  const Console& console_;
  const bool is_live_;
  std::string text_;
  bool is_cut_ = false;
};

class CommandRuns {
 public:
  CommandRuns(RunConfig config, const RunCommandOptions& options, const Console& console, bool may_share)
      : config_(std::move(config)), options_(options), console_(console), may_share_(may_share) {}

  absl::StatusOr<ExitStatus> RunAll() {
    const absl::StatusOr<ExitStatus> status = options_.seed ? RunOneSeed(options_.seed->number) : Search();
    if (!status.ok() && !Interrupted()) return status;
    if (has_shared_ && status.ok() && *status == ExitStatus::kNotReproduced) {
      console_.Print(
          "\nThat seed first ran from a snapshot of the runner's start. Searching again without snapshots.\n\n");
      return CommandRuns(config_, options_, console_, false).RunAll();
    }
    console_.Print(suite_.IgnoredText());
    const bool has_passed = status.ok() && *status == ExitStatus::kValid;
    if (has_passed) console_.Print(report_.coverage().labels().Text() + report_.UncheckedText());
    if (docker_.has_value()) console_.Print(DockerNotes(config_, *docker_, report_.status() == ExitStatus::kValid));
    if (const absl::Status written = ReportLines(lines_, config_, options_.coverage, console_); !written.ok()) {
      return written;
    }
    const std::string name = config_.program.bin.substr(config_.program.bin.rfind('/') + 1);
    if (!options_.report.ci.empty()) console_.PrintRaw(report_.GithubAnnotations(name));
    if (options_.json && last_.has_value()) {
      Json result = ToJson(*last_);
      if (!options_.seed) {
        result.Set("obligations", ToJson(report_.obligations()));
        if (has_passed)
          result.Set("valid", ToJson(report_.status() == ExitStatus::kValid ? Validity::kValid : Validity::kUnknown));
        result.Set("failures", suite_.ToJson());
        result.Set("seeds_tried", suite_.seeds());
        result.Set("out_of_time", is_out_of_time_);
      }
      console_.PrintLines(Concat(result.Dump(), "\n"));
    }
    if (!options_.report.junit.empty()) {
      const bool lists_tests = options_.keep_going && !(has_passed && report_.status() == ExitStatus::kUnknown);
      const absl::Status written =
          WriteFileAtomically(options_.report.junit, lists_tests ? suite_.JUnit(name) : report_.JUnit(name));
      if (!written.ok()) return written;
    }
    return Interrupted() ? ExitStatus::kInterrupted : has_passed ? report_.status() : *status;
  }

 private:
  using Clock = std::chrono::steady_clock;

  double seconds() const { return std::chrono::duration<double>(Clock::now() - start_).count(); }

  void Count(const RunSummary& summary, ExitStatus status) {
    const std::string again = ShellCommand(aimer_.CommandOf(summary.seed));
    const std::string sorted = suite_.TextOfSeed(summary.seed);
    report_.Add(
        {summary.seed, status, summary, sorted.empty() ? summary.text : sorted, again, again, "", false, kRules, {}});
    if (!last_.has_value() || Worst(status, last_status_) == status) {
      last_ = summary;
      last_status_ = status;
    }
    last_->unpaused = report_.unpaused();
    if (!summary.docker.has_value()) return;
    if (!docker_.has_value()) docker_.emplace();
    docker_->containers += summary.docker->containers;
    docker_->faults += summary.docker->faults;
    for (const std::string& note : summary.docker->notes) {
      const bool is_printed = !options_.seed && summary.valid == Validity::kUnknown && summary.text.ends_with(note);
      if (!is_printed && std::ranges::count(docker_->notes, note) == 0) docker_->notes.push_back(note);
    }
  }

  // Runs the command in this process, prints its output, and stores the run.
  absl::StatusOr<StoredRun> Show(const RunConfig& config, bool is_live) {
    CommandOutput output(console_, is_live);
    StoredRunOptions options;
    options.doublecheck = options_.doublecheck;
    options.surroundings.command = ShellCommand(config);
    options.surroundings.interrupted = InterruptFlag();
    options.surroundings.line_report = &lines_;
    options.surroundings.logged = [&](size_t node, Instant, std::string_view bytes) {
      if (node == 0) output.Add(bytes);  // the other nodes are containers
    };
    absl::StatusOr<StoredRun> run = RunAndStore(config, {options_.place.store, true}, options);
    output.Finish();
    if (run.ok()) console_.Print(PrintedText(run->result.printed));
    if (run.ok() && !run->files.ok()) console_.Complain(run->files);
    return run;
  }

  // Prints how the command exited, and any caveats.
  void PrintEnd(const StoredRun& run) const {
    const RunSummary& summary = run.record.result;
    console_.Print(Concat("\n", EscapeLines(EndOfCommand(config_, run.result)), "\n"));
    if (summary.valid == Validity::kValid) console_.Print(UnpausedWarning(summary.unpaused));
    PrintLeak(summary);
    console_.Print(FormatDoublecheck(summary, run.comparison));
  }
  void PrintLeak(const RunSummary& summary) const {
    if (summary.leak.empty()) return;
    console_.Print(Concat(
        "The run is leaky (nondeterministic) and may differ next time: ", EscapeForTerminal(summary.leak), "\n"));
  }

  // Reports and counts the run as unknown if only gyre's breakpoints make it fail.
  bool IsOwnFault(RunSummary run) {
    if (run.valid != Validity::kInvalid || !FailsOnlyWithBreakpoints(aimer_.ConfigOf(run.seed))) return false;
    run.failure = {"breakpoints"};
    MakeUnknown(Concat("Seed ", run.seed,
                       " fails only with gyre's line breakpoints, even if no thread pauses. This is not a bug in the "
                       "program. To test without breakpoints, add --sources none."),
                &run);
    console_.Print(Concat(run.text, "\n"));
    Count(run, ExitStatus::kUnknown);
    return true;
  }

  bool SkipsAllTests(const RunSummary& passed) const {
    return passed.failed_tests.hides_skips && !config_.allow_network && RunAndListTests(config_).ran_no_test;
  }

  absl::StatusOr<ExitStatus> RunOneSeed(uint64_t seed) {
    const absl::StatusOr<StoredRun> run = Show(aimer_.ConfigOf(seed), true);
    if (!run.ok()) return run.status();
    PrintEnd(*run);
    if (lines_.has_breakpoints && IsOwnFault(run->record.result)) return ExitStatus::kUnknown;
    const bool skips_all = run->status == ExitStatus::kValid && SkipsAllTests(run->record.result);
    if (skips_all) console_.Print(Concat(kAllSkipped, "\n"));
    RunSummary summary = run->record.result;
    if (skips_all) MakeUnknown(kAllSkipped, &summary);
    const ExitStatus status = skips_all ? ExitStatus::kUnknown : run->status;
    Count(summary, status);
    if (run->result.valid != Validity::kInvalid) return status;
    const std::string& stored = run->record.result.store;
    const std::string why = Concat(" Why:  ", ProgramName(), " bisect", RunArgument(options_.place.store, stored));
    console_.Print(HintForCommand(config_, run->result));
    console_.Print(Concat("Seed ", seed, " fails.", stored.empty() ? "" : why, "\n"));
    return run->status;
  }

  // The failures that end a search with `run`, which is the latest.
  std::vector<SuiteReport::Entry*> LastFailures(const RunSummary& run) {
    // The values of --match may still occur, unless so many seeds have had the same failure with others.
    constexpr uint64_t kSimilarSeeds = 3;
    if (options_.keep_going) return {};
    std::vector<SuiteReport::Entry*> failures = suite_.Wanted(kSimilarSeeds);
    // Seed 1 has no pauses. Only other seeds show whether its failures are flaky, and those must not hide other tests.
    std::erase_if(failures, [&](const SuiteReport::Entry* each) {
      return each->needs_long_pauses ||
             (each->first.seed == kCalibrationSeed && each->first.valid == Validity::kInvalid &&
              !each->gate.IsAbsentFrom(run) && suite_.seeds() < kSeedsOfAlways);
    });
    return failures;
  }

  // A long stall can break most tests that wait, so it is seldom the cause of a known flake. If the last failures need
  // one, prints them, and gives the later seeds only short pauses.
  bool SetsStallsAside(const std::map<uint64_t, RunSummary>& runs, Trials* trials) {
    const auto& [seed, run] = *runs.rbegin();
    const std::vector<SuiteReport::Entry*> failures = LastFailures(run);
    FailureSorter sorter(&runs, &aimer_, trials);
    const auto is_stall = [&](const SuiteReport::Entry* each) {
      return sorter.NeedsLongPauses(each->gate, each->first);
    };
    // --late does not bound the delays of containers.
    const bool can_shorten = config_.late > kMaxDelayOfBug && !HasNode(config_, &NodeTraits::creates_containers);
    if (failures.empty() || !can_shorten || !std::ranges::all_of(failures, is_stall)) return false;
    for (SuiteReport::Entry* each : failures) {
      each->needs_long_pauses = true;
      PrintList(Concat("Seed ", each->first.seed, " fails after a long pause: ", TextOf(*each), "\n"));
    }
    PrintList(Concat("Looking for a likelier failure, with pauses of up to ", LengthInWords(kMaxDelayOfBug), ".\n"));
    aimer_.ChangeCommand(seed + 1, WithLate(config_, kMaxDelayOfBug));
    return true;
  }

  // Runs the seeds in order, up to the first that ends the search. A running seed may finish after the time budget.
  absl::StatusOr<std::map<uint64_t, RunSummary>> RunSeeds() {
    StatusLine progress(console_);
    progress.Show(Concat("Running seed ", options_.seeds.first));
    Trials trials(options_.search.pool, Clock::time_point::max());
    trials.describe = Describe;
    trials.lines = &lines_;
    trials.wanted_text = options_.match;
    const auto is_late = [&] {
      return Clock::now() - start_ >= std::chrono::nanoseconds(options_.search.time_budget.ns());
    };
    const auto is_last = [&](const RunSummary& run) {
      const std::string news = suite_.Add(run);
      if (!LastFailures(run).empty()) return true;
      if (!news.empty()) {
        progress.Clear();
        PrintList(news);
      }
      progress.Show(absl::StrFormat("%s, %.0f s", Counted(suite_.seeds(), "seed"), seconds()));
      return is_out_of_time_ = is_late();
    };
    const uint64_t count = std::min(options_.seeds.last - options_.seeds.first, kBillion) + 1;
    const uint64_t jobs = options_.search.pool.count();
    TriedSeeds tried =
        TrySeeds({options_.seeds.first, count, !options_.has_seeds, may_share_, jobs, is_last}, &aimer_, &trials);
    progress.Clear();
    const uint64_t done = tried.runs.size();
    if (done < tried.planned && !trials.stopped() && !is_late() && SetsStallsAside(tried.runs, &trials)) {
      const SeedRequest rest = {options_.seeds.first + done, tried.planned - done, false, may_share_, jobs, is_last};
      tried.runs.merge(TrySeeds(rest, &aimer_, &trials).runs);
    }
    is_out_of_time_ = is_out_of_time_ && suite_.seeds() < tried.planned;
    has_shared_ = trials.has_shared();
    if (!trials.failure().ok() && !Interrupted()) return trials.failure();
    return std::move(tried.runs);
  }

  absl::StatusOr<ExitStatus> Search() {
    const absl::StatusOr<std::map<uint64_t, RunSummary>> runs = RunSeeds();
    if (!runs.ok()) return runs.status();
    for (SuiteReport::Entry& each : suite_.entries()) each.command = ShellCommand(aimer_.CommandOf(each.first.seed));
    const RunSummary* leaky = nullptr;
    const bool accepts_all = std::ranges::all_of(*runs, [&](const auto& each) { return suite_.Accepts(each.second); });
    std::string unproven = accepts_all && suite_.passed() == 0 ? suite_.WhyUnproven() : "";
    if (!runs->empty() && suite_.passed() == runs->size() && SkipsAllTests(runs->begin()->second))
      unproven = kAllSkipped;
    for (auto [seed, run] : *runs) {
      if (!suite_.Accepts(run)) continue;
      if (!unproven.empty()) MakeUnknown(unproven, &run);
      Count(run, unproven.empty() ? ExitStatus::kValid : ExitStatus::kUnknown);
      if (leaky == nullptr && !run.leak.empty()) leaky = &runs->at(seed);
    }
    if (!accepts_all) return TellFailures(*runs);
    const uint64_t passed = suite_.passed();
    const uint64_t ignored = suite_.seeds() - passed;
    console_.Print(absl::StrFormat("%s passed%s (%.1f s), with thread pauses of up to %s.\n", Counted(passed, "seed"),
                                   ignored == 0 ? "" : Concat(", and ", ignored, " had only ignored failures"),
                                   seconds(), LengthInWords(config_.late)));
    console_.Print(UnpausedWarning(report_.unpaused()));
    if (!unproven.empty()) {
      console_.Print(unproven + "\n");
      return ExitStatus::kUnknown;
    }
    if (passed == 0 && ignored > 0) console_.Print("No seed passed outright, but the runner ran the whole suite.\n");
    if (docker_.has_value()) console_.Print(DockerTotals(config_, *docker_));
    if (!Interrupted()) console_.Print(AdviceAfterPass(config_, suite_.seeds(), is_out_of_time_));
    if (leaky == nullptr) return ExitStatus::kValid;
    PrintLeak(*leaky);
    console_.Print("Warning: gyre cannot choose lines to pause at in a leaky run, so these seeds miss many races.\n");
    return ExitStatus::kValid;
  }

  // In a file, each failure keeps its own lines for grep.
  void PrintList(const std::string& list) const {
    console_.PrintLines(isatty(fileno(console_.out)) != 0 ? WrapProse(list, console_.columns) : list);
    std::fflush(console_.out);
  }

  // Counts each seed with a new failure, and that of `told` last. A run that fails only by gyre's clock is unknown.
  void CountFailures(const SuiteReport::Entry* told) {
    std::map<std::pair<bool, uint64_t>, RunSummary> seeds;
    for (const SuiteReport::Entry& each : suite_.entries()) {
      if (each.is_ignored) continue;
      const bool is_told = told != nullptr && told->first.seed == each.first.seed;
      const auto [run, is_new] = seeds.try_emplace({is_told, each.first.seed}, each.first);
      if (each.kind != FailureClass::kSimulation) {
        run->second = is_told ? told->first : each.first;
      } else if (is_new) {
        run->second.failure = {"virtual-time"};
        MakeUnknown(each.why.empty() ? each.first.text : each.why, &run->second);
      }
    }
    for (const auto& [seed, run] : seeds) Count(run, StatusOf(run));
  }

  absl::StatusOr<ExitStatus> TellFailures(const std::map<uint64_t, RunSummary>& runs) {
    const double search_seconds = seconds();
    const std::vector<SuiteReport::Entry*> wanted = suite_.Wanted();
    const bool has_stall = std::ranges::any_of(wanted, &SuiteReport::Entry::needs_long_pauses);
    if (options_.keep_going || wanted.empty() || is_out_of_time_ || has_stall) {
      PrintList(absl::StrFormat("Ran %s (%.1f s)%s.%s\n", Counted(suite_.seeds(), "seed"), search_seconds,
                                is_out_of_time_ ? ", until --time-budget ran out" : "",
                                wanted.empty() ? " No failure has the text of --match." : ""));
    }
    if (is_out_of_time_) PrintList(BusyMachineNote());
    const std::vector<SuiteFailure> failures = SortFailures(wanted, runs, &aimer_, options_.search, console_);
    const SuiteReport::Entry* told = options_.keep_going || wanted.empty() ? nullptr : failures[0].entry;
    ExitStatus status = ExitStatus::kValid;
    if (told != nullptr) {
      const auto passes_before = [&](const auto& each) {
        return each.first < told->first.seed && each.second.valid == Validity::kValid;
      };
      const int64_t passed = std::ranges::count_if(runs, passes_before);
      const bool fails = told->first.valid == Validity::kInvalid;
      const Duration late = aimer_.CommandOf(told->first.seed).late;
      PrintList(absl::StrFormat("Seed %d %s%s%s (%.1f s).\n\n", told->first.seed,
                                fails ? Painted(Paint::kInvalid, "fails", console_.colour) : "has no verdict",
                                late == config_.late ? "" : Concat(" with --late ", late.ns() / Milliseconds(1).ns()),
                                passed == 0 ? "" : Concat(", after ", passed, " that passed"), search_seconds));
      absl::StatusOr<ExitStatus> ended = TellFailure(failures[0]);
      if (!ended.ok() || *ended != ExitStatus::kValid) return ended;
    } else if (!wanted.empty()) {
      std::set<uint64_t> checked;
      for (const SuiteReport::Entry* each : wanted) {
        if (lines_.has_breakpoints && checked.insert(each->first.seed).second && IsOwnFault(each->first)) {
          return ExitStatus::kUnknown;
        }
      }
      if (!ExplainFailures(failures, request_, console_)) status = ExitStatus::kNotReproduced;
    }
    if (!wanted.empty() && (told == nullptr || options_.match.empty())) PrintList(suite_.FailedText(told));
    if (told != nullptr && !told->gate.test.empty())
      console_.Print("To look for more flaky tests, add --keep-going.\n");
    CountFailures(told);
    return Worst(status, report_.status());
  }

  // Prints the output and the cause. Returns kValid, unless the result of the whole search is void.
  absl::StatusOr<ExitStatus> TellFailure(const SuiteFailure& failure) {
    const RunSummary first = failure.entry->first;
    if (first.valid != Validity::kInvalid) {
      console_.Print(Concat(EscapeForTerminal(first.text), "\nTo see its output:  ", failure.entry->command, "\n"));
      return ExitStatus::kValid;
    }
    const RunConfig config = aimer_.ConfigOf(first.seed);
    const absl::StatusOr<StoredRun> again = Show(config, false);
    if (!again.ok()) return again.status();
    if (Interrupted()) return ExitStatus::kInterrupted;
    PrintEnd(*again);
    console_.Print(suite_.WhyNotIgnored(first));
    if (lines_.has_breakpoints && IsOwnFault(first)) return ExitStatus::kUnknown;
    if (again->record.result.digest != first.digest && first.leak.empty()) {
      Count(first, ExitStatus::kNotReproduced);
      console_.Print(
          Concat("NOT REPRODUCED: a second run of this seed behaved differently. Did a file change between "
                 "the runs?\nTo compare two runs, add --doublecheck to:  ",
                 ShellCommand(config), "\n"));
      return ExitStatus::kNotReproduced;
    }
    console_.Print(Concat(first.leak.empty() ? "Reproduce it:  " : "Run it again:  ", ShellCommand(config), "\n\n"));
    if (first.failed_tests.names.size() > 1 && !failure.entry->gate.test.empty()) {
      console_.Print(TextOf(*failure.entry) + "\n");
    }
    std::fflush(console_.out);
    const absl::Status printed = PrintPauseCause(ExplainFailure(failure, request_, console_), request_.store, console_);
    if (!printed.ok()) console_.Complain(printed);
    if (again->record.result.valid == Validity::kInvalid) failure.entry->first = again->record.result;
    if (failure.entry->kind == FailureClass::kAlways) {
      const std::string hint = HintForCommand(config_, again->result);
      console_.Print(hint.empty() ? HintOfWithheldSecrets(config_.program.env) : hint);
    }
    return ExitStatus::kValid;
  }

  const RunConfig config_;
  const RunCommandOptions& options_;
  const Console& console_;
  const Clock::time_point start_ = Clock::now();
  const PauseCauseRequest request_{.search = options_.search, .store = options_.place.store, .late = config_.late};
  PauseAimer aimer_{config_};
  const bool may_share_;  // seeds may continue from a snapshot
  bool has_shared_ = false;
  bool is_out_of_time_ = false;
  SweepReport report_{true, options_.seed ? SweepReport::Scope::kSingleRuns : SweepReport::Scope::kSweep};
  SuiteReport suite_{options_.ignore, options_.match};
  LineReport lines_{!options_.coverage.empty()};
  std::optional<RunSummary> last_;  // of the seeds with the worst status
  ExitStatus last_status_ = ExitStatus::kValid;
  std::optional<DockerUse> docker_;  // of all counted seeds
};

}  // namespace

absl::StatusOr<ExitStatus> SearchCommand(RunConfig config, const RunCommandOptions& options, const Console& console) {
  return CommandRuns(std::move(config), options, console, true).RunAll();
}

}  // namespace gyre
