#include "sim/host/files/steady_files.h"

#include <dirent.h>
#include <fcntl.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/input_watch.h"
#include "sim/base/project.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_scan.h"

namespace gyre {
namespace {

// With xino, overlayfs puts the number of a lower layer into the high bits of an inode number.
constexpr uint64_t kFirstLowerInode = uint64_t{1} << 48;
// In DirectoryEntry::rest, after the length and the type.
constexpr size_t kNameOffset = 3;

// An editor's language server or a native test run writes to caches at any time, and programs verify their content.
bool IsInCache(const NodeState& node, const std::string& path) {
  const auto has = [&](std::string_view part) { return Concat(path, "/").contains(part); };
  if (has("/__pycache__/") || has("/.pytest_cache/") || has("/node_modules/.cache/") || path.starts_with("/tmp/jest_"))
    return true;
  const Project project(node.config->relocation.ToReal(ProjectOf(*node.spec)));
  const auto names_it = [&](const auto& variable) {
    const auto& [name, value] = variable;
    const std::string cache = name == "HOME" ? value + "/.cache" : IsCacheVariable(name) ? value : "";
    return cache.starts_with('/') && IsAtOrBelow(path, cache) && !IsAtOrBelow(project.root(), cache);
  };
  return std::ranges::any_of(node.spec->program.env, names_it) && !project.IsPackage(path);
}

uint64_t InodeOfRemoved(const std::string& path) { return DigestOf(path).low | kFirstLowerInode; }

DirectoryEntry MakeEntry(const std::string& name, uint8_t type, uint64_t inode) {
  constexpr size_t kAlignment = alignof(dirent64);
  const auto length =
      static_cast<uint16_t>((offsetof(dirent64, d_name) + name.size()) / kAlignment * kAlignment + kAlignment);
  std::string rest(length - offsetof(dirent64, d_reclen), '\0');
  std::memcpy(rest.data(), &length, sizeof length);
  rest[kNameOffset - 1] = static_cast<char>(type);
  return {inode, 0, rest.replace(kNameOffset, name.size(), name)};
}

// REQUIRES: the kernel has set the file's modification time during this run.
bool IsEditedOutside(const NodeState& node, int file, const struct stat& status) {
  if (HasUpperInode(status.st_ino) && !S_ISDIR(status.st_mode)) return false;
  struct stat outside = {};
  struct stat again = {};
  lstat(node.MachinePathOf(PathOfDescriptor(file)).c_str(), &outside);
  // The node is stopped, so it has not caused a change between two looks.
  fstat(file, &again);
  const int64_t time = FromTimespec(status.st_mtim);
  return time == FromTimespec(outside.st_mtim) || time != FromTimespec(again.st_mtim);
}

// A rename or chmod outside changes only the ctime, so the modification time may be from before the run.
bool IsMovedOutside(const NodeState& node, int file, const struct stat& status) {
  struct stat outside = {};
  return !HasUpperInode(status.st_ino) && !S_ISDIR(status.st_mode) &&
         lstat(node.MachinePathOf(PathOfDescriptor(file)).c_str(), &outside) == 0 &&
         FromTimespec(outside.st_ctim) == FromTimespec(status.st_ctim) &&
         FromTimespec(outside.st_mtim) == FromTimespec(status.st_mtim);
}

}  // namespace

bool HasUpperInode(uint64_t inode) { return inode < kFirstLowerInode; }

void NoteOpened(NodeState& node, const std::string& path) {
  // The digest of a container's image covers all files but the mounted ones.
  const std::string file = node.MachinePathOf(path);
  struct stat status = {};
  if (file.empty() || node.opened.contains(file) || stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode))
    return;
  node.opened.insert(file);
  if (file.ends_with(".py") || file.ends_with(".pyc")) node.unchecked_modules.push_back(file);
  // Without private mounts, the node itself can change the machine's files.
  if (!node.private_files) return;
  if (IsInCache(node, file) || IsIndex(file)) return NoteMinorInput(file);
  // A node sees the real times of the system's files.
  const bool is_system = IsInSystemDirectory(file) && !node.owns_system_path;
  NoteInput(file, status, is_system ? InputIdentity::kStatus : InputIdentity::kContent);
}

void NoteMissing(const NodeState& node, const std::string& path) {
  if (const std::string file = node.MachinePathOf(path); OutlineOfRemoved(file).has_value()) NoteMissingInput(file);
}

void FindLayer(NodeState& node, int file, const struct stat& status) {
  if (!IsLayered(node, status.st_dev)) return;
  PrivateFile& known = FileOf(node, status);
  const auto is_changed_outside = IsReal(node, FromTimespec(status.st_mtim)) ? IsEditedOutside : IsMovedOutside;
  known.is_machines = IsUntouched(node, status) || is_changed_outside(node, file, status);
  if (!known.is_machines || known.first_size.has_value() || !node.project_devices.contains(status.st_dev)) return;
  const std::string path = node.MachinePathOf(PathOfDescriptor(file));
  if (!IsInCache(node, path)) known.first_size = FirstOutlineOf(path, {status.st_mode, status.st_size}).size;
}

void RestoreListing(NodeState& node, int directory, const struct stat& status, std::vector<DirectoryEntry>* entries) {
  if (status.st_dev == node.volume_device) return;
  const std::string path = node.MachinePathOf(PathOfDescriptor(directory));
  // The directory has its real modification time, which Python compares before each import.
  if (!node.project_devices.contains(status.st_dev)) NoteMinorInput(path);
  if (node.project_devices.contains(status.st_dev) && !path.empty()) node.opened.insert(path + "/");
  std::optional<std::map<std::string, uint8_t>> missing = FirstListingOf(path);
  if (!missing.has_value()) return;
  std::erase_if(*entries, [&](const DirectoryEntry& entry) {
    const bool is_nodes = IsLayered(node, status.st_dev) && HasUpperInode(entry.inode);
    return missing->erase(entry.rest.c_str() + kNameOffset) == 0 && !is_nodes;
  });
  missing->erase(kPythonCacheName);
  for (const auto& [name, type] : *missing) {
    const std::string file = Concat(path, "/", name);
    // The node itself has removed a file that the machine has had all the time.
    if (struct stat outside; lstat(file.c_str(), &outside) == 0 && IsUntouched(node, outside)) continue;
    if (!IsInCache(node, file)) FirstOutlineOf(file, {DTTOIF(type) | (type == DT_DIR ? 0755 : 0644)});
    entries->push_back(MakeEntry(name, type, InodeOfRemoved(file)));
    node.sees_removed_file = true;
  }
}

std::optional<struct stat> StatusOfRemoved(NodeState& node, const Process& process, const std::string& path) {
  const std::filesystem::path normal = std::filesystem::path(path).lexically_normal();
  const std::string file = node.MachinePathOf(normal);
  const std::optional<FileOutline> outline = OutlineOfRemoved(file);
  struct stat status = {};
  if (!outline || fstat(ResolvePath(node, process, AT_FDCWD, normal.parent_path(), true).get(), &status) != 0)
    return std::nullopt;
  status.st_ino = InodeOfRemoved(file);
  status.st_mode = static_cast<mode_t>(outline->mode);
  status.st_size = outline->size;
  status.st_nlink = 1;
  status.st_atim = status.st_mtim = status.st_ctim = {};
  node.sees_removed_file = true;
  return status;
}

}  // namespace gyre
