// PrivateCheckout: a temporary copy of the user's checkout, in which gyre can check out and build any commit. Its
// repositories are copies too. One thread.
//
// With namespaces, the process enters a MachineView that has the copy at the checkout's own
// path. Without them the copy is at another path, nodes have their write guard, and nothing can be built.
#pragma once

#include <unistd.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/owned_directory.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/commits/git.h"
#include "tools/commits/supervised_child.h"
#include "tools/commits/test_files.h"
#include "tools/secrets/value_masker.h"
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

  // Runs the command, if any. `output` gets what it prints, with secrets masked. The error is "aborted" if the command
  // fails, "cancelled" as in RunSupervised, and "resource exhausted" if there is no view to build in.
  absl::Status Build(const Preparation& preparation, RealDeadline deadline, std::string* output) const;
  // The run with the files of the copy. Call it after Supply, because it looks for the programs' interpreters.
  Recorded RunInCopy(Recorded recorded) const;

  const Git& git() const { return repositories_[0]; }
  const std::string& root() const { return git().directory(); }
  // From the original to the copy. Empty in a view.
  const Relocation& move() const { return move_; }
  const MachineView* view() const { return view_.get(); }  // nullptr: the machine denies namespaces
  // A path for a temporary file, which git and the builds ignore.
  std::string ScratchPath(const std::string& name) const { return root() + "/.git/gyre-" + name; }

 private:
  PrivateCheckout() = default;

  void PutAsideUntracked(const Git& git, const std::string& commit);
  absl::Status MakeRoomFor(const std::string& path);

  std::optional<OwnedDirectory> directory_;  // has the copy, and the changes to the view
  std::unique_ptr<MachineView> view_;        // ends before that directory is removed
  Relocation move_;
  ValueMasker secrets_;
  uid_t user_ = geteuid();  // outside the view
  gid_t group_ = getegid();
  std::vector<Git> repositories_;      // the main one, then the submodules; a parent comes before its children
  std::vector<std::string> supplied_;  // absolute paths of the files and directories that Supply has created
  std::map<std::string, std::string> put_aside_;  // the temporary paths of untracked files, by their absolute paths
};

}  // namespace gyre
