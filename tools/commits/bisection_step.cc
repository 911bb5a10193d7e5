#include "tools/commits/bisection_step.h"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "sim/base/text_file.h"
#include "tools/base/interrupt.h"
#include "tools/base/test_file.h"
#include "tools/commits/commit_report.h"
#include "tools/store/store.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

// Empty if no bisection is in progress.
std::string StartOfBisection(const Git& git) {
  const auto read = [&](const char* name) {
    const std::filesystem::path path = git.Line({"rev-parse", "--git-path", name});
    return ReadFile(git.directory() / path).value_or("");
  };
  std::string start = git.CommitOf(std::string(absl::StripAsciiWhitespace(read("BISECT_START"))));
  // Someone may begin at the good commit. The log has lines such as "# bad: [HASH] subject".
  const Words lines = absl::StrSplit(read("BISECT_LOG"), '\n');
  for (const std::string& line : lines) {
    const Words parts = absl::StrSplit(line, absl::ByAnyChar("[]"));
    if (line.starts_with('#') && parts.size() > 2 && git.IsAncestor(start, parts[1])) return git.CommitOf(parts[1]);
  }
  return start;
}

absl::StatusOr<Recorded> ReadCommittedSeed(const Git& git, const std::string& commit, const std::string& place) {
  std::error_code ignored;
  const std::string pattern =
      std::filesystem::absolute(place, ignored).lexically_normal().lexically_relative(git.directory());
  Words paths = git.Fields({"ls-tree", "-r", "-z", "--name-only", commit});
  std::erase_if(paths, [&](const std::string& path) {
    return path != pattern && fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_PERIOD) != 0;
  });
  if (paths.size() != 1) {
    return absl::InvalidArgumentError(Concat(EscapeForTerminal(place), " matches no file of this commit, and ",
                                             paths.size(), " files of ", ShortHash(commit),
                                             ", at which the bisection began. Name one seed file."));
  }
  const absl::StatusOr<std::string> bytes = git.Run({"cat-file", "--filters", Concat(commit, ":", paths[0])});
  const absl::StatusOr<std::string> text = bytes.ok() ? DecodeText(*bytes) : bytes;
  return RecordedOf(text.ok() ? ParseSeedFile(*text, Concat(git.directory(), "/", paths[0])) : text.status());
}

}  // namespace

absl::StatusOr<BisectionStep> BisectionStep::Open(const std::string& place) {
  const Git git(RootOfCheckout(".").value_or(""));
  const std::string start = git.directory().empty() ? "" : StartOfBisection(git);
  absl::StatusOr<Recorded> recorded =
      Exists(place) || start.empty() ? ReadRecorded(place) : ReadCommittedSeed(git, start, place);
  if (!recorded.ok()) return recorded.status();
  BisectionStep step(*std::move(recorded));
  step.root_ = git.directory();
  if (!start.empty()) step.files_.emplace(git, start, step.root_, step.recorded_);
  return step;
}

absl::StatusOr<Recorded> BisectionStep::SetUp(TestVersion version, bool prepares, const Console& console) {
  if (copy_.has_value()) copy_->RemoveSupplied();
  const Git git(root_);
  const TestSupply supply = files_.has_value() ? files_->SupplyFor(git, version) : TestSupply();
  if (!git.status().ok()) return git.status();
  own_ = supply.own;
  Recorded recorded = recorded_;
  if (!supply.links.empty() || !supply.files.empty()) {
    console.Print(DescribeSupply(supply));
    if (!copy_.has_value()) {
      CatchInterrupts();
      absl::StatusOr<PrivateCheckout> copy = PrivateCheckout::Create(root_, recorded.record.config, console);
      if (!copy.ok()) return absl::ResourceExhaustedError(copy.status().message());
      copy_.emplace(*std::move(copy));
    }
    if (absl::Status status = copy_->Supply(supply); !status.ok()) return status;
  }
  if (copy_.has_value()) recorded = copy_->RunInCopy(recorded);
  WatchInputs();
  if (ForgetMissingTest(&recorded.record.config))
    console.Print("This commit lacks the saved test, so the replay has the recorded programs and checks.\n");
  if (!prepares) return recorded;
  const absl::StatusOr<Preparation> preparation = PreparationOf(recorded.record.config, move().ToReal(RealPathOf(".")));
  if (!preparation.ok()) return preparation.status();
  std::string output;
  const absl::Status status =
      copy_.has_value() ? copy_->Build(*preparation, RealDeadline::max(), &output) : RunPreparation(*preparation);
  console.PrintLines(EscapeLines(output));
  WatchInputs();
  if (absl::IsCancelled(status)) return absl::CancelledError("");
  if (!status.ok()) return status;
  return recorded;
}

absl::Status BisectionStep::KeepOutputs(const std::string& store, const Words& others) const {
  const MachineView* const view = copy_.has_value() ? copy_->view() : nullptr;
  if (view == nullptr) return absl::OkStatus();
  absl::Status status = view->Export(store + "/.gitignore", false);
  for (const std::string& workload : ListDirectory(store).value_or(Words())) {
    for (const std::string& name : ListDirectory(Concat(store, "/", workload)).value_or(Words())) {
      if (IsStoredName(name)) status.Update(view->Export(Concat(store, "/", workload, "/", name), false));
    }
  }
  for (const std::string& path : others) status.Update(view->Export(path, true));
  return status;
}

std::optional<TestVersion> BisectionStep::NextVersion(ExitStatus status) const {
  if (status == ExitStatus::kSkip && !own_.empty()) return TestVersion::kNewest;
  // An older client may pass because it lacks the check. But the test of `gyre run` is often flaky by its own fault.
  const auto is_program = [](const std::string& path) { return std::filesystem::path(path).filename() != kTestFile; };
  const bool may_lack_check =
      std::ranges::any_of(own_, is_program) && !HasNode(recorded_.record.config, &NodeTraits::is_standalone);
  return status == ExitStatus::kValid && may_lack_check ? std::optional(TestVersion::kNewestPrograms) : std::nullopt;
}

}  // namespace gyre
