#include "tools/commits/git.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/base/scoped_fd.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

void SetUpGitProcess() {
  UnsetRepositoryVariables();
  setenv("GIT_LITERAL_PATHSPECS", "1", 1);
  setenv("GIT_OPTIONAL_LOCKS", "0", 1);  // otherwise a query may rewrite the index
  setenv("GIT_TERMINAL_PROMPT", "0", 1);
}

}  // namespace

std::string ContentOf(const ScopedFd& file) { return ReadFile(Concat("/proc/self/fd/", file.get())).value_or(""); }

absl::StatusOr<std::string> Git::Run(const Words& arguments, std::string_view input) const {
  const ScopedFd in(memfd_create("stdin", MFD_CLOEXEC));
  const ScopedFd out(memfd_create("stdout", MFD_CLOEXEC));
  const ScopedFd err(memfd_create("stderr", MFD_CLOEXEC));
  if (!out.valid() || !err.valid() || pwrite(in.get(), input.data(), input.size(), 0) != std::ssize(input))
    return FileError("run", "git", errno);
  Words words = {"git", "-C", directory_};
  for (const char* setting : {"core.fsmonitor=false", "core.hooksPath=/dev/null", "submodule.recurse=false",
                              "user.email=gyre@localhost", "user.name=gyre"}) {
    words.insert(words.end(), {"-c", setting});
  }
  words.insert(words.end(), arguments.begin(), arguments.end());
  const int status = WaitForChild(StartChild(std::move(words), {.fds = {in.get(), out.get(), err.get()},
                                                                .has_own_group = true,
                                                                .orphan_signal = SIGKILL,
                                                                .before_exec = SetUpGitProcess}));
  if (status == 0) return ContentOf(out);
  if (status == kCannotRun) return absl::UnavailableError("git is not installed, or is not on PATH.");
  return absl::FailedPreconditionError(
      Concat("git ", arguments[0], " failed: ", EscapeForTerminal(JoinedLines(ContentOf(err)))));
}

Words Git::Split(const Words& arguments, std::string_view input, char separator) const {
  const absl::StatusOr<std::string> out = Run(arguments, input);
  status_.Update(out.status());
  return absl::StrSplit(out.value_or(""), separator, absl::SkipEmpty());
}

std::string Git::Line(const Words& arguments, std::string_view input) const {
  const Words lines = Lines(arguments, input);
  return lines.empty() ? "" : lines[0];
}

Words Git::Lines(const Words& arguments, std::string_view input) const { return Split(arguments, input, '\n'); }

Words Git::Fields(const Words& arguments) const { return Split(arguments, "", '\0'); }

std::vector<FileChange> Git::Changes(const std::string& from, const std::string& to) const {
  const Words fields = Fields({"diff-tree", "-r", "-z", "-M", "--name-status", "--diff-filter=d", from, to});
  std::vector<FileChange> changes;
  // A status letter, then the old path of a rename, then the path.
  for (size_t i = 0; i + 1 < fields.size(); ++i) {
    const char status = fields[i][0];
    const std::string& old_path = fields[++i];
    if (status == 'R' && i + 1 < fields.size()) ++i;
    changes.push_back({fields[i], status == 'A' ? "" : old_path});
  }
  return changes;
}

std::string Git::CommitOf(const std::string& revision) const {
  if (revision.empty() || revision.starts_with('-') || revision.starts_with('^')) return "";
  const absl::StatusOr<std::string> hash = Run({"rev-parse", "--verify", "--quiet", revision + "^{commit}"});
  return std::string(absl::StripAsciiWhitespace(hash.value_or("")));
}

bool Git::IsAncestor(const std::string& ancestor, const std::string& commit) const {
  return Run({"merge-base", "--is-ancestor", ancestor, commit}).ok();
}

absl::StatusOr<std::string> RootOfCheckout(const std::string& directory) {
  const Git git(directory);
  const std::string root = git.Line({"rev-parse", "--show-toplevel"});
  if (!git.status().ok()) return git.status();
  return RealPathOf(root);
}

void UnsetRepositoryVariables() {
  for (const char* name : {"GIT_ALTERNATE_OBJECT_DIRECTORIES", "GIT_COMMON_DIR", "GIT_DIR", "GIT_INDEX_FILE",
                           "GIT_OBJECT_DIRECTORY", "GIT_PREFIX", "GIT_WORK_TREE"}) {
    unsetenv(name);
  }
}

}  // namespace gyre
