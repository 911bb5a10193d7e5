#include "sim/host/files/project_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/shown_mounts.h"

namespace gyre {
namespace {

constexpr int64_t kMinute = 60 * kSecond;
// Maps 15 years into one minute, and keeps times distinct if they differ by 9 ms.
constexpr int64_t kFutureCompression = int64_t{1} << 23;

// As in /proc/PID/comm.
constexpr std::string_view kBuildTools[] = {"bmake\n", "cargo\n", "cmake\n", "gmake\n", "make\n", "ninja\n", "samu\n"};
constexpr std::string_view kOutputSuffixes[] = {".a", ".beam", ".class", ".dll", ".jar", ".o", ".so", ".tsbuildinfo"};

FileRole RoleOf(const Project& project, const std::string& path) {
  if (project.IsInstalledModule(path)) return FileRole::kInstalledModule;
  const bool is_output =
      std::ranges::any_of(kOutputSuffixes, [&](std::string_view end) { return path.ends_with(end); });
  return is_output ? FileRole::kBuildOutput : FileRole::kSource;
}

}  // namespace

int64_t ProjectTime(int64_t date) { return date / kMinute * kMinute - kMinute; }

bool IsBuildTool(const Process& process) {
  const std::string name = ReadFile(absl::StrCat("/proc/", process.pid, "/comm")).value_or("");
  return std::ranges::find(kBuildTools, name) != std::end(kBuildTools);
}

bool HasRoles(const NodeState& node, uint64_t device) {
  return node.project_devices.contains(device) || (device == node.volume_device && !node.spec->container.has_value());
}

void FindRole(NodeState& node, int file, const struct stat& status) {
  if (!HasRoles(node, status.st_dev)) return;
  FileRole& role = FileOf(node, status).role;
  if (role != FileRole::kUnknown) return;
  if (status.st_dev == node.volume_device) {
    role = IsAtOrBelow(PathOfDescriptor(file), kSharedMemoryDirectory) ? FileRole::kSharedMemory : FileRole::kData;
    return;
  }
  role = S_ISREG(status.st_mode) ? RoleOf(Project(ProjectOf(*node.spec)), PathOfDescriptor(file)) : FileRole::kSource;
}

int64_t TimeFromBefore(NodeState& node, const Process& process, const struct stat& status) {
  const int64_t real = FromTimespec(status.st_mtim);
  const int64_t sealed = node.file_clock->project_time;
  // A replay has the date of its first run. A later checkout must not appear to be in the future, or make never
  // finishes.
  if (process.is_build_tool) return real <= sealed ? real : sealed + (real - sealed) / kFutureCompression;
  if (!node.project_devices.contains(status.st_dev)) return real;
  const FileRole role = FileOf(node, status).role;
  if (role == FileRole::kInstalledModule) return real;
  return role == FileRole::kBuildOutput ? sealed - kMinute : sealed;
}

void ApplyOwner(NodeState& node, int file, const struct stat& status) {
  const auto found = node.project_devices.find(status.st_dev);
  if (found == node.project_devices.end() || !found->second.has_value() || !IsUntouched(node, status)) return;
  const FileOwner owner = *found->second;
  if (owner == FileOwner{status.st_uid, status.st_gid}) return;
  if (fchownat(file, "", owner.user, owner.group, AT_EMPTY_PATH) != 0) {
    // The mount is read-only or the disk is full. The node's own call then fails too.
  }
}

}  // namespace gyre
