#include "tools/commits/commit_replay.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "tools/base/interrupt.h"
#include "tools/commits/hunks.h"
#include "tools/explain/story/markdown.h"
#include "tools/explain/told_run.h"
#include "tools/explain/variant_text.h"
#include "tools/run/cores.h"
#include "tools/workflow/replay.h"

namespace gyre {
namespace {

constexpr uint64_t kFewVariants = 5;
const StackOfReplay kStackOfCommit = {.needs_project = true};

uint64_t RunsOf(const VariantSearch& search) {
  return search.tried + search.pauses.runs + search.other_faults + search.fresh + (search.has_original ? 1 : 0);
}

// For a replay that is neither good nor bad.
std::string WhySkipped(const ReplayVerdict& verdict, const RunSummary& shown) {
  if (verdict.search.has_value() && !verdict.search->not_exercised.empty() && shown.valid != Validity::kInvalid)
    return Concat("not exercised: ", EscapeForTerminal(verdict.search->not_exercised));
  const char* const what = shown.reason == ToString(EndReason::kSetupFailed) ? "does not start"
                           : shown.valid == Validity::kInvalid               ? "fails in another way"
                                                                             : "has no verdict";
  return Concat(what, ": ", EscapeForTerminal(JoinedLines(shown.text.empty() ? NameOf(shown.failure) : shown.text)));
}

class CommitReplay {
 public:
  // Both are borrowed.
  CommitReplay(const CommitJob* job, ReplayedCommit* replayed)
      : job_(*job), result_(replayed->result), failing_(replayed->failing), error_(replayed->error) {}

  // An error is the reason to skip the commit.
  absl::Status Run() {
    WatchInputs();
    if (std::ranges::any_of(failing_, [&](const Json& config) { return FailsAgain(config); })) return absl::OkStatus();
    const absl::StatusOr<OpenedSeed> seed = OpenRecorded(job_.recorded, kStackOfCommit);
    const absl::StatusOr<StoredRun> run = seed.ok() ? RunOnce(seed->config) : seed.status();
    return run.ok() ? Judge(*seed, *run) : run.status();
  }

 private:
  // Empty if the path is not below the root.
  std::string InCheckout(const std::string& path) const {
    const std::string normal = std::filesystem::path(path).lexically_normal();
    return normal.starts_with(root_ + "/") ? normal.substr(root_.size() + 1) : "";
  }

  absl::StatusOr<StoredRun> RunOnce(const RunConfig& config) {
    StoredRunOptions options;
    options.surroundings.directory = run_directory_;
    options.surroundings.interrupted = InterruptFlag();
    options.write_valid = false;
    RemoveTree(run_directory_);
    if (absl::Status status = MakeDirectories(run_directory_); !status.ok()) return status;
    absl::StatusOr<StoredRun> run = RunAndWrite(config, options);
    Unpin();
    ++result_.runs;
    if (run.ok()) NoteInputs(run->record);
    return run;
  }

  // Whether a build has written the file, also with the same bytes.
  bool IsRebuilt(const std::string& path) const {
    std::error_code ignored;
    return job_.builds.has_value() && (job_.builds->programs.contains(path) ||
                                       std::filesystem::last_write_time(path, ignored) >= job_.builds->start);
  }

  // A library has several names, and several services may have one image.
  void AddUntracked(const UntrackedInput& input) {
    if (std::ranges::count(result_.untracked, input) == 0) result_.untracked.push_back(input);
  }

  void NoteInputs(const RunRecord& record) {
    result_.read.clear();
    result_.untracked.clear();
    for (const auto& [path, hash] : record.manifest) {
      const std::string real = RealPathOf(path);
      const std::string name = InCheckout(real);
      if (IsDirectory(real) || absl::StrContains(real, "/__pycache__/")) continue;
      if (job_.checkout.move().ToReal(real) != real && name.empty()) {
        error_ = Concat("The run reads ", ShellWord(real), " in your checkout, and not the copy of the commit. ",
                        "Refer to that file by a relative path, allow user namespaces (see `gyre doctor`), or use "
                        "`git bisect run gyre replay --bisect FILE`.");
      }
      if (std::ranges::count(job_.supply.files, name, &FileChange::path) > 0) continue;
      const bool is_of_system = !job_.files.Has(name);
      const bool is_tracked = job_.tracked.contains(real);
      // Outside the checkout, a toolchain in a directory such as ~/.pyenv is not the project's build.
      const bool may_be_built = !name.empty() || (access(real.c_str(), X_OK) == 0 && !IsInSystemDirectory(real) &&
                                                  !absl::StrContains(real, "/."));
      if (is_tracked && (is_of_system || job_.files.IsInput(name))) result_.read.push_back(name);
      if (is_of_system && (is_tracked || IsRebuilt(real))) {
        result_.runs_own_code = true;
      } else if (is_of_system && may_be_built && !Project(root_).IsDependency(real)) {
        AddUntracked({name.empty() ? real : name, hash});
      }
    }
    for (const NodeConfig& node : record.config.nodes) {
      if (node.container.has_value()) AddUntracked({node.container->image, node.container->digest, true});
    }
  }

