// CommittedFiles: the files of a checkout's last commit, which everyone with that commit has. One thread.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace gyre {

class CommittedFiles {
 public:
  // Includes submodules. A home directory has no such files, because a repository of dotfiles is private.
  explicit CommittedFiles(const std::string& checkout);

  // Compares the content itself, because `git status` hides an edit after `update-index --skip-worktree`.
  bool Has(const std::string& path, std::string_view content) const;

 private:
  std::map<std::string, std::string> blobs_;  // the object id by absolute path
};

}  // namespace gyre
