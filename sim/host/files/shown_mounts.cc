// A node's files are on a tmpfs or an overlay, but databases treat those differently from a disk. InnoDB, for one,
// never syncs a log that has the device of /dev/shm. So each file system that stands for a disk gets the number of a
// block device and the type ext4. The numbers follow the order of the node's places, so a restart keeps them.
#include "sim/host/files/shown_mounts.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/files/cgroup_files.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"

namespace gyre {
namespace {

// Linux reserves it for local use, so /sys/dev/block has no disk of the machine with that number.
constexpr unsigned kDiskMajor = 60;
constexpr uint64_t kFirstMinor = 32;
constexpr uint64_t kSharedMemoryMinor = kFirstMinor - 1;

uint64_t Number(NodeState& node, uint64_t device, unsigned shown_major) {
  return node.devices.try_emplace(device, makedev(shown_major, kFirstMinor + node.devices.size())).first->second;
}

bool IsInMemory(const NodeState& node, const std::string& path) {
  if (!node.spec->container.has_value()) return path.starts_with("/sys/") || path.starts_with("/proc/");
  return path.starts_with("/sys/") || path == "/dev" || path == kSharedMemoryDirectory ||
         std::ranges::any_of(node.spec->container->mounts, [&](const Mount& mount) {
           return mount.target == path && mount.kind == Mount::Kind::kMemory;
         });
}

struct ShownMount {
  std::string path;
  uint64_t device = 0;
  std::string source;
  std::string type;
  const char* access = "rw";
};

// The highest directory above `path` that has its device.
std::string MountPointOf(const NodeState& node, std::filesystem::path path) {
  const uint64_t device = DeviceAt(node, path);
  while (path.has_relative_path() && DeviceAt(node, path.parent_path()) == device) path = path.parent_path();
  return path;
}

std::vector<std::string> OwnMountPoints(const NodeState& node) {
  std::vector<std::string> paths;
  if (node.spec->container.has_value()) {
    paths = {"/dev", kSharedMemoryDirectory};
    for (const Mount& mount : node.spec->container->mounts) paths.push_back(mount.target);
    return paths;
  }
  for (const PrivateDirectory& directory : PrivateDirectories()) paths.emplace_back(directory.path);
  const std::string project = ProjectOf(*node.spec);
  if (!project.empty()) paths.push_back(MountPointOf(node, project));
  return paths;
}

std::vector<ShownMount> ShownMounts(NodeState& node) {
  const bool is_container = node.spec->container.has_value();
  std::vector<ShownMount> mounts = {{"/", is_container ? DeviceOf(node, node.volume_device) : makedev(8, 1),
                                     "/dev/root", "ext4", is_container ? "rw" : "ro"},
                                    {"/proc", makedev(0, 5), "proc", "proc"}};
  for (const std::string& path : OwnMountPoints(node)) {
    const uint64_t real = DeviceAt(node, path);
    if (!node.private_devices.contains(real)) continue;
    const uint64_t device = DeviceAtPath(node, real, path);
    const bool is_disk = major(device) == kDiskMajor;
    mounts.push_back({absl::StrReplaceAll(path, {{"\\", "\\134"}, {" ", "\\040"}, {"\t", "\\011"}, {"\n", "\\012"}}),
                      device, is_disk ? absl::StrFormat("/dev/disk%d", minor(device)) : "tmpfs",
                      is_disk ? "ext4" : "tmpfs"});
  }
  if (HasCgroup(node.spec->container)) mounts.push_back({kCgroupDirectory, makedev(0, 7), "cgroup", "cgroup2", "ro"});
  return mounts;
}

}  // namespace

void NumberDevice(NodeState& node, const std::string& path, uint64_t device) {
  Number(node, device, IsInMemory(node, path) ? 0 : kDiskMajor);
}

uint64_t DeviceOf(NodeState& node, uint64_t device) { return major(device) != 0 ? device : Number(node, device, 0); }

uint64_t DeviceOfFile(NodeState& node, uint64_t device, uint64_t inode) {
  const auto file = node.files.find({device, inode});
  const bool is_shared_memory = file != node.files.end() && file->second.role == FileRole::kSharedMemory;
  return is_shared_memory ? makedev(0, kSharedMemoryMinor) : DeviceOf(node, device);
}

uint64_t DeviceAtPath(NodeState& node, uint64_t device, std::string_view path) {
  const bool is_shared_memory = device == node.volume_device && IsAtOrBelow(path, kSharedMemoryDirectory);
  return is_shared_memory ? makedev(0, kSharedMemoryMinor) : DeviceOf(node, device);
}

bool LooksLikeDisk(NodeState& node, int file) {
  struct stat status = {};
  return fstat(file, &status) == 0 && node.private_devices.contains(status.st_dev) &&
         major(DeviceAtPath(node, status.st_dev, PathOfDescriptor(file))) == kDiskMajor;
}

std::string MountTable(NodeState& node) {
  std::string table;
  for (const ShownMount& mount : ShownMounts(node)) {
    absl::StrAppendFormat(&table, "%s %s %s %s 0 0\n", mount.source, mount.path, mount.type, mount.access);
  }
  return table;
}

std::string MountInfo(NodeState& node) {
  constexpr int kRootId = 20;  // as fdinfo reports
  std::string table;
  for (int id = kRootId; const ShownMount& mount : ShownMounts(node)) {
    absl::StrAppendFormat(&table, "%d %d %d:%d / %s %s - %s %s %s\n", id, id == kRootId ? 1 : kRootId,
                          major(mount.device), minor(mount.device), mount.path, mount.access, mount.type, mount.source,
                          mount.access);
    ++id;
  }
  return table;
}

}  // namespace gyre
