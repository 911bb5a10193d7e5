#include "tools/workflow/sweep_seeds.h"

#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "tools/base/interrupt.h"
#include "tools/base/program_name.h"
#include "tools/base/progress.h"
#include "tools/explain/describe.h"
#include "tools/explain/hints.h"
#include "tools/explain/results.h"
#include "tools/explain/search_text.h"
#include "tools/explain/sweep_report.h"
#include "tools/resolve/old_version.h"
#include "tools/run/cores.h"
#include "tools/run/saved_start.h"
#include "tools/run/worker_pool.h"
#include "tools/search/sweep/bookmark.h"
#include "tools/search/sweep/db.h"
#include "tools/search/sweep/doublecheck.h"
#include "tools/search/sweep/line_coverage.h"
#include "tools/search/sweep/program_files.h"
#include "tools/search/sweep/read_files.h"
#include "tools/search/sweep/record.h"
#include "tools/search/sweep/shared_starts.h"
#include "tools/store/migrate.h"
#include "tools/store/seed_inputs.h"
#include "tools/store/store.h"
#include "tools/workflow/coverage_file.h"
#include "tools/workflow/needed_assumptions.h"
#include "tools/workflow/stored_run.h"
#include "tools/workflow/sweep_subject.h"

namespace gyre {
namespace {

bool MayRunTwice(const SweepOptions& options, uint64_t seed) {
  return RunsTwice(options, seed, RunCost::kCheap) || RunsTwice(options, seed, RunCost::kExpensive);
}

constexpr uint64_t kManySeeds = 1000;  // before their number an hour says something

constexpr size_t kMostHeldBack = 100;  // blocks of seeds that have ended before an earlier one

enum class Gravity : uint8_t { kBug, kAssumption, kNoVerdict };

Gravity GravityOf(const SweepOutcome& outcome) {
  if (outcome.summary.valid != Validity::kInvalid) return Gravity::kNoVerdict;
  return outcome.assumes.empty() ? Gravity::kBug : Gravity::kAssumption;
}

class Sweep {
 public:
  Sweep(const ResolvedSweep& sweep, const KnownFailures& known, const Console& console)
      : options_(sweep.options),
        stops_at_assumptions_(sweep.stops_at_assumptions),
        test_(sweep.test),
        known_(known),
        old_(sweep.old),
        console_(console),
        report_(!options_.report.junit.empty()),
        pool_(options_.pool.count(), [this](uint64_t seed, int core) { return RunInChild(seed, core); }) {
    report_.coverage().Expect(test_.config());
    if (old_.has_value()) report_.SetUncompared(old_->UncomparedIn(test_.config()));
  }

  SweepEnd RunAll(bool resumes) {
    if (const absl::Status opened = OpenAll(); !opened.ok()) return {.status = Refuse(opened)};
    if (resumes) Resume();
    uint64_t next = options_.seeds->first;
    bool more = true;
    absl::Status failure;
    while (failure.ok() && (more || !pool_.idle()) && !EnoughFailures() && !Interrupted()) {
      if (more && !pool_.full() && !TimeIsOver()) {
        std::vector<uint64_t> block;
        do {
          if (!done_.contains(next)) block.push_back(next);
          more = next++ != options_.seeds->last;
        } while (more && next != FirstOfBlock(next, test_.config().seeds_per_start));
        if (!block.empty()) failure = StartBlock(block);
        continue;
      }
      lacks_time_ = more && TimeIsOver();
      if (pool_.idle()) break;  // no time for more, and none still runs
      WorkerPool::Ended ended;
      if (!pool_.WaitOne(&ended, std::chrono::seconds(1))) {
        ShowProgress();
        continue;
      }
      ended_[ended.job] = std::move(ended);
      failure = FinishInOrder(kMostHeldBack * test_.config().seeds_per_start);
    }
    if (failure.ok()) failure = FinishInOrder(0);
    lacks_time_ = lacks_time_ || (pool_.idle() && !places_.empty() && TimeIsOver());
    if (Interrupted() || EnoughFailures()) lacks_time_ = false;
    end_.status = End(failure);
    end_.exercised = report_.coverage().ToJson();
    end_.obligations = report_.obligations();
    return end_;
  }

