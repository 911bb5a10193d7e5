// PrivateRoot: stands in for the private and the copy-on-write directories of a node that has no mount namespace. The
// node's WriteGuard owns it, and sends the node's system calls there. One thread: the tracer.
//
// The node's version of /a/b is at DIRECTORY/a/b. A symbolic link there whose target is /a/b itself is a *placeholder*:
// the node has not changed that file, or anything below it. So a large cache costs one link, and a change copies one
// file and lists the directories above it. All state is in these files, and therefore outlives a restart.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace gyre {

class PrivateRoot {
 public:
  // The node finds the `empty` directories empty, except for the entries that lead to one of `shown`. It finds the real
  // content in the `covered` ones. No path has a symbolic link.
  PrivateRoot(std::string directory, const std::vector<std::string>& empty, const std::vector<std::string>& covered,
              const std::vector<std::string>& shown);

  // Whether the node's changes to the path are private.
  bool Covers(const std::string& path) const;
  // Whether the path is in DIRECTORY.
  bool Has(const std::string& path) const;
  // The path by which the node knows the file.
  std::string ShownPathOf(const std::string& path) const;
  // The file that the node finds under `name`. `parent` is a result of this function, or "/".
  std::string Find(const std::string& parent, const std::string& name) const;

  // Replaces the placeholders above a covered path with directories. With `copies`, the path itself gets its content
  // too. Returns an errno, or 0.
  int MakeWritable(const std::string& path, bool copies, uint64_t max_bytes) const;
  // Whether the directory is a placeholder, or has one below it.
  bool HasPlaceholders(const std::string& path) const;
  const std::string& directory() const { return directory_; }

 private:
  bool IsPlaceholder(const std::string& path) const;
  int ReplacePlaceholder(const std::string& path, uint64_t max_bytes) const;

  std::string directory_;
  std::vector<std::string> tops_;  // the covered directories that are not inside another one
};

}  // namespace gyre
