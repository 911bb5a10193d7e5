// ContainerFiles: the files that a container sees when it starts, which are its image's files overlaid with its mounts.
// Symbolic links resolve as they do in the container, and never escape it. Borrows nothing; any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/nodes/container.h"

namespace gyre::compose {

class ContainerFiles {
 public:
  // `root`: the image's files on this machine.
  ContainerFiles(std::string root, std::vector<Mount> mounts) : root_(std::move(root)), mounts_(std::move(mounts)) {}

  // Maps an absolute path in the container to a path on this machine. Returns nullopt if the file does not exist before
  // the container starts.
  std::optional<std::string> Find(std::string_view path) const;
  // The sorted names in a directory, including mount points. Empty if `path` is not a directory.
  std::vector<std::string> List(std::string_view path) const;
  // The content of a regular file. Empty for any other path.
  std::string Read(std::string_view path) const;
  // Whether a result of Find is in the image rather than in a mount.
  bool IsInImage(std::string_view found) const { return found.starts_with(root_); }

 private:
  std::optional<std::string> PlaceOf(const std::string& path) const;

  const std::string root_;
  const std::vector<Mount> mounts_;
};

}  // namespace gyre::compose
