// ProjectCopy: stands in for the overlay of the user's project, for a node that has no mount namespace. The node owns
// it. One thread.
//
// The user's files are copied. Dependencies, .git and gyre's store are symbolic links to the real directories, which
// calls/write_guard.h makes read-only.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "sim/host/tracee/relocation.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// The directory in which the user wants the node to start. Empty if the node starts in its own.
const std::string& StartDirectoryOf(const NodeSpec& spec);
// The directory that the node gets a copy of. Empty if it starts in its own directory, or in a shared one such as /tmp.
std::string DirectoryToCopy(const NodeSpec& spec);

class ProjectCopy {
 public:
  // Replaces any earlier copy. Fails if the files exceed NodeLimits::file_bytes.
  // REQUIRES: DirectoryToCopy(spec) is not empty.
  static absl::StatusOr<ProjectCopy> Create(const NodeSpec& spec, const Relocation& relocation,
                                            const std::string& node_directory);

  const std::string& original() const { return original_; }
  const std::string& path() const { return path_; }
  // All that was changed since Create, as an archive of ArchivePart::kView (given_files.h).
  std::string Changes() const;

 private:
  ProjectCopy() = default;
  void AddChanges(const std::string& directory, std::string* archive) const;

  std::string original_;  // as the spec names it
  std::string path_;
  // The files as they were copied, by directory and name. A directory is "" or a path such as "/a/b".
  std::map<std::string, std::map<std::string, struct stat>> copied_;
};

}  // namespace gyre