 private:
  RunConfig RunOf(uint64_t seed) const { return test_.At({seed, true}); }

  ExitStatus Refuse(const absl::Status& why) const {
    console_.Complain(why);
    return ExitStatus::kUsage;
  }

  void Resume() {
    const std::string programs = program_.digest() + old_program_.digest();
    options_.seeds->first = bookmark_.emplace(test_.config().found_by, options_, programs).next();
    if (options_.seeds->first == 1) return;
    console_.Print(Concat("The program is unchanged, so the sweep continues at seed ",
                          ToString(Seed{options_.seeds->first, test_.varies()}), ".\n"));
  }

  bool TimeIsOver() const {
    return options_.time_budget.has_value() &&
           Clock::now() - start_ >= std::chrono::nanoseconds(options_.time_budget->ns());
  }

  // Opens the files. --out is truncated, so it comes last; it also gets the results of seeds that were done before.
  absl::Status OpenAll() {
    absl::StatusOr<ProgramFiles> program = ProgramFiles::Of(test_.config());
    if (!program.ok()) return program.status();
    program_ = *std::move(program);
    if (old_.has_value()) {
      program = ProgramFiles::Of(old_->In(RunOf(0)));
      if (!program.ok()) return program.status();
      old_program_ = *std::move(program);
    }
    if (absl::Status status = OpenDb(); !status.ok()) return status;
    if (absl::Status status = OpenOut(); !status.ok()) return status;
    if (db_ == nullptr) return absl::OkStatus();
    return db_->ForEach([&](SweepOutcome outcome) {
      const SeedRange& seeds = *options_.seeds;
      if (outcome.seed < seeds.first || outcome.seed > seeds.last) return;
      done_.insert(outcome.seed);
      outcome.summary.is_varied = test_.varies();  // optional in a line; the claim says it for all
      if (IsFailure(outcome)) outcome.command = ShellCommand(RunOf(outcome.seed));
      MarkKnown(&outcome);
      if (outcome.status == ExitStatus::kInvalid) settled_.Add(GroupOf(outcome), outcome.assumes);
      report_.Add(outcome);
      if (IsNewFailure(outcome)) end_.AddFailure(outcome);
      Record(outcome);
      WriteOut(outcome);
    });
  }

  absl::Status OpenDb() {
    if (options_.db.empty()) return absl::OkStatus();
    absl::StatusOr<std::unique_ptr<SweepDb>> db = SweepDb::Open(options_.db);
    if (!db.ok()) return db.status();
    db_ = *std::move(db);
    Json what = Json::ObjectOf({{"format", kStoreFormat},
                                {"config", ConfigToJson(ClaimedConfigOf(test_.config()))},
                                {"vary", absl::StrJoin(test_.variation().vary, ",")},
                                {"swarm", test_.variation().swarm},
                                {"program", program_.digest()},
                                {"fixed", test_.variation().fixed}});
    if (options_.against.has_value()) what.Set("against", Concat(old_program_.digest(), " ", *options_.against));
    absl::Status status = db_->Claim(what.Dump());
    if (status.ok()) status = db_->ForEach([&](const SweepOutcome& outcome) { read_files_.Add(outcome.files); });
    return status.ok() ? read_files_.CheckUnchanged(options_.db) : status;
  }

  bool EnoughFailures() const {
    const uint64_t count = stops_at_assumptions_ ? report_.definite_failures() : report_.bugs();
    return options_.stop_after.has_value() && count - known_count_ >= *options_.stop_after;
  }

