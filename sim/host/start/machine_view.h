// MachineView: while it lives, this process and its children see a copy in the place of the user's checkout, and all
// their changes to files are thrown away. One thread.
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "sim/base/scoped_fd.h"

namespace gyre {

// The view has the unchanged machine below this directory, read-only.
inline constexpr char kMachineInView[] = "/dev/shm/.gyre-machine";

class MachineView {
 public:
  // Enters a user namespace if a view needs one. Returns false if this machine allows no view. `needs_all_ids` is for
  // containers, and makes the process root. REQUIRES: the process has one thread.
  static bool Prepare(bool needs_all_ids);
  // `scratch` gets the changes, and contains `copy`. `has_commands` says that nodes will want their own version of the
  // home directory. REQUIRES: Prepare has succeeded. The paths are absolute, and have no symbolic links.
  static absl::StatusOr<std::unique_ptr<MachineView>> Enter(const std::string& scratch, const std::string& copy,
                                                            const std::string& checkout, bool has_commands);
  ~MachineView();

  // Copies a file or a directory of the view, if it exists, to the same path of the machine.
  absl::Status Export(const std::string& path, bool replaces) const;

 private:
  MachineView() = default;

  std::string directory_;  // the current one
  ScopedFd root_;          // the real one, writable
  ScopedFd outside_;       // the mount namespace to return to
};

}  // namespace gyre
