#include "sim/host/start/shared_volumes.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/open_in_root.h"
#include "sim/base/project.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// Where the image has the directory; empty if it has none, or a link there.
std::string DirectoryIn(const std::string& root, const std::string& path) {
  const std::string whole = fs::path(root + path).lexically_normal().string();
  return RealPathOf(whole) == whole && fs::is_directory(whole) ? whole : "";
}

// Docker fills an empty volume from the image of any container that mounts it.
void OfferImageFiles(const Container& container, const Mount& mount, SharedVolume* volume) {
  std::error_code error;
  const std::string directory = mount.subpath.empty() ? DirectoryIn(container.root, mount.target) : "";
  if (directory.empty()) return;
  if (volume->lower.empty() || (fs::is_empty(volume->lower, error) && !fs::is_empty(directory, error))) {
    volume->lower = directory;
  }
}

// A test that creates a container also sets the owners and modes of the files that it mounts.
std::optional<FileOwner> OwnerFor(const Container& container) {
  if (container.is_of_engine) return std::nullopt;
  return FileOwner{container.user.id, container.user.group};
}

}  // namespace

void SharedVolumes::Add(const Container& container) {
  CHECK(!is_grouped_);
  containers_.push_back(container);
  for (const Mount& mount : container.mounts) {
    struct stat status;
    if (mount.kind != Mount::Kind::kFiles || stat(mount.source.c_str(), &status) != 0) continue;
    if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) devices_[RealPathOf(mount.source)] = status.st_dev;
  }
}

void SharedVolumes::AddLater(const Container& container) {
  if (!is_grouped_) Group();
  for (const Mount& mount : container.mounts) {
    struct stat status;
    if (mount.kind == Mount::Kind::kFiles && stat(mount.source.c_str(), &status) == 0 && S_ISDIR(status.st_mode)) {
      devices_[RealPathOf(mount.source)] = status.st_dev;
    }
    const Key key = Locate(mount).first;
    if (key.second.empty()) continue;
    const auto [found, is_new] = volumes_.try_emplace(key);
    SharedVolume& volume = found->second;
    if (is_new) {
      volume.first = mount;
      volume.owner = OwnerFor(container);
      volume.mount_count = 2;
      volume.is_writable = true;
      if (mount.kind == Mount::Kind::kFiles) volume.lower = key.second;
    }
    if (mount.kind == Mount::Kind::kVolume && !volume.mount.valid()) OfferImageFiles(container, mount, &volume);
  }
}

std::pair<SharedVolumes::Key, std::string> SharedVolumes::Locate(const Mount& mount) const {
  if (mount.kind != Mount::Kind::kFiles) return {{mount.kind, mount.source}, mount.subpath};
  const auto own = devices_.find(RealPathOf(mount.source));
  if (own == devices_.end()) return {{mount.kind, ""}, ""};
  const std::string& path = own->first;
  for (size_t slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    // An overlay does not show the file systems that are mounted below its directory.
    const auto outer = devices_.find(path.substr(0, slash));
    if (outer == devices_.end() || outer->second != own->second) continue;
    return {{mount.kind, outer->first}, path.substr(slash + 1)};
  }
  return {{mount.kind, path}, ""};
}

void SharedVolumes::Group() {
  is_grouped_ = true;
  // Root can use any file, so the owner is the first non-root user with a writable mount, or otherwise a read-only
  // mount.
  for (const bool read_only : {false, true}) {
    for (const Container& container : containers_) {
      for (const Mount& mount : container.mounts) {
        if (mount.read_only != read_only) continue;
        const Key key = Locate(mount).first;
        if (key.second.empty()) continue;
        SharedVolume& volume = volumes_[key];
        if (volume.mount_count++ == 0) volume.first = mount;
        volume.is_writable |= !read_only;
        if (volume.owner.value_or(FileOwner()).user == 0) volume.owner = OwnerFor(container);
        if (mount.kind == Mount::Kind::kFiles) volume.lower = key.second;
        volume.is_file = mount.kind == Mount::Kind::kFiles && !fs::is_directory(volume.lower);
        if (mount.kind == Mount::Kind::kVolume) OfferImageFiles(container, mount, &volume);
      }
    }
  }
  containers_.clear();
}

std::vector<MountSource> SharedVolumes::SourcesOf(const Container& container) {
  if (!is_grouped_) Group();
  std::vector<MountSource> sources;
  for (const Mount& mount : container.mounts) {
    const auto [key, path] = Locate(mount);
    const auto found = volumes_.find(key);
    SharedVolume* volume = found == volumes_.end() ? nullptr : &found->second;
    if (volume != nullptr && volume->mount_count > 1 && (volume->is_writable || mount.kind != Mount::Kind::kFiles)) {
      sources.push_back({volume, volume->is_file ? kSharedFileName : path, volume->owner});
    } else {
      sources.push_back({nullptr, "", OwnerFor(container)});
    }
  }
  return sources;
}

std::string SharedVolumes::PathOf(const Mount& mount) const {
  const auto [key, path] = Locate(mount);
  const auto found = volumes_.find(key);
  if (found == volumes_.end() || !found->second.mount.valid()) return "";
  return Concat("/proc/self/fd/", found->second.mount.get(), path.empty() ? "" : "/", path);
}

std::vector<SharedVolume*> VolumesOf(const std::vector<MountSource>& sources) {
  std::vector<SharedVolume*> volumes;
  for (const MountSource& source : sources) {
    if (source.volume != nullptr && std::ranges::count(volumes, source.volume) == 0) volumes.push_back(source.volume);
  }
  return volumes;
}

void NoteMounts(NodeState& node, const std::vector<MountSource>& sources) {
  for (size_t i = 0; i < sources.size(); ++i) {
    const Mount& mount = node.spec->container->mounts[i];
    const MountSource& source = sources[i];
    const uint64_t device = DeviceAt(node, mount.target);
    if (mount.kind == Mount::Kind::kFiles && IsLayered(node, device)) node.project_devices[device] = source.owner;
    if (source.volume == nullptr) continue;
    const ScopedFd target(OpenInRoot(node.root.get(), mount.target.c_str(), O_PATH | O_CLOEXEC));
    node.shared_mounts.push_back({device, PathOfDescriptor(target.get()), source.path, &source.volume->mount});
  }
}

int64_t NextLookAtSharedFiles(const NodeState& node) {
  if (node.shared_mounts.empty() || (!node.awaits_lock && !node.has_inotify)) return kNever;
  return node.now() + Milliseconds(node.awaits_lock ? 10 : 100).ns();
}

}  // namespace gyre