  void MarkKnown(SweepOutcome* outcome) {
    if (outcome->status == ExitStatus::kInvalid && IsNewFailure(*outcome))
      outcome->saved_as = known_.FileOf(outcome->summary);
    if (outcome->saved_as.empty()) return;
    outcome->replay = Concat(ProgramName(), " replay ", EscapeForTerminal(ShellWord(outcome->saved_as)));
    outcome->assumes.clear();
    ++known_count_;
  }

  absl::Status OpenOut() {
    if (options_.out.empty()) return absl::OkStatus();
    out_ = std::fopen(options_.out.c_str(), "we");
    return out_ == nullptr ? FileError("create", options_.out, errno) : absl::OkStatus();
  }

  // The directories of a run, made before its child so that the parent can remove them when the child dies.
  struct Place {
    std::optional<StoreEntry> first;
    std::optional<StoreEntry> second;
  };

  // `seeds` share a start.
  absl::Status StartBlock(const std::vector<uint64_t>& seeds) {
    for (const uint64_t seed : seeds) MakePlace(seed);
    if (seeds.size() == 1) return pool_.Start(seeds[0]);
    const auto save = [&](int core) {
      RunSurroundings surroundings;
      surroundings.core = core;
      surroundings.keep_calls = kMostComparedCalls;
      SaveSharedStart(RunOf(seeds[0]), surroundings, &saved_start_);
    };
    return pool_.StartBatch({seeds, save, [this] { return TimeIsOver() || Interrupted(); }});
  }

  void MakePlace(uint64_t seed) {
    Place& place = places_[seed];
    for (std::optional<StoreEntry>* entry : {&place.first, &place.second}) {
      if (!storing_ || (entry == &place.second && !MayRunTwice(options_, seed))) continue;
      absl::StatusOr<StoreEntry> made = StoreEntry::Create(options_.place.store, test_.config().workload);
      if (made.ok()) {
        entry->emplace(*std::move(made));
      } else {
        StopStoring(made.status());
      }
    }
  }

  // In the child: the run and its line, or {"failure": sentence} when it could not be run at all.
  std::string RunInChild(uint64_t seed, int core) {
    const RunConfig config = RunOf(seed);
    const Place& place = places_[seed];
    StoredRunOptions options;
    options.surroundings.core = core;
    options.surroundings.saved_start = &saved_start_;
    options.surroundings.command = ShellCommand(config);
    if (place.first.has_value()) options.surroundings.directory = place.first->path();
    if (place.second.has_value()) options.second_directory = place.second->path();
    options.doublecheck = MayRunTwice(options_, seed);
    options.skips_doublecheck = [&](const RunResult& first) { return !RunsTwice(options_, seed, CostOf(first)); };
    options.write_valid = false;
    options.surroundings.allows_mistake = true;
    LineReport lines = lines_;
    options.surroundings.line_report = &lines;
    absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    if (!run.ok()) return Json::ObjectOf({{"failure", std::string(run.status().message())}}).Dump();
    if (const absl::Status& mistake = run->result.mistake; !mistake.ok())
      return Json::ObjectOf({{"failure", std::string(mistake.message())}, {"is_written", run->files.ok()}}).Dump();
    const absl::StatusOr<Json> against = RunOld(run->record, core);
    if (!against.ok()) return Json::ObjectOf({{"failure", Concat("--against: ", against.status().message())}}).Dump();
    const bool has_passed = run->result.valid == Validity::kValid;
    return Json::ObjectOf(
               {{"status", static_cast<int>(run->status)},
                {"against", *against},
                {"broken", ToJson(AssumptionsBrokenBy(run->record.config))},
                {"assumes", ToJson(TestAssumptions(*run, core))},
                {"start", StartAdvice::FactsOf(run->result)},
                {"lines", NewLines(lines_, lines)},
                {"hint", has_passed ? "" : HintFor(run->record.config, run->result, options.surroundings.directory)},
                {"result", ToJsonWithCoverage(run->record.result)},
                {"difference", run->comparison.text},
                {"read", UsersFilesOf(run->record.manifest, Project(config.project))},
                {"files", std::string(run->files.message())}})
        .Dump();
  }

