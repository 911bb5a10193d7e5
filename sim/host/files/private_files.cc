#include "sim/host/files/private_files.h"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/open_in_root.h"
#include "sim/base/rng.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/files/files_in_use.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/project_files.h"
#include "sim/host/files/shown_mounts.h"
#include "sim/host/files/steady_files.h"
#include "sim/host/tracee/renumbering.h"

namespace gyre {
namespace {

// Pipes and sockets have one numbering, whatever their devices.
constexpr uint64_t kNoDevice = 0;

// The kernel's clock for files, which moves in ticks of its timer.
int64_t CoarseWallTime() {
  timespec now;
  clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return FromTimespec(now);
}

// Returns a lower bound for all later file times. Since Linux 6.13, a change that follows a stat gets a fine-grained
// time, which is the floor for all files (Documentation/filesystems/multigrain-ts.rst). Older kernels use the tick.
int64_t NextFileTime(int scratch_file) {
  struct stat status;
  const bool is_stamped =
      fstat(scratch_file, &status) == 0 && futimens(scratch_file, nullptr) == 0 && fstat(scratch_file, &status) == 0;
  return is_stamped ? FromTimespec(status.st_ctim) : CoarseWallTime();
}

// WallTime is a system call, and the coarse clock decides most cases.
bool HasWallTimeReached(int64_t time) {
  const int64_t coarse = CoarseWallTime();
  return time <= coarse || (time <= coarse + 600 * kSecond && time <= WallTime());
}

bool IsStream(const struct stat& status) {
  return (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode)) && major(status.st_dev) == 0;
}

void FindUnnamedDevices(NodeState& node) {
  struct stat status;
  if (stat("/proc/self/ns/mnt", &status) == 0) {
    node.namespace_device = status.st_dev;
    node.unnamed_devices.insert(status.st_dev);
  }
  const ScopedFd memory(memfd_create("", MFD_CLOEXEC)), epoll(epoll_create1(EPOLL_CLOEXEC));
  for (const int fd : {memory.get(), epoll.get(), node.main->pidfd.get()}) {
    if (fstat(fd, &status) == 0) node.unnamed_devices.insert(status.st_dev);
  }
}

// Forgets the numbers of files that are no more: of those on the node's volume that have no name there, and of those
// without a path, if no process uses them.
void ForgetDeletedFiles(NodeState& node) {
  const FileNumbers used = FilesInUse(node);
  absl::erase_if(node.files, [&](const auto& entry) {
    const uint64_t device = entry.first.first;
    const bool goes = device == kNoDevice || device == node.volume_device ||
                      (device != node.namespace_device && node.unnamed_devices.count(device) != 0);
    return goes && used.count(entry.first) == 0;
  });
  constexpr size_t kFewest = 8192;
  node.most_files = std::max(kFewest, 2 * node.files.size());
}

bool HasOwnNumbers(const NodeState& node, uint64_t device) {
  return node.private_devices.count(device) != 0 || node.unnamed_devices.count(device) != 0;
}

bool SetTimes(int file, bool is_link, const timespec* times) {
  const std::string path = is_link ? "" : absl::StrCat("/proc/self/fd/", file);
  return utimensat(is_link ? file : AT_FDCWD, path.c_str(), times, is_link ? AT_EMPTY_PATH : 0) == 0;
}

// The same file through a writable mount; invalid if it is not on a shared volume.
ScopedFd WritableTwin(const NodeState& node, int file, uint64_t device) {
  const std::string path = PathOfDescriptor(file);
  for (auto mount = node.shared_mounts.rbegin(); mount != node.shared_mounts.rend(); ++mount) {
    if (mount->device != device || !(path + "/").starts_with(mount->target + "/")) continue;
    const std::string inside = absl::StrCat("/", mount->path, path.substr(mount->target.size()));
    return ScopedFd(OpenInRoot(mount->volume->get(), inside.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  }
  return ScopedFd();
}

// False if the file keeps its real times.
bool WriteTimes(NodeState& node, int file, const struct stat& status, const timespec* times) {
  if (SetTimes(file, S_ISLNK(status.st_mode), times)) return true;
  // A node cannot copy up another user's file, so the change came from outside, as when gyre makes its store there.
  if (errno == EPERM && !node.spec->container.has_value() && IsLayered(node, status.st_dev)) return false;
  if (errno != EROFS) {
    node.FindLeak("unsealed-file", "real-file-times", {{"error", std::strerror(errno)}});
    return false;
  }
  // Without a writable mount the file cannot change any more, so the time in the table stays right.
  const ScopedFd twin = WritableTwin(node, file, status.st_dev);
  return twin.valid() && SetTimes(twin.get(), S_ISLNK(status.st_mode), times);
}

// A watcher would get an event if gyre replaced the file's times. A test may rename what it watches, so all its files
// count. A server's files count only by their paths, because each look can cost a tick of the kernel's timer.
bool MayBeWatched(const NodeState& node, int file) {
  if (node.watched_paths.empty() || node.spec->command.has_value()) return !node.watched_paths.empty();
  const std::string path = PathOfDescriptor(file);
  return node.watched_paths.contains(path) || node.watched_paths.contains(path.substr(0, path.rfind('/')));
}

// A restored file takes precedence over a deleted file of a lower layer, so the order of the table does not matter.
template <typename Value>
void RenumberFiles(const Renumbering& numbers, absl::flat_hash_map<FileId, Value>* by_file) {
  for (const auto& [old, value] : std::exchange(*by_file, {})) {
    const std::optional<FileId> id =
        old.first == kNoDevice ? FileId(kNoDevice, Renumbered(numbers.streams, old.second)) : numbers.File(old);
    if (id.has_value() && (numbers.files.contains(old) || !by_file->contains(*id))) (*by_file)[*id] = value;
  }
}

}  // namespace

// Makes the system call, since the vDSO's read of the counter may fault (code/counter_fault.h).
int64_t WallTime() {
  timespec now;
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
  return FromTimespec(now);
}

int64_t EarliestFileTime(int64_t after) {
  const ScopedFd scratch_file(memfd_create("", MFD_CLOEXEC));
  while (true) {
    if (const int64_t time = NextFileTime(scratch_file.get()); time > after) return time;
    usleep(500);
  }
}

void FindPrivateDevices(NodeState& node, const std::vector<std::string>& paths) {
  FindUnnamedDevices(node);
  const std::string on_volume = node.spec->container.has_value() ? "/" : kNodeDirectory;
  for (const std::string& path : paths) {
    const uint64_t device = DeviceAt(node, path);
    struct stat outside;
    if (device == 0 || (stat(path.c_str(), &outside) == 0 && device == outside.st_dev)) continue;
    node.private_devices.insert(device);
    NumberDevice(node, path, device);
    if (path != on_volume) continue;
    node.volume_device = device;
    const ScopedFd directory(OpenInRoot(node.root.get(), path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (struct statfs volume; fstatfs(directory.get(), &volume) == 0) node.volume_blocks = volume.f_blocks;
  }
}

uint64_t DeviceAt(const NodeState& node, const std::string& path) {
  const ScopedFd file(OpenInRoot(node.root.get(), path.c_str(), O_PATH | O_CLOEXEC));
  struct stat status;
  return fstat(file.get(), &status) == 0 ? status.st_dev : 0;
}

bool IsLayered(const NodeState& node, uint64_t device) {
  return device != node.volume_device && node.private_devices.count(device) != 0;
}

bool IsUntouched(const NodeState& node, const struct stat& status) {
  return FromTimespec(status.st_ctim) < node.file_clock->real_start;
}

KeptFiles KeepFileNumbers(NodeState& node) {
  KeptFiles kept;
  kept.clock = node.file_clock;
  kept.numbers = node.file_numbers;
  kept.files = std::move(node.files);
  kept.reserved = std::move(node.reserved);
  absl::erase_if(kept.files, [&](const auto& entry) { return !node.IsDisk(entry.first.first); });
  return kept;
}

void GoOnWith(NodeState& node, KeptFiles& kept) {
  node.file_clock = kept.clock;
  node.file_numbers = kept.numbers;
  node.files = kept.files;
  node.reserved = std::exchange(kept.reserved, {});
}

// Binds all fields for the reason given in snapshot/rebind.cc, which also rebinds `disk`.
void RebindFiles(NodeFiles& part, const Renumbering& numbers) {
  [[maybe_unused]] auto& [private_files, has_index_copies, private_devices, kernel_devices, proc_device,
                          namespace_device, unnamed_devices, volume_device, view_device, owns_system_path,
                          sees_removed_file, volume_blocks, reserved, file_clock,
                          project_devices, shared_mounts, awaits_lock, listings, next_listing, files, plain_code,
                          file_numbers, most_files, devices, directory, stand_in, root, has_inotify, watched_paths,
                          cookies, disk, guard] = part;
  const auto device = [&](uint64_t old) { return Renumbered(numbers.devices, old); };
  for (std::set<uint64_t>* set : {&private_devices, &kernel_devices}) {
    for (const uint64_t old : std::exchange(*set, {})) set->insert(device(old));
  }
  proc_device = device(proc_device);
  volume_device = device(volume_device);
  view_device = device(view_device);
  for (SharedMount& mount : shared_mounts) mount.device = device(mount.device);
  RenumberKeys(numbers.devices, &project_devices);
  for (const auto& [old, shown] : std::exchange(devices, {})) devices[device(old)] = shown;
  RenumberFiles(numbers, &files);
  RenumberFiles(numbers, &plain_code);
  for (auto& [key, listing] : std::exchange(listings, {})) {
    const auto [id, old_device, old_inode] = key;
    const auto inode = [&, on = old_device](uint64_t old) { return Renumbered(numbers.files, {on, old}).second; };
    for (DirectoryEntry& entry : listing.entries) entry.inode = inode(entry.inode);
    listings[{id, device(old_device), inode(old_inode)}] = std::move(listing);
  }
}

void RebindFiles(FileClock& clock, const Renumbering& numbers) { RenumberFiles(numbers, &clock.shared_times); }

bool IsPrivate(const NodeState& node, const struct stat& status) {
  return HasOwnNumbers(node, status.st_dev) || IsStream(status);
}

PrivateFile& FileOf(NodeState& node, uint64_t device, uint64_t inode) {
  if (node.files.size() >= node.most_files && node.files.count({device, inode}) == 0) ForgetDeletedFiles(node);
  PrivateFile& file = node.files[{device, inode}];
  if (file.number == 0) {
    file.number = ++node.file_numbers;
    file.times.born = file.times.changed = node.clock.FileTime();
  }
  return file;
}

PrivateFile& FileOf(NodeState& node, const struct stat& status) {
  return FileOf(node, HasOwnNumbers(node, status.st_dev) ? status.st_dev : kNoDevice, status.st_ino);
}

FileTimes& TimesOfFile(NodeState& node, const struct stat& status) {
  FileTimes& own = FileOf(node, status).times;
  const auto is_on = [&](const SharedMount& mount) { return mount.device == status.st_dev; };
  if (std::none_of(node.shared_mounts.begin(), node.shared_mounts.end(), is_on)) return own;
  return node.file_clock->shared_times.try_emplace({status.st_dev, status.st_ino}, own).first->second;
}

uint64_t NumberInProc(const std::string& name) {
  constexpr int kBits = 32;
  return name == "/proc" ? 1 : Key("proc").Add(name).hash() >> (64 - kBits);
}

bool IsReal(const NodeState& node, int64_t time) {
  return time >= node.file_clock->real_start && HasWallTimeReached(time) &&
         !node.file_clock->virtual_times.contains(time);
}

void NoteVirtualTime(NodeState& node, int64_t time) {
  constexpr int64_t kLongestRun = int64_t{30} * 24 * 3600 * kSecond;  // of real time
  if (time < node.file_clock->real_start + kLongestRun) node.file_clock->virtual_times.insert(time);
}

bool IsForeignAccess(const NodeState& node, uint64_t device, int64_t time) {
  return IsLayered(node, device) && HasWallTimeReached(time) && !node.file_clock->virtual_times.contains(time);
}

int64_t VirtualTime(const NodeState& node, uint64_t device, int64_t time, int64_t instead) {
  const bool older = node.unnamed_devices.count(device) != 0 && time < node.file_clock->real_start;
  return older || IsReal(node, time) ? instead : time;
}

bool StampTimes(NodeState& node, int file, const struct stat& status) {
  if (node.private_devices.count(status.st_dev) == 0) return false;
  FindRole(node, file, status);
  FindLayer(node, file, status);
  FileTimes& known = TimesOfFile(node, status);
  // Stamping copies a file up, which a read by anyone on the machine must not cause.
  const bool read = !IsLayered(node, status.st_dev) && IsReal(node, FromTimespec(status.st_atim));
  const int64_t modified = FromTimespec(status.st_mtim);
  if (modified == known.real_change) return false;
  const bool changed = IsReal(node, modified) && !FileOf(node, status).is_machines;
  const bool was_noted = known.written != kNever;
  const int64_t when = was_noted ? known.written : node.clock.FileTime();
  known.written = kNever;
  if (!read && !changed) return false;
  NoteVirtualTime(node, when);
  const timespec omit{0, UTIME_OMIT};
  const timespec times[2] = {read ? ToTimespec(when) : omit, changed ? ToTimespec(when) : omit};
  if (!MayBeWatched(node, file)) {
    if (!WriteTimes(node, file, status, times)) return false;
  } else if (changed) {
    known.real_change = modified;
    EarliestFileTime(modified);  // so that the next change has another mtime
  }
  if (changed) known.changed = when;
  if (changed && !was_noted) known.status_changed = when;
  return true;
}

void NoteWritten(NodeState& node, const struct stat& status) {
  if (node.private_devices.count(status.st_dev) == 0) return;
  FileTimes& times = TimesOfFile(node, status);
  times.written = times.status_changed = node.clock.FileTime();
}

void NoteStatusChanged(NodeState& node, const struct stat& status) {
  if (IsPrivate(node, status)) TimesOfFile(node, status).status_changed = node.clock.FileTime();
}

}  // namespace gyre
