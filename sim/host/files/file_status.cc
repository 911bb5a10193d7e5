#include "sim/host/files/file_status.h"

#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/private_files.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/shown_mounts.h"

namespace gyre {
namespace {

constexpr off_t kBlockBytes = 4096;

// The number of 512-byte blocks in a file without holes. The real number depends on when the file system writes the
// file back.
blkcnt_t BlocksOf(off_t size) { return (size + kBlockBytes - 1) / kBlockBytes * (kBlockBytes / 512); }

// Whether the file comes from an image or a project. Its ctime and a directory's size then show how and when it was
// unpacked, and not what it contains.
bool IsUnpacked(const NodeState& node, uint64_t device) {
  return node.project_devices.contains(device) ||
         (node.spec->container.has_value() && node.private_devices.contains(device));
}

void SealTimes(NodeState& node, const Process& process, const FileStatus& real, FileStatus* sealed) {
  const struct stat& status = real.fields;
  const FileTimes known = TimesOfFile(node, status);
  const auto shown = [&](const timespec& time, int64_t instead) {
    return ToTimespec(VirtualTime(node, status.st_dev, FromTimespec(time), instead));
  };
  const bool is_project = node.project_devices.contains(status.st_dev);
  const bool is_untouched = IsUnpacked(node, status.st_dev) && IsUntouched(node, status);
  const bool is_from_before = IsFromBefore(node, status) || (is_project && FileOf(node, status).is_machines);
  const timespec modified =
      is_from_before ? ToTimespec(TimeFromBefore(node, process, status)) : shown(status.st_mtim, known.changed);
  const bool hides_access =
      (is_project && is_untouched) || IsForeignAccess(node, status.st_dev, FromTimespec(status.st_atim));
  // gyre copies files of a project up to set their owner, which must not show.
  const bool looks_untouched = is_untouched || (is_project && is_from_before);
  sealed->fields.st_mtim = modified;
  sealed->fields.st_atim = hides_access ? modified : shown(status.st_atim, known.changed);
  sealed->fields.st_ctim = known.status_changed != kNever ? ToTimespec(known.status_changed)
                           : looks_untouched              ? modified
                                                          : shown(status.st_ctim, known.changed);
  sealed->birth = looks_untouched ? modified : shown(real.birth, known.born);
}

// A file in /proc is as old as the node. The link count of /proc itself would reveal the machine's process count.
void SealProcFile(const NodeState& node, const std::string& name, FileStatus* sealed) {
  struct stat& status = sealed->fields;
  status.st_ino = NumberInProc(name);
  status.st_atim = status.st_mtim = status.st_ctim = sealed->birth = ToTimespec(RealtimeStartOf(*node.config));
  if (name == "/proc") status.st_nlink = 1;
}

}  // namespace

bool IsFromBefore(const NodeState& node, const struct stat& status) {
  const FileClock& clock = *node.file_clock;
  const int64_t time = FromTimespec(status.st_mtim);
  if (clock.project_time == kNever || !node.private_devices.contains(status.st_dev)) return false;
  return IsUntouched(node, status) || (time < clock.real_start && !clock.virtual_times.contains(time));
}

std::optional<FileStatus> SealedStatus(NodeState& node, const Process& process, const std::string& proc_name,
                                       const FileStatus& status) {
  const struct stat& real = status.fields;
  FileStatus sealed = status;
  struct stat& fields = sealed.fields;
  if (real.st_dev == node.proc_device && !proc_name.empty()) {
    SealProcFile(node, proc_name, &sealed);
  } else if (IsPrivate(node, real)) {
    const PrivateFile& file = FileOf(node, real);
    fields.st_ino = file.number;
    if (file.is_machines) fields.st_size = file.first_size.value_or(real.st_size);
    SealTimes(node, process, status, &sealed);
  } else {
    return std::nullopt;
  }
  if (IsUnpacked(node, real.st_dev)) {
    fields.st_blksize = kBlockBytes;
    if (S_ISDIR(real.st_mode)) {
      fields.st_nlink = 1;
      fields.st_size = kBlockBytes;
      fields.st_blocks = BlocksOf(kBlockBytes);
    }
  }
  const auto project = node.project_devices.find(real.st_dev);
  if (project != node.project_devices.end() && project->second.has_value() &&
      (IsUntouched(node, real) || FileOf(node, real).is_machines)) {
    fields.st_uid = project->second->user;
    fields.st_gid = project->second->group;
  }
  // A C library then writes each line at once, and none is lost when the program is killed.
  if (node.assertions.Is(real)) fields.st_blksize = 1;
  if (S_ISREG(real.st_mode)) fields.st_blocks = BlocksOf(fields.st_size);
  fields.st_dev = DeviceOfFile(node, real.st_dev, real.st_ino);
  return sealed;
}

}  // namespace gyre