  // In the child. The parent decides again in the order of seeds, so the result does not depend on the number of jobs.
  Assumptions TestAssumptions(const StoredRun& run, int core) const {
    const RunRecord& record = run.record;
    if (run.status != ExitStatus::kInvalid || !known_.FileOf(record.result).empty() ||
        settled_.Find(NameOf(record.result.failure), AssumptionsBrokenBy(record.config)).has_value()) {
      return {};
    }
    return FindNeededAssumptions(record.config, record.result.failure, [&](const RunConfig& config) {
      RunSurroundings surroundings;
      surroundings.core = core;
      const absl::StatusOr<RunResult> result = Run(config, surroundings);
      return result.ok() ? std::optional(Summarize(config, *result)) : std::nullopt;
    });
  }

  void Settle(const Json& line, SweepOutcome* outcome) {
    const std::string group = GroupOf(*outcome);
    const std::optional<Assumptions> settled = settled_.Find(group, AssumptionsFromJson(line.Find("broken")));
    outcome->assumes = settled.value_or(AssumptionsFromJson(line.Find("assumes")));
    if (!settled.has_value()) settled_.Add(group, outcome->assumes);
  }

  // In the child: how the run ends with the old program, under the same faults; null if there is no old program.
  absl::StatusOr<Json> RunOld(const RunRecord& finished, int core) const {
    if (!old_.has_value()) return Json();
    const RunConfig config = old_->In(finished.config);
    RunSurroundings surroundings;
    surroundings.core = core;
    surroundings.command = ShellCommand(config);
    const absl::StatusOr<RunResult> result = RunAndDescribe(config, surroundings);
    if (!result.ok()) return result.status();
    const EndReason reason = result->simulation.reason;
    if (reason == EndReason::kSetupFailed && finished.result.reason != ToString(reason)) {
      return absl::FailedPreconditionError(Concat("the old version does not start, so check its checkout and build: ",
                                                  EscapeForTerminal(result->text)));
    }
    SweepOutcome outcome;
    outcome.summary = Summarize(config, *result);
    outcome.status = StatusOf(outcome.summary);
    return ToJson(EndOf(outcome));
  }

  // Finishes seeds in their order, so that a sweep prints and stores the same however many run at a time. One that
  // takes long holds back so many others.
  absl::Status FinishInOrder(size_t most_held_back) {
    absl::Status status;
    while (status.ok() && !ended_.empty() && !EnoughFailures() &&
           (ended_.begin()->first == places_.begin()->first || ended_.size() > most_held_back)) {
      status = Finish(ended_.extract(ended_.begin()).mapped());
    }
    return status;
  }

  // What a child that ended found. Errors end the sweep: they would meet every seed.
  absl::Status Finish(const WorkerPool::Ended& ended) {
    Place place = std::move(places_[ended.job]);
    places_.erase(ended.job);
    SweepOutcome outcome;
    outcome.seed = ended.job;
    outcome.summary.seed = ended.job;
    outcome.summary.is_varied = test_.varies();
    const RunConfig config = RunOf(ended.job);
    outcome.replay = ShellCommand(config);
    outcome.drawn = test_.UnaskedFaults(ended.job);
    if (test_.varies()) outcome.settings = test_.DrawnAt(ended.job);
    if (ended.line.empty()) {
      outcome.status = ExitStatus::kBug;
      outcome.killed = WIFSIGNALED(ended.wait_status) && WTERMSIG(ended.wait_status) == SIGKILL;
      outcome.text =
          WIFSIGNALED(ended.wait_status)
              ? Concat("the simulation was killed by signal ", WTERMSIG(ended.wait_status))
              : Concat("the simulation exited with status ", WEXITSTATUS(ended.wait_status), "; see the message above");
    } else if (absl::Status status = ReadLine(ended.line, &outcome, place); !status.ok()) {
      return status;
    }
    if (IsFailure(outcome)) outcome.command = ShellCommand(config);
    if (outcome.summary.operations == 0 && config.start_crash != test_.config().start_crash)
      outcome.drawn = Concat("--start-crash ", config.start_crash);
    Report(outcome);
    return absl::OkStatus();
  }

