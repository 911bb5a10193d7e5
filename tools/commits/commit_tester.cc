#include "tools/commits/commit_tester.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/base/json_fields.h"

namespace gyre {

static void ListFields(SourceLine& of, auto visit) { visit("file", of.file), visit("number", of.number); }
static void ListFields(UntrackedInput& of, auto visit) {
  visit("name", of.name), visit("hash", of.hash), visit("is_image", of.is_image);
}
static void ListFields(CommitResult& of, auto visit) {
  visit("mark", of.mark), visit("text", of.text), visit("log", of.log), visit("runs", of.runs);
  visit("is_confirmed", of.is_confirmed), visit("doubt", of.doubt), visit("search", of.search);
  visit("lines", of.lines), visit("read", of.read), visit("untracked", of.untracked);
  visit("runs_own_code", of.runs_own_code);
}
static void ListFields(ReplayedCommit& of, auto visit) {
  visit("result", of.result), visit("failing", of.failing), visit("error", of.error);
}

namespace {

namespace fs = std::filesystem;

Words LinesOfLog(const std::string& log) {
  return absl::StrSplit(log, absl::ByAnyChar("\r\n"), absl::SkipWhitespace());
}

// A compiler's first error says more than make's last line.
std::string ReasonInLog(const Words& lines) {
  const auto error = std::ranges::find_if(
      lines, [](const std::string& line) { return absl::StrContains(absl::AsciiStrToLower(line), "error"); });
  return lines.empty() ? ""
                       : Concat(": ", EscapeForTerminal(JoinedLines(error == lines.end() ? lines.back() : *error)));
}

// The last lines, each after a line break and indented.
std::string EndOfLog(const Words& lines) {
  constexpr size_t kMaxLines = 15;
  std::string text;
  for (size_t i = lines.size() - std::min(lines.size(), kMaxLines); i < lines.size(); ++i) {
    text += Concat("\n  ", EscapeForTerminal(lines[i]));
  }
  return text;
}

// The executable files of the saved run that a build may make, with their modification times.
std::map<std::string, fs::file_time_type> UntrackedProgramsOf(const CommitJob& job) {
  Words paths;
  for (const Program* program : ProgramsOf(job.recorded.record.config)) paths.push_back(RealPathOf(program->bin));
  for (const auto& [path, hash] : job.recorded.record.manifest) paths.push_back(RealPathOf(path));
  std::map<std::string, fs::file_time_type> programs;
  for (const std::string& path : paths) {
    std::error_code ignored;
    if (fs::is_regular_file(path, ignored) && access(path.c_str(), W_OK | X_OK) == 0 && !job.tracked.contains(path) &&
        !job.files.Has(fs::path(path).lexically_relative(job.checkout.root())) &&
        !Project(job.checkout.root()).IsDependency(path)) {
      programs[path] = fs::last_write_time(path, ignored);
    }
  }
  return programs;
}

}  // namespace

CommitTester::CommitTester(PrivateCheckout* checkout, const TestFiles* files, const Recorded* recorded,
                           CommitTestOptions options)
    : checkout_(*checkout),
      files_(*files),
      recorded_(*recorded),
      options_(std::move(options)),
      directory_(checkout->move().ToReal(RealPathOf("."))) {}

absl::StatusOr<CommitResult> CommitTester::Test(const std::string& commit, TestVersion version, SearchEffort effort) {
  absl::StatusOr<CommitResult> result = TestVersionOf(commit, version, effort);
  if (!result.ok() || result->mark != CommitMark::kSkipped || result->own_test.empty()) return result;
  absl::StatusOr<CommitResult> newest = TestVersionOf(commit, TestVersion::kNewest, effort);
  if (!newest.ok()) return newest;
  result->runs = newest->runs += result->runs;
  return newest->mark == CommitMark::kSkipped ? result : newest;
}

absl::StatusOr<CommitResult> CommitTester::TestVersionOf(const std::string& commit, TestVersion version,
                                                         SearchEffort effort) {
  absl::Status status = checkout_.CheckOut(commit);
  const TestSupply supply = status.ok() ? files_.SupplyFor(checkout_.git(), version) : TestSupply();
  if (status.ok()) status = checkout_.Supply(supply);
  if (!checkout_.git().status().ok()) return checkout_.git().status();
  if (!status.ok()) return CommitResult{.commit = commit, .text = std::string(status.message())};
  absl::StatusOr<CommitResult> result = BuildAndReplay(supply, effort);
  if (!result.ok()) return result;
  result->commit = commit;
  for (const FileChange& file : supply.files) result->supplied.push_back(file.path);
  result->own_test = supply.own;
  for (std::string* text : {&result->text, &result->log})
    *text = absl::StrReplaceAll(*text, {{checkout_.root() + "/", ""}, {checkout_.root(), "."}});
  return result;
}

absl::StatusOr<CommitResult> CommitTester::BuildAndReplay(const TestSupply& supply, SearchEffort effort) {
  const std::string& root = checkout_.root();
  if (chdir(directory_.c_str()) != 0 && chdir(root.c_str()) != 0) return FileError("enter", root, errno);
  std::set<std::string> tracked;
  for (const std::string& name : checkout_.git().Fields({"ls-files", "-z", "--recurse-submodules"}))
    tracked.insert(Concat(root, "/", name));
  const auto saved_run = [&] {
    Recorded recorded = checkout_.RunInCopy(recorded_);
    ForgetMissingTest(&recorded.record.config);
    return recorded;
  };
  Recorded recorded = saved_run();
  const CommitJob job = {checkout_, files_, recorded, options_, supply, tracked, builds_, effort};
  const absl::StatusOr<Preparation> preparation =
      options_.prepare.empty() ? PreparationOf(recorded.record.config, ".") : Preparation{".", options_.prepare};
  if (!preparation.ok()) return CommitResult{.text = JoinedLines(ToStd(preparation.status().message()))};
  std::string output;
  const absl::Status built = preparation->command.empty() ? absl::OkStatus() : Build(*preparation, job, &output);
  const Words log = LinesOfLog(output);
  if (absl::IsAborted(built))
    return CommitResult{.text = Concat(built.message(), ReasonInLog(log)), .log = EndOfLog(log)};
  if (!built.ok()) return built;
  recorded = saved_run();  // a new program may have another interpreter
  const absl::StatusOr<ChildAnswer> child =
      RunSupervised([&] { return EncodeFields(ReplayCommit(job, failing_)).Dump(); }, options_.deadline);
  if (!child.ok()) return child.status();
  ReplayedCommit replayed;
  if (std::string wrong;
      child->answer.empty() || !DecodeFields(ParseJson(child->answer).value_or(Json()), &replayed, &wrong)) {
    return absl::InternalError(Concat("gyre's own process died while it tested a commit. Is the memory or TMPDIR full?",
                                      EndOfLog(LinesOfLog(child->output))));
  }
  if (!replayed.error.empty()) return absl::FailedPreconditionError(replayed.error);
  failing_ = std::move(replayed.failing);
  return replayed.result;
}

// An older build may give its program another name, and the program of the previous commit must not run instead. So
// each build starts without the programs that the first one has written. To make that build write them, they look
// outdated.
absl::Status CommitTester::Build(const Preparation& preparation, const CommitJob& job, std::string* output) {
  std::error_code ignored;
  const bool is_first = !builds_.has_value() && checkout_.view() != nullptr;  // without a view, the files are real
  if (!builds_.has_value()) builds_ = {fs::file_time_type::clock::now()};
  for (const std::string& path : builds_->programs) {
    if (!job.tracked.contains(path)) unlink(path.c_str());
  }
  if (!is_first) return checkout_.Build(preparation, options_.deadline, output);
  const auto outdated = std::chrono::floor<std::chrono::hours>(builds_->start - std::chrono::years(30));
  const std::map<std::string, fs::file_time_type> programs = UntrackedProgramsOf(job);
  for (const auto& [path, time] : programs) fs::last_write_time(path, outdated, ignored);
  absl::Status build = checkout_.Build(preparation, options_.deadline, output);
  for (const auto& [path, time] : programs) {
    if (fs::last_write_time(path, ignored) == outdated) {
      fs::last_write_time(path, time, ignored);
    } else {
      builds_->programs.insert(path);
    }
  }
  return build;
}

}  // namespace gyre
