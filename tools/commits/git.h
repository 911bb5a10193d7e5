// Runs git in one checkout. The program, unlike a library, has the user's filters and knows every repository format.
// One thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/scoped_fd.h"
#include "tools/base/command_line.h"

namespace gyre {

inline constexpr std::string_view kSubmoduleMode = "160000";

// A file that differs between two commits.
struct FileChange {
  std::string path;
  std::string old_path;  // empty: the file is new
};

class Git {
 public:
  explicit Git(std::string directory) : directory_(std::move(directory)) {}

  // Returns stdout. The error quotes git's message.
  absl::StatusOr<std::string> Run(const Words& arguments, std::string_view input = "") const;

  // These are for commands that must succeed. After an error they return nothing, and status() has that error.
  std::string Line(const Words& arguments, std::string_view input = "") const;
  Words Lines(const Words& arguments, std::string_view input = "") const;
  Words Fields(const Words& arguments) const;  // of a command with -z
  // Includes renames, but not deletions.
  std::vector<FileChange> Changes(const std::string& from, const std::string& to) const;
  const absl::Status& status() const { return status_; }

  // The full hash. Empty if `revision` does not name a commit.
  std::string CommitOf(const std::string& revision) const;
  // A commit is its own ancestor.
  bool IsAncestor(const std::string& ancestor, const std::string& commit) const;
  const std::string& directory() const { return directory_; }

 private:
  Words Split(const Words& arguments, std::string_view input, char separator) const;

  std::string directory_;
  mutable absl::Status status_;
};

// The root of the git checkout that has this directory.
absl::StatusOr<std::string> RootOfCheckout(const std::string& directory);

std::string ContentOf(const ScopedFd& file);

// A git hook sets these environment variables. They would point any git command at the hook's repository.
void UnsetRepositoryVariables();

}  // namespace gyre