  absl::Status ReadLine(const std::string& line, SweepOutcome* outcome, Place& place) {
    const absl::StatusOr<Json> json = ParseJson(line);
    if (!json.ok()) return absl::InternalError("a simulation sent a line that is not JSON");
    if (const Json* failure = json->Find("failure")) {
      const absl::Status error = absl::FailedPreconditionError(failure->AsString());
      const bool has_run = place.first.has_value() && json->Field("is_written") == Json(true);
      return has_run ? StoreMistake(error, RunOf(outcome->seed), &*place.first) : error;
    }
    absl::StatusOr<RunSummary> summary = SummaryFromJson(*json->Find("result"));
    if (!summary.ok()) return summary.status();
    outcome->summary = *std::move(summary);
    outcome->status = static_cast<ExitStatus>(json->Find("status")->AsInt());
    outcome->against = SeedEndFromJson(json->Find("against"));
    start_advice_.Add(*json->Find("start"));
    MergeLines(*json->Find("lines"), &lines_);
    Json read = *json->Find("read");
    std::erase_if(read.AsObject(), [&](const auto& file) { return program_.Has(file.first); });
    outcome->files = read_files_.Add(read);
    has_valid_seed_ = has_valid_seed_ || outcome->status == ExitStatus::kValid;
    std::string& hint = outcome->status == ExitStatus::kUnknown ? hint_of_undone_ : hint_;
    if (hint.empty()) hint = json->Find("hint")->AsString();
    const std::string& difference = json->Find("difference")->AsString();
    outcome->text = outcome->status == ExitStatus::kNotReproduced ? FirstLines(difference) : outcome->summary.text;
    if (outcome->status == ExitStatus::kInvalid) Settle(*json, outcome);
    MarkKnown(outcome);
    if (!outcome->saved_as.empty()) return absl::OkStatus();
    const std::string& files = json->Find("files")->AsString();
    if (!files.empty()) {
      StopStoring(absl::UnavailableError(files));
    } else if (IsNewFailure(*outcome) && place.first.has_value() && report_.GroupSize(*outcome) < options_.keep) {
      Store(*place.first, outcome);
    }
    return absl::OkStatus();
  }

  static std::string FirstLines(const std::string& text) {
    std::string line = text;
    for (char& c : line) {
      if (c == '\n') c = ' ';
    }
    return line;
  }

  void Store(StoreEntry& entry, SweepOutcome* outcome) {
    const absl::StatusOr<std::string> path = entry.Commit(outcome->seed);
    if (!path.ok()) return StopStoring(path.status());
    outcome->summary.store = *path;
    const std::pair rank(GravityOf(*outcome), outcome->seed);
    if (!first_stored_.has_value() || rank < first_stored_->first) first_stored_ = {rank, *path};
    outcome->replay = HowToReplay(RunOf(outcome->seed), outcome->summary);
  }

  void StopStoring(const absl::Status& why) {
    if (!storing_) return;
    storing_ = false;
    progress_.Clear();
    console_.Complain(Concat(why.message(), " The sweep continues without storing runs."));
  }

  // Records the outcome for `gyre serve`. Parts of a sweep on other machines are recorded by the whole.
  void Record(const SweepOutcome& outcome) {
    const bool part = options_.batch.has_value() && options_.engine == "local";
    if (!storing_ || part) return;
    absl::Status status;
    if (record_ == nullptr) {
      SweepSubject subject = SubjectOf(test_, *options_.seeds, program_.name());
      subject.version = program_.digest();
      absl::StatusOr<std::unique_ptr<SweepRecord>> record = SweepRecord::Create(options_.place.store, subject);
      status = record.status();
      if (record.ok()) record_ = *std::move(record);
    }
    // The page shows the latest summary. Doubling the distance keeps the record small.
    const bool is_last = outcome.seed == options_.seeds->last || EnoughFailures() || TimeIsOver();
    const bool has_summary = is_last || std::has_single_bit(report_.count());
    if (status.ok()) status = record_->Add(outcome, has_summary ? report_.coverage().ToJson() : Json());
    if (!status.ok()) StopStoring(status);
  }

