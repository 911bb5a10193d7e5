#include "tools/commits/private_checkout.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <utility>

#include "sim/base/child_process.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "tools/commits/copy_tree.h"
#include "tools/resolve/interpreter.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kExecutableMode = "100755";
constexpr std::string_view kLinkMode = "120000";

// Python accepts a cached module if its source has the same size, and the same modification time in whole seconds.
void RemovePythonCaches(const Git& git, const std::string& commit) {
  for (const std::string& path : git.Fields({"diff-index", "-z", "--name-only", commit, "--"})) {
    const fs::path cache = fs::path(git.directory()) / fs::path(path).parent_path() / "__pycache__";
    if (path.ends_with(".py") && RealPathOf(cache) == cache.lexically_normal()) RemoveTree(cache);
  }
}

// Makes the copied .git a repository of its own directory, with the original's commit.
absl::Status DetachRepository(const Git& git, const std::string& head) {
  const std::string directory = git.directory() + "/.git/";
  for (const char* file : {"config", "config.worktree"}) {
    for (const char* key : {"core.bare", "core.worktree"})
      Git("/").Run({"config", "--file", directory + file, "--unset-all", key}).IgnoreError();  // fails if it is not set
  }
  // With --git-dir, git cannot fall back to a repository around a damaged copy.
  return git.Run({"--git-dir=.git", "update-ref", "--no-deref", "HEAD", head}).status();
}

}  // namespace

absl::StatusOr<PrivateCheckout> PrivateCheckout::Create(const std::string& original, const RunConfig& config,
                                                        const Console& console) {
  UnsetRepositoryVariables();
  PrivateCheckout checkout;
  checkout.secrets_ = MaskerOf(CallersSecrets());  // a build gets all of gyre's environment
  for (const Secret& secret : WithSecrets(config).value_or(config).secrets) checkout.secrets_.AddSecret(secret.value);
  const bool has_view =
      MachineView::Prepare(HasContainers(config.nodes) || HasNode(config, &NodeTraits::creates_containers));
  absl::StatusOr<OwnedDirectory> directory = OwnedDirectory::CreateTemporary("gyre-checkout-");
  if (!directory.ok()) return directory.status();
  const std::string scratch = RealPathOf(checkout.directory_.emplace(*std::move(directory)).path());
  // Docker names a Compose project, and its images, after the directory.
  const std::string copy = Concat(scratch, "/", has_view ? "copy" : fs::path(original).filename().string());
  if (!has_view) checkout.move_ = {{{original, copy}}};
  // Git sets the time of an object that it would write again, so it may see the real ones only in a view.
  const auto heads = CopyCheckout(original, copy, has_view ? kMachineInView : "", console);
  if (!heads.ok()) return heads.status();
  if (has_view) {
    const auto is_command = [](const NodeConfig& node) { return node.workspace.has_value(); };
    auto view = MachineView::Enter(scratch, copy, original, std::ranges::any_of(config.nodes, is_command));
    if (!view.ok()) return view.status();
    checkout.view_ = *std::move(view);
  }
  for (const auto& [path, head] : *heads) {
    const Git& git = checkout.repositories_.emplace_back((has_view ? original : copy) + path);
    if (absl::Status status = DetachRepository(git, head); !status.ok()) return status;
  }
  return checkout;
}

absl::StatusOr<std::string> PrivateCheckout::CommitChanges() {
  // A repository records the commits of its submodules, so they come first.
  for (const Git& each : std::vector(repositories_.rbegin(), repositories_.rend())) {
    each.Line({"add", "--update"});
    const std::string tree = each.Line({"write-tree"});
    if (tree != each.Line({"rev-parse", "HEAD^{tree}"})) {
      const std::string commit = each.Line({"commit-tree", "--no-gpg-sign", "-p", "HEAD", tree}, "Uncommitted changes");
      each.Line({"update-ref", "HEAD", commit});
    }
    if (!each.status().ok()) return each.status();
  }
  return git().CommitOf("HEAD");
}

void PrivateCheckout::RemoveSupplied() {
  std::for_each(supplied_.rbegin(), supplied_.rend(), RemoveTree);
  supplied_.clear();
}

absl::Status PrivateCheckout::CheckOut(const std::string& commit) {
  RemoveSupplied();
  for (size_t i = 0; i < repositories_.size(); ++i) {
    const Git& each = repositories_[i];
    std::string wanted = commit;
    if (i > 0) {
      const fs::path path = each.directory();
      // Git answers from the repository around the submodule: the mode, "commit" and the hash.
      const std::string entry = Git(path.parent_path()).Line({"ls-tree", "HEAD", path.filename()});
      if (!entry.starts_with(kSubmoduleMode) || RealPathOf(path) != path) continue;
      wanted = entry.substr(0, entry.find('\t'));
      wanted.erase(0, wanted.rfind(' ') + 1);
      if (!Exists(path / ".git") || each.CommitOf(wanted).empty())
        return absl::NotFoundError(Concat("the submodule ", ShellWord(path.filename().string()), " lacks its commit"));
    }
    RemovePythonCaches(each, wanted);
    PutAsideUntracked(each, wanted);
    absl::Status status = each.Run({"checkout", "--quiet", "--force", "--detach", wanted}).status();
    if (!status.ok()) return status;
  }
  std::erase_if(put_aside_, [](const auto& file) {
    const auto& [path, aside] = file;
    const fs::path parent = fs::path(path).parent_path();
    std::error_code ignored;
    return !Exists(path) && fs::weakly_canonical(parent, ignored) == parent && MakeDirectories(parent).ok() &&
           std::rename(aside.c_str(), path.c_str()) == 0;
  });
  return absl::OkStatus();
}

