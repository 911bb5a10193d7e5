// WriteGuard: stands in for the mounts of a node that has no mount namespace. The node's state owns it.
// One thread: the tracer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/files/mount_plan.h"
#include "sim/host/files/private_root.h"
#include "sim/host/tracee/call.h"
#include "sim/nodes/node.h"

namespace gyre {

// Whether the system call takes or returns a path, or can change a file without a file descriptor that is open for
// writing.
bool IsGuarded(uint64_t nr);

// A path that a system call takes as a string, by the positions of the arguments.
struct PathArgument {
  int directory;  // negative: the working directory
  int path;
  bool needs_content;  // the call reads the file, or changes or renames a file that may be read later
};
std::vector<PathArgument> PathArgumentsOf(uint64_t nr);

class WriteGuard {
 public:
  // `directory` is the node's own. `mounts` says which others it would have had for itself.
  WriteGuard(const std::string& directory, Files files, const NodeSpec& spec, const MountPlan& mounts,
             const Relocation& relocation);

  // The errno with which the call must fail, or 0 if the kernel may make it. Replaces the paths of the node's private
  // files in the call. Reports the first rejected write.
  int Check(Call& call);
  const PrivateRoot& root() const { return root_; }

 private:
  struct Request;
  struct Target;

  Target FindTarget(const Call& call, const Request& request) const;
  int CheckWrite(Call& call, const Request& request, Target* target);

  // All paths are absolute, and have no symbolic links.
  std::vector<std::string> own_;
  std::vector<std::string> users_;  // read-only, also inside a directory of `root_`
  PrivateRoot root_;
  bool has_reported_ = false;
};

}  // namespace gyre