  void Report(const SweepOutcome& outcome) {
    report_.Add(outcome);
    progress_.Clear();
    if (!outcome.killed) Record(outcome);
    if (db_ != nullptr && !outcome.killed) {
      if (const absl::StatusOr<bool> added = db_->Add(outcome); !added.ok()) {
        console_.Complain(Concat(added.status().message(),
                                 "; the sweep continues without it. The file keeps its results, and the same command "
                                 "will resume from there."));
        db_ = nullptr;
      }
    }
    if (IsNewFailure(outcome)) {
      end_.AddFailure(outcome);
      const bool gets_report = options_.shrink && report_.status() == ExitStatus::kInvalid && first_stored_ &&
                               first_stored_->first == std::pair(Gravity::kBug, outcome.seed);
      if (outcome.saved_as.empty()) console_.Print(report_.Announce(outcome, gets_report));
    }
    if (bookmark_.has_value()) bookmark_->Add(outcome);
    WriteOut(outcome);
    ShowProgress();
  }

  void ShowProgress() {
    const SeedRange& seeds = *options_.seeds;
    const std::string of_all = seeds.last == kLastOfEndlessSweep ? "" : Concat(" of ", seeds.last - seeds.first + 1);
    progress_.ShowOrLog(
        absl::StrFormat("%d%s seeds, %.0f per hour, %s", report_.count(), of_all, SeedsAnHour(), report_.Progress()));
  }

  void WriteOut(const SweepOutcome& outcome) {
    if (out_ == nullptr) return;
    const std::string line = ToJsonLine(outcome);
    if (std::fwrite(line.data(), 1, line.size(), out_) == line.size() && std::fflush(out_) == 0) return;
    console_.Complain(Concat(FileError("write", options_.out, errno).message(), "; the sweep continues without it."));
    std::fclose(std::exchange(out_, nullptr));
  }

  double SeedsAnHour() const {
    const double seconds = std::chrono::duration<double>(Clock::now() - start_).count();
    return seconds > 0 ? 3600 * static_cast<double>(report_.count() - done_.size()) / seconds : 0;
  }

  // The first failure is what `gyre explain` explains next. Invalid runs come first, since only they can be shrunk.
  void PointToFirstFailure() {
    const std::string& store = options_.place.store;
    if (!first_stored_.has_value() || options_.batch.has_value()) return;
    if (first_stored_->first.first != Gravity::kNoVerdict) end_.first_invalid = first_stored_->second;
    end_.is_assumed = first_stored_->first.first == Gravity::kAssumption;
    PointLatest(store, first_stored_->second).IgnoreError();
    if (options_.shrink && !end_.first_invalid.empty()) return;
    const std::string seed = ToString(Seed{first_stored_->first.second, test_.varies()});
    const std::string run = RunArgument(store, first_stored_->second);
    console_.Print(Concat("\nExplain seed ", seed, ": ", ProgramName(), " explain", run, "\n"));
  }

  absl::Status WriteReports() {
    absl::Status status = report_.WriteForCi(options_.report, test_.config().workload, options_.redact, console_);
    if (!options_.exercised.empty()) {
      status.Update(WriteFileAtomically(options_.exercised, report_.coverage().ToJson().Dump() + "\n"));
    }
    return status;
  }