// An old commit may track what is ignored today, such as vendor/. Git would overwrite it, and later delete it.
void PrivateCheckout::PutAsideUntracked(const Git& git, const std::string& commit) {
  for (const std::string& name :
       git.Fields({"diff-index", "-z", "--cached", "--name-only", "--diff-filter=D", commit, "--"})) {
    const std::string path = Concat(git.directory(), "/", name);
    const std::string aside = ScratchPath(DigestOf(path).Hex());
    const bool is_file_of_copy = !IsDirectory(path) && IsAtOrBelow(RealPathOf(fs::path(path).parent_path()), root());
    if (is_file_of_copy && !put_aside_.contains(path) && std::rename(path.c_str(), aside.c_str()) == 0)
      put_aside_[path] = aside;
  }
}

absl::Status PrivateCheckout::MakeRoomFor(const std::string& path) {
  fs::path first_new = path;
  while (!Exists(first_new.parent_path())) first_new = first_new.parent_path();
  if (!IsAtOrBelow(RealPathOf(first_new.parent_path()), root()))
    return absl::FailedPreconditionError(Concat(ShellWord(path), " is behind a link that leaves the checkout"));
  if (!Exists(path)) supplied_.push_back(first_new);
  unlink(path.c_str());
  return MakeDirectories(fs::path(path).parent_path());
}

absl::Status PrivateCheckout::Supply(const TestSupply& supply) {
  const auto link = [](const std::string& target, const std::string& path) {
    return symlink(target.c_str(), path.c_str()) == 0 ? absl::OkStatus() : FileError("create", path, errno);
  };
  for (const auto& [name, old_name] : supply.links) {
    const fs::path path = fs::path(root()) / name;
    if (Exists(path)) continue;  // by way of a linked directory
    absl::Status status = MakeRoomFor(path);
    if (status.ok())
      status = link((fs::path(root()) / old_name).lexically_relative(RealPathOf(path.parent_path())), path);
    if (!status.ok()) return status;
  }
  for (const auto& [name, old_name] : supply.files) {
    const std::string path = Concat(root(), "/", old_name.empty() ? name : old_name);
    const std::string entry = git().Line({"ls-tree", supply.source, name});
    const absl::StatusOr<std::string> content = git().Run({"cat-file", "--filters", Concat(supply.source, ":", name)});
    absl::Status status = content.ok() ? MakeRoomFor(path) : content.status();
    if (status.ok()) status = entry.starts_with(kLinkMode) ? link(*content, path) : WriteFileAtomically(path, *content);
    if (!status.ok()) return status;
    if (entry.starts_with(kExecutableMode)) chmod(path.c_str(), S_IRWXU | S_IRGRP | S_IXGRP | S_IROTH | S_IXOTH);
    if (path.ends_with(".py")) RemoveTree(fs::path(path).parent_path() / "__pycache__");
  }
  return absl::OkStatus();
}

absl::Status PrivateCheckout::Build(const Preparation& preparation, RealDeadline deadline, std::string* output) const {
  if (preparation.command.empty()) return absl::OkStatus();
  if (view_ == nullptr) {
    return absl::ResourceExhaustedError(
        "This machine denies namespaces, so the prepare command of an older commit could change your real files. gyre "
        "has built nothing. Allow namespaces (see `gyre doctor`).");
  }
  const auto build = [&] {
    mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);  // a container may keep the outer one
    if (geteuid() != user_) EnterUserNamespaceAs(user_, group_);
    const pid_t shell = StartChild({kBash, "-c", preparation.command}, {.directory = preparation.directory});
    int status = -1;
    while (shell > 0 && wait(&status) != shell) {  // process 1 reaps the orphans too
    }
    return status == 0 ? "built" : "";
  };
  const absl::StatusOr<ChildAnswer> child = RunSupervised(build, deadline, CLONE_NEWNS | CLONE_NEWPID);
  if (absl::IsCancelled(child.status())) return absl::CancelledError("A build was stopped.");
  if (!child.ok()) return child.status();
  std::string command = preparation.command;
  *output = child->output;
  for (std::string* text : {&command, output}) secrets_.Mask(text);
  return child->answer.empty() ? absl::AbortedError(Concat("`", EscapeForTerminal(command), "` fails"))
                               : absl::OkStatus();
}

Recorded PrivateCheckout::RunInCopy(Recorded recorded) const {
  recorded.store.clear();  // so that the run follows the commit's gyre.toml
  if (view_ == nullptr) ApplyMoves(move_, &recorded.record);
  RunConfig& config = recorded.record.config;
  // As for a seed file: the kernel finds the interpreter of a standalone node.
  if (HasNode(config, &NodeTraits::is_standalone)) return recorded;
  std::vector<std::string> ignored;
  for (Program* program : ProgramsOf(config)) program->interpreter = InterpreterOf(program->bin, &ignored);
  return recorded;
}

}  // namespace gyre