  // REQUIRES: `run` is the last one of RunOnce.
  void MarkBad(const StoredRun& run) {
    // Otherwise a failing test, once it is supplied, would blame every commit.
    if (!job_.supply.files.empty() && result_.read.empty() && !job_.builds.has_value()) {
      result_.text = "the run uses no file of this commit";
      return;
    }
    result_.mark = CommitMark::kBad;
    const RunSummary& summary = run.record.result;
    std::string report = Concat(summary.failure.place, "\n", summary.text, "\n");
    if (const auto told = TellRun(run_directory_); told.ok() && !(*told)->stories.empty())
      report += ToMarkdown((*told)->stories[0], *(*told)->evidence, {run_directory_});
    result_.lines = SourceLinesIn(report);
    // A run that was not shrunk has many pauses that its failure does not need.
    constexpr size_t kMaxPauses = 3;
    for (size_t i = 0; run.record.pauses.size() <= kMaxPauses && i < run.record.pauses.size(); ++i) {
      const SourceLine& line = run.record.pauses[i].line;
      result_.lines.push_back({std::filesystem::path(line.file).filename(), line.number});
    }
  }

  // `failing` had the failure at a commit at which the saved run passed.
  bool FailsAgain(const Json& failing) {
    Recorded found = job_.recorded;
    absl::StatusOr<RunConfig> config = ConfigFromJson(failing);
    if (!config.ok()) return false;
    config->found_by = found.record.config.found_by;
    found.record.config = *std::move(config);
    const absl::StatusOr<OpenedSeed> seed = OpenRecorded(std::move(found), kStackOfCommit);
    const absl::StatusOr<StoredRun> run = seed.ok() ? RunOnce(seed->config) : seed.status();
    const bool fails =
        run.ok() && MatchOf(job_.recorded.failure->identity, run->record.result, true) == FailureMatch::kSame;
    if (fails) MarkBad(*run);
    return fails;
  }

  absl::Status Judge(const OpenedSeed& seed, const StoredRun& run) {
    const Recorded& recorded = seed.recorded;
    const ScenarioRun scenario = ScenarioRunOf(recorded, run.record, run.result, true);
    const bool is_full = job_.effort == SearchEffort::kFull;
    // A few runs may miss an operation that still works, so they can only turn a pass into a failure.
    if (scenario.end == ScenarioRun::End::kPasses && !is_full) result_.mark = CommitMark::kGood;
    if (result_.mark == CommitMark::kGood && job_.effort == SearchEffort::kReplay) return absl::OkStatus();
    const std::optional<uint64_t>& nearby = job_.options.nearby;
    const VariantSearchOptions options = {
        .pool = job_.options.pool,
        .count = is_full ? nearby : std::min(nearby.value_or(kFewVariants), kFewVariants),
        .is_for_bisect = true,
        .has_fresh_seeds = is_full};
    const ReplayVerdict verdict =
        JudgeRecorded(job_.options.place, recorded, seed.config, scenario, options, kStackOfCommit, Console());
    const RunSummary shown = verdict.deciding.has_value() ? verdict.deciding->summary : run.record.result;
    const ExitStatus status = StatusOfReplay(ReplayMode::kBisect, recorded, verdict.answer, shown, true);
    if (verdict.search.has_value()) result_.runs += RunsOf(*verdict.search);
    if (status == ExitStatus::kSkip && result_.mark == CommitMark::kGood) return absl::OkStatus();
    result_.mark = CommitMark::kSkipped;
    if (status == ExitStatus::kSkip || (status == ExitStatus::kValid && !verdict.search.has_value()))
      return absl::FailedPreconditionError(WhySkipped(verdict, shown));
    if (!verdict.search.has_value()) {
      MarkBad(run);
      return absl::OkStatus();
    }
    result_.text = DescribeSearch(*verdict.search, *recorded.failure);
    if (status == ExitStatus::kValid) {
      Json json{Json::Object()};
      AddToJson(verdict, recorded, seed.config, "", &json);
      result_.mark = CommitMark::kGood;
      result_.is_confirmed = is_full;
      result_.doubt = EscapeForTerminal(verdict.search->doubt);
      result_.search = *json.Find("variants");
      return absl::OkStatus();
    }
    const absl::StatusOr<StoredRun> again = RunOnce(verdict.deciding->config);
    if (!again.ok()) return again.status();
    if (again->record.result.valid != Validity::kInvalid)
      return absl::AbortedError("a variant failed, but its replay did not");
    MarkBad(*again);
    if (result_.mark == CommitMark::kBad) failing_.insert(failing_.begin(), ConfigToJson(again->record.config));
    return absl::OkStatus();
  }

  const CommitJob& job_;
  CommitResult& result_;
  std::vector<Json>& failing_;
  std::string& error_;
  const std::string root_ = job_.checkout.root();
  const std::string run_directory_ = job_.checkout.ScratchPath("run");
};

}  // namespace

ReplayedCommit ReplayCommit(const CommitJob& job, std::vector<Json> failing) {
  ReplayedCommit replayed = {.failing = std::move(failing)};
  CommitResult& result = replayed.result;
  if (const absl::Status status = CommitReplay(&job, &replayed).Run(); !status.ok())
    result.text = JoinedLines(ToStd(status.message()));
  if (!ChangedInput().empty())
    replayed.error =
        Concat(ShellWord(ChangedInput()), " changed while gyre ran, so gyre stopped. Run the command again.");
  return replayed;
}

}  // namespace gyre