  void ReportSeedsLeft() {
    const SeedRange& seeds = *options_.seeds;
    const uint64_t all = seeds.last - seeds.first + 1;
    const bool is_endless = seeds.last == kLastOfEndlessSweep;
    end_.seeds = Json::ObjectOf({{"first", seeds.first},
                                 {"finished", report_.count()},
                                 {"left_out", is_endless ? Json() : Json(all - report_.count())}});
    if (bookmark_.has_value()) bookmark_->Write();
    if (!lacks_time_) return;
    console_.Print(Concat("\nThe time budget ran out.",
                          is_endless ? "" : Concat(" It left out ", all - report_.count(), " of ", all, " seeds."),
                          "\n", BusyMachineNote()));
  }

  ExitStatus End(const absl::Status& failure) {
    pool_.KillAll();
    places_.clear();
    progress_.Clear();
    ExitStatus status = report_.status();
    if (!failure.ok()) {
      console_.Complain(failure);
      status = Worst(status, ExitStatus::kUsage);
    }
    if (Interrupted()) {
      console_.Complain("Interrupted: the summary covers only the seeds that finished.");
      status = Worst(status, StatusOfInterrupt());
    }
    console_.Print(report_.Summary());
    end_.assumptions = report_.AssumptionsText(&test_.config());
    if (absl::Status written = ReportLines(lines_, test_.config(), options_.coverage, console_); !written.ok()) {
      status = Worst(status, Refuse(written));
    }
    PointToFirstFailure();
    // The hint of an unknown seed suspects the setup, which a valid seed has shown to work.
    console_.Print(hint_.empty() && !has_valid_seed_ ? hint_of_undone_ : hint_);
    if (!done_.empty() && options_.engine == "local") {
      console_.Print(Concat("\n", done_.size(), " of these were already done.\n"));
    }
    if (report_.count() - done_.size() >= kManySeeds) {
      console_.Print(absl::StrFormat("\n%.0f seeds per hour\n", SeedsAnHour()));
    }
    if (const std::string advice = start_advice_.Text(options_, test_.config()); !advice.empty()) {
      console_.Complain(advice);
    }
    ReportSeedsLeft();
    if (out_ != nullptr) std::fclose(out_);
    if (const absl::Status written = WriteReports(); !written.ok()) status = Worst(status, Refuse(written));
    return status;
  }

  using Clock = std::chrono::steady_clock;

  SweepOptions options_;
  bool lacks_time_ = false;  // the time budget left seeds out
  const bool stops_at_assumptions_;
  const ResolvedTest& test_;
  SettledFailures settled_;
  const KnownFailures& known_;
  uint64_t known_count_ = 0;  // of seeds with a known failure
  std::optional<SweepBookmark> bookmark_;
  const std::optional<OldVersion>& old_;
  const Console& console_;
  StatusLine progress_{console_};
  const Clock::time_point start_ = Clock::now();
  ProgramFiles program_;
  ProgramFiles old_program_;  // of --against
  ReadFiles read_files_;
  std::unique_ptr<SweepDb> db_;
  std::unique_ptr<SweepRecord> record_;
  std::set<uint64_t> done_;  // seeds that had ended before
  SweepReport report_;
  SweepEnd end_;
  LineReport lines_{!options_.coverage.empty()};
  // The first of the gravest failures: its seed, and its directory.
  std::optional<std::pair<std::pair<Gravity, uint64_t>, std::string>> first_stored_;
  std::map<uint64_t, Place> places_;  // of the runs under way, by seed
  std::map<uint64_t, WorkerPool::Ended> ended_;  // by seed, as long as an earlier one still runs
  std::string hint_;  // of the first failure that has one
  std::string hint_of_undone_;
  bool has_valid_seed_ = false;
  SavedStart saved_start_;  // only in the child that runs a block, and in its children
  StartAdvice start_advice_;
  bool storing_ = true;
  FILE* out_ = nullptr;
  WorkerPool pool_;
};

}  // namespace

SweepEnd SweepSeeds(const ResolvedSweep& sweep, const KnownFailures& known, const Console& console) {
  return Sweep(sweep, known, console).RunAll(sweep.resumes);
}

}  // namespace gyre
