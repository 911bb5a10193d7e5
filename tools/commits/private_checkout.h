// PrivateCheckout: a temporary copy of the user's checkout, in which gyre can check out and build any commit. Its
// repositories are copies too. One thread.
//
// With namespaces, the process enters a view (machine_view.h) that has the copy at the checkout's own path. Without
// them the copy is at another path, nodes have their write guard, and nothing can be built.
#pragma once

#include <unistd.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/owned_directory.h"
#include "sim/host/tracee/relocation.h"
#include "tools/base/console.h"
#include "tools/commits/git.h"
#include "tools/commits/supervised_child.h"
#include "tools/commits/test_files.h"
#include "tools/workflow/saved_test.h"

namespace gyre {

class PrivateCheckout {
 public:
  // `original` is the root of a checkout. The copy has its uncommitted work too, and can run `config`.
  static absl::StatusOr<PrivateCheckout> Create(const std::string& original, const RunConfig& config,
                                                const Console& console);

  // Returns the hash of a new commit with the uncommitted changes to tracked files, or of HEAD if there are none.
  absl::StatusOr<std::string> CommitChanges();
  // Untracked files stay, except for supplied ones.
  absl::Status CheckOut(const std::string& commit);
  absl::Status Supply(const TestSupply& supply);
  void RemoveSupplied();

  // An error says that there is no view to build in.
  absl::Status CheckCanBuild(const Preparation& preparation) const;
  // The answer is kBuilt if the command succeeds. REQUIRES: CheckCanBuild.
  static constexpr char kBuilt[] = "built";
  absl::StatusOr<ChildAnswer> Build(const Preparation& preparation, RealDeadline deadline) const;
  // The run with the files of the copy. Call it after Supply, because it looks for the programs' interpreters.
  Recorded RunInCopy(Recorded recorded) const;
  // Copies a file or a directory of the view to the same path of the machine, if there is a view.
  absl::Status Export(const std::string& path, bool replaces) const;

  const Git& git() const { return repositories_[0]; }
  const std::string& root() const { return git().directory(); }
  // From the original to the copy. Empty in a view.
  const Relocation& move() const { return move_; }
  // The path at which this process finds the unchanged file.
  std::string RealFileOf(const std::string& path) const;
  // A path for a temporary file, which git and the builds ignore.
  std::string ScratchPath(const std::string& name) const { return root() + "/.git/gyre-" + name; }

 private:
  PrivateCheckout() = default;

  bool has_view() const { return move_.directories.empty(); }
  std::string Outside(const std::string& path) const;
  void PutAsideUntracked(const Git& git, const std::string& commit);
  absl::Status MakeRoomFor(const std::string& path);

  ScopedFd machine_;                         // the real root directory; it outlives `directory_`, whose path uses it
  std::optional<OwnedDirectory> directory_;  // has the copy, and the changes to the view
  Relocation move_;
  uid_t user_ = geteuid();  // outside the view
  gid_t group_ = getegid();
  std::vector<Git> repositories_;      // the main one, then the submodules; a parent comes before its children
  std::vector<std::string> supplied_;  // absolute paths of the files and directories that Supply has created
  std::map<std::string, std::string> put_aside_;  // the temporary paths of untracked files, by their absolute paths
};

}  // namespace gyre
