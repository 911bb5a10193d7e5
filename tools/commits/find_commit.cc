#include "tools/commits/find_commit.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/progress.h"
#include "tools/commits/commit_report.h"
#include "tools/commits/commit_search.h"
#include "tools/commits/commit_tester.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

// Hashes. Either is empty if the user has left it out.
struct TypedRange {
  std::string good;
  std::string bad;
};

absl::StatusOr<TypedRange> ReadRange(const Git& git, const std::string& text) {
  if (text.contains("...")) return absl::InvalidArgumentError("--commits: a range has two dots, as in v1.0..HEAD.");
  const std::pair<std::string, std::string> names = absl::StrSplit(text, absl::MaxSplits("..", 1));
  TypedRange range = {git.CommitOf(names.first), git.CommitOf(names.second)};
  for (const auto& [name, commit] : {std::pair(names.first, range.good), std::pair(names.second, range.bad)}) {
    if (name.empty() || !commit.empty()) continue;
    return absl::InvalidArgumentError(Concat("--commits: '", EscapeForTerminal(name), "' is not a commit of ",
                                             ShellWord(git.directory()),
                                             ". Give a range such as v1.0..HEAD, or none."));
  }
  const std::string newest = range.bad.empty() ? git.CommitOf("HEAD") : range.bad;
  if (newest.empty()) return absl::FailedPreconditionError("--commits: this repository has no commit yet.");
  if (range.good.empty()) return range;
  // A good commit on another branch says the same about the commit at which the branches part.
  const std::string base = git.Run({"merge-base", range.good, newest}).value_or("");
  range.good = git.CommitOf(base.substr(0, base.find('\n')));
  if (!range.good.empty() && (range.good != newest || range.bad.empty())) return range;
  return absl::InvalidArgumentError(Concat("--commits: ", ShellWord(text),
                                           " has no commit to test. Give the older, good "
                                           "commit first: GOOD..BAD."));
}

absl::StatusOr<Recorded> ReadFailure(const std::string& place) {
  if (!IsSeedFile(place) && !Exists(Concat(place, "/", kRunRecordFile))) {
    return absl::NotFoundError(Concat(ShellWord(place), Exists(place) ? " is not a stored run" : " does not exist",
                                      ". Give one seed file, or the directory of one failing run."));
  }
  absl::StatusOr<Recorded> recorded = ReadRecorded(place);
  if (!recorded.ok()) return recorded;
  if (!recorded->record.config.pack.empty()) {
    return absl::InvalidArgumentError(
        "A pack has its own files. Run `gyre save PACK FILE` in your checkout, and bisect FILE.");
  }
  if (!recorded->failure.has_value())
    return absl::InvalidArgumentError(
        Concat(ShellWord(place), " has no failure. Give a failing run or its seed file."));
  const absl::Status has_secrets = WithSecrets(recorded->record.config).status();
  return has_secrets.ok() ? recorded : has_secrets;
}

absl::StatusOr<Words> AbsolutePathsOf(const Words& test_files, const Git& git, const std::string& source,
                                      const std::string& original) {
  Words paths;
  for (const std::string& typed : test_files) {
    std::error_code ignored;
    const std::filesystem::path path = paths.emplace_back(std::filesystem::absolute(typed, ignored).lexically_normal());
    const std::string name = path.lexically_relative(original);
    if (name != "." && git.Run({"cat-file", "-e", Concat(source, ":", name)}).ok()) continue;
    return absl::InvalidArgumentError(
        Concat("--test-files: git does not track ", ShellWord(typed),
               ". Name tracked files or directories of the test; untracked files stay in every commit anyway."));
  }
  return paths;
}

class CommitFinder {
 public:
  // All are borrowed. `uncommitted` is the private commit with the user's changes, or empty.
  CommitFinder(const Git* git, TestFiles* files, CommitTester* tester, std::string uncommitted, const Console* console)
      : git_(*git), files_(*files), tester_(*tester), uncommitted_(std::move(uncommitted)), console_(*console) {}

  absl::StatusOr<FoundCommit> Find(const TypedRange& range) {
    const absl::StatusOr<CommitResult> newest = Test(range.bad, TestVersion::kOwn, SearchEffort::kFull);
    if (absl::IsCancelled(newest.status())) {
      found_.range.bad = range.bad;
      found_.guess = range.good;
      return found_;
    }
    if (!newest.ok()) return newest.status();
    if (newest->mark != CommitMark::kBad) return NotBadError(*newest, found_.details[range.bad]);
    absl::Status status = Search(*newest, range.good, TestVersion::kOwn, &found_.range);
    if (status.ok()) status = LookBehindTestChange();
    if (!status.ok() && !absl::IsCancelled(status)) return status;
    found_.range.is_finished = status.ok();
    if (!found_.range.results.contains(range.good)) found_.guess = range.good;

    const CommitResult& oldest = found_.range.results.at(found_.range.bad);
    found_.has_prepared = tester_.has_prepared();
    std::ranges::copy_if(newest->untracked, std::back_inserter(found_.unchanged),
                         [&](const UntrackedInput& input) { return IsInEveryRun(input); });
    const bool is_one_system = !found_.unchanged.empty() && found_.unchanged.size() == newest->untracked.size();
    if (status.ok() && found_.range.good.empty() && !oldest.runs_own_code && is_one_system && found_.tested.size() > 1)
      return NotRebuiltError(found_);
    if (status.ok() && found_.range.suspects.empty() && !found_.range.good.empty())
      found_.hunks = HunksOf(git_, oldest);
    found_.is_shallow = git_.Line({"rev-parse", "--is-shallow-repository"}) == "true";
    if (!git_.status().ok()) return git_.status();
    return found_;
  }

