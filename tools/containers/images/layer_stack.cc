#include "tools/containers/images/layer_stack.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <optional>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"

namespace gyre {
namespace {

constexpr FileFacts kDefaultFacts = {};  // dated 1970, which is the same on all machines

// The type of a file as in st_mode, or 0 if the file does not exist.
mode_t KindOf(int parent, const std::string& name) {
  struct stat status;
  return fstatat(parent, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) == 0 ? status.st_mode & S_IFMT : 0;
}

}  // namespace

LayerStack::LayerStack(const std::string& root) : root_(open(root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  directories_[""] = kDefaultFacts;
}

void LayerStack::Remove(int parent, const std::string& name, const std::string& path) {
  RemoveTree(PathBelow(parent, name));
  ForgetDirectory(path, &directories_);
}

// If a lower layer has a link in place of a directory, there is nothing to remove: the link is replaced later.
void LayerStack::ApplyWhiteouts(const Layer& layer) {
  for (const std::string& path : layer.removed) {
    const Place place = PlaceOf(path);
    const ScopedFd parent(OpenBelow(root_.get(), place.directory, Links::kRefused));
    if (parent.valid()) Remove(parent.get(), place.name, path);
  }
  for (const std::string& path : layer.emptied) {
    const ScopedFd directory(OpenBelow(root_.get(), path, Links::kRefused));
    if (!directory.valid()) continue;
    const absl::StatusOr<std::vector<std::string>> names = ListDirectory(PathBelow(directory.get(), ""));
    if (!names.ok()) continue;
    for (const std::string& name : *names) Remove(directory.get(), name, Place{path, name}.path());
  }
}

absl::Status LayerStack::Put(const Layer& layer) {
  ApplyWhiteouts(layer);
  if (absl::Status status = Merge(layer, ""); !status.ok()) return status;
  for (const auto& [path, facts] : layer.directories) {
    if (facts.has_value()) {
      directories_[path] = *facts;
    } else {
      directories_.try_emplace(path, kDefaultFacts);
    }
  }
  for (const auto& [path, target] : layer.links) {
    const Place from = PlaceOf(target);
    const Place to = PlaceOf(path);
    const ScopedFd source(OpenBelow(root_.get(), from.directory, Links::kRefused));
    const ScopedFd place(OpenBelow(root_.get(), to.directory, Links::kRefused));
    if (linkat(source.get(), from.name.c_str(), place.get(), to.name.c_str(), 0) != 0) {
      return absl::DataLossError(Concat("its file ", path, " is a link to ", target, ", which is in no layer"));
    }
  }
  owners_kept_ = owners_kept_ && layer.owners_kept;
  return absl::OkStatus();
}

// Moves the layer's files in `directory`, which is a directory both in the layer and in the stack.
absl::Status LayerStack::Merge(const Layer& layer, const std::string& directory) {
  const std::string source = Concat(layer.root, "/", directory);
  const ScopedFd from(open(source.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  const ScopedFd to(OpenBelow(root_.get(), directory, Links::kRefused));
  if (!from.valid() || !to.valid()) return FileError("open", source, errno);
  const absl::StatusOr<std::vector<std::string>> names = ListDirectory(source);
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    if (absl::Status status = Move(layer, from.get(), to.get(), {directory, name}); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status LayerStack::Move(const Layer& layer, int from, int to, const Place& place) {
  const char* const name = place.name.c_str();
  const std::string path = place.path();
  const mode_t before = KindOf(to, place.name);
  if (before == S_IFDIR && KindOf(from, place.name) == S_IFDIR) return Merge(layer, path);
  if (before != 0) Remove(to, place.name, path);
  if (renameat(from, name, to, name) != 0) return FileError("move", Concat(layer.root, "/", path), errno);
  return absl::OkStatus();
}

absl::Status LayerStack::Finish() {
  // Children come first, because a non-root user may be unable to enter a directory once it has its final mode.
  for (auto each = directories_.rbegin(); each != directories_.rend(); ++each) {
    const ScopedFd directory(OpenBelow(root_.get(), each->first, Links::kFollowed));
    if (!directory.valid()) continue;  // it was behind a link that a later layer has replaced
    const absl::StatusOr<bool> owned = ApplyFacts(each->second, directory.get(), "", false);
    if (!owned.ok()) return owned.status();
    owners_kept_ = owners_kept_ && *owned;
  }
  return absl::OkStatus();
}

}  // namespace gyre
