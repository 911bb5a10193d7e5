// ContainerFiles: the files that a container sees when it starts: those of its image, and what mounts put over them. A
// symbolic link leads where it does for the container, never out of it. Borrows nothing; any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/container.h"

namespace gyre::compose {

class ContainerFiles {
 public:
  // `root`: the image's files on this machine.
  ContainerFiles(std::string root, std::vector<Mount> mounts) : root_(std::move(root)), mounts_(std::move(mounts)) {}

  // Where the file or directory of that absolute path is on this machine; nothing if there is none, or not before the
  // container runs.
  std::optional<std::string> Find(std::string_view path) const;
  // The names in a directory, with those that only a mount has there, sorted. Empty if it is none.
  std::vector<std::string> List(std::string_view path) const;
  // The bytes of a regular file; empty if it is none.
  std::string Read(std::string_view path) const;
  // Whether what Find gave belongs to the image, and not to a mount.
  bool IsInImage(std::string_view found) const { return found.starts_with(root_); }

 private:
  std::optional<std::string> PlaceOf(const std::string& path) const;

  const std::string root_;
  const std::vector<Mount> mounts_;
};

}  // namespace gyre::compose