 private:
  absl::StatusOr<CommitResult> Test(const std::string& commit, TestVersion version, SearchEffort effort) {
    Words fields = git_.Lines({"log", "-1", "--no-show-signature", "--format=a%an%nd%as%ns%s", commit});
    fields.resize(3, " ");
    const CommitDetails& details = found_.details[commit] = {fields[0].substr(1), fields[1].substr(1),
                                                             fields[2].substr(1), commit == uncommitted_};
    StatusLine progress(console_);
    progress.Show(Concat(
        effort == SearchEffort::kFull && !found_.tested.empty() ? "Trying variants and fresh seeds at " : "Testing ",
        CommitInWords(commit, details)));
    absl::StatusOr<CommitResult> result = tester_.Test(commit, version, effort);
    progress.Clear();
    if (absl::IsCancelled(result.status()) && !result.status().message().empty()) {
      console_.Print(Concat("Stopped while building ", CommitInWords(commit, details),
                            ". To skip a build that hangs, begin its command with `timeout SECONDS`.\n"));
    }
    if (!result.ok()) return result;
    found_.tested.push_back(*result);
    console_.PrintLines(ProgressLineOf(*result, details, console_.columns));
    std::fflush(console_.out);
    return result;
  }

  absl::Status Search(const CommitResult& bad, const std::string& guess, TestVersion version, CommitRange* range) {
    const auto test = [&](const std::string& commit, SearchEffort effort) { return Test(commit, version, effort); };
    return SearchCommits(git_, bad, guess, test, range);
  }

  // A commit that adds a check to the test fails, and its parent passes, although the bug may be far older.
  absl::Status LookBehindTestChange() {
    const CommitRange first = found_.range;
    for (const std::string& good : first.good) {
      const std::vector<FileChange> changes = git_.Changes(good, first.bad);
      Words files = files_.AddChangedTests(changes, first.results.at(first.bad));
      for (const FileChange& change : changes) {
        if (std::ranges::count(first.results.at(good).own_test, change.path) > 0) files.push_back(change.path);
      }
      if (files.empty()) continue;
      console_.Print(
          Concat("The test has changed too. Trying older commits with the newest ", NamesInWords(files), ":\n"));
      const absl::StatusOr<CommitResult> parent = Test(good, TestVersion::kNewest, SearchEffort::kFull);
      if (!parent.ok()) return parent.status();
      if (parent->mark == CommitMark::kGood) continue;
      found_.test_change = {first.bad, files, *parent};
      if (parent->mark == CommitMark::kSkipped) continue;
      CommitRange older;
      absl::Status status = Search(*parent, "", TestVersion::kNewest, &older);
      if (!older.good.empty()) found_.range = std::move(older);
      return status;
    }
    return absl::OkStatus();
  }

  bool IsInEveryRun(const UntrackedInput& input) const {
    return std::ranges::all_of(found_.tested, [&](const CommitResult& result) {
      return result.mark == CommitMark::kSkipped || std::ranges::count(result.untracked, input) > 0;
    });
  }

  const Git& git_;
  TestFiles& files_;
  CommitTester& tester_;
  const std::string uncommitted_;
  const Console& console_;
  FoundCommit found_;
};

}  // namespace

absl::StatusOr<FoundCommit> FindCommit(const CommitRequest& request, const Console& console) {
  const absl::StatusOr<Recorded> recorded = ReadFailure(request.test.place);
  if (!recorded.ok()) return recorded.status();
  const absl::StatusOr<std::string> root = RootOfCheckout(".");
  if (!root.ok()) {
    return absl::FailedPreconditionError(
        Concat("--commits must run in the git checkout of the tested project, but ", root.status().message()));
  }
  const Git original(*root);
  absl::StatusOr<TypedRange> range = ReadRange(original, request.range);
  if (!range.ok()) return range.status();
  const std::string head = original.CommitOf("HEAD");
  const std::string place = RealPathOf(request.test.place);
  absl::StatusOr<PrivateCheckout> checkout = PrivateCheckout::Create(*root, recorded->record.config, console);
  const absl::StatusOr<std::string> source = checkout.ok() ? checkout->CommitChanges() : checkout.status();
  if (!source.ok()) return source.status();
  if (range->bad.empty()) range->bad = *source;
  const absl::StatusOr<Words> chosen = AbsolutePathsOf(request.test_files, checkout->git(), *source, *root);
  if (!chosen.ok()) return chosen.status();
  TestFiles files(checkout->git(), *source, *root, *recorded, {request.test.prepare, *chosen});
  CommitTestOptions options = request.test;
  options.place = (checkout->view() == nullptr ? "" : kMachineInView) + place;  // old commits lack it
  CommitTester tester(&*checkout, &files, &*recorded, options);
  return CommitFinder(&checkout->git(), &files, &tester, *source == head ? "" : *source, &console).Find(*range);
}

}  // namespace gyre
