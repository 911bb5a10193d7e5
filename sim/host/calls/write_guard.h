// WriteGuard: stands in for the read-only mounts of a node that has no mount namespace. The node's state owns it.
// One thread: the tracer.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/tracee/call.h"

namespace gyre {

// Whether the system call can change a file without a file descriptor that is open for writing.
bool MayChangeFile(uint64_t nr);

class WriteGuard {
 public:
  // The node can write below the directories in `own`. `spec` and `relocation` say where the user's files are.
  WriteGuard(std::vector<std::string> own, const NodeSpec& spec, const Relocation& relocation);

  // The errno with which the call must fail, or 0 if the kernel may make it. Reports the first rejected write.
  int Check(Call& call);

 private:
  bool IsWritable(const std::string& path) const;
  bool HoldsUsersFiles(const std::string& path) const;

  // All paths are absolute, and have no symbolic links. The first list that contains a file decides.
  std::vector<std::string> own_;
  std::vector<std::string> users_;   // read-only
  std::vector<std::string> shared_;  // temporary files, devices and caches
  bool has_reported_ = false;
};

}  // namespace gyre
