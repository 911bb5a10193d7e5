#include "sim/host/snapshot/file_tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_split.h"
#include "sim/base/file.h"
#include "sim/host/disk/file_content.h"
#include "sim/host/files/private_files.h"
#include "sim/host/snapshot/proc_text.h"

namespace gyre::snapshot {
namespace {

constexpr char kSpareName[] = ".gyre-snapshot";

bool IsDots(const std::string& name) { return name == "." || name == ".."; }

std::string Below(const std::string& directory, const std::string& name) {
  return Concat(directory == "/" ? "" : directory, "/", name);
}

NamesAndInodes List(const std::string& path, int base = AT_FDCWD) {
  NamesAndInodes listing;
  DIR* const directory = fdopendir(openat(base, path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (directory == nullptr) return listing;
  while (const dirent* entry = readdir(directory)) listing.emplace_back(entry->d_name, entry->d_ino);
  closedir(directory);
  return listing;
}

std::vector<std::string> NamesIn(const NamesAndInodes& listing) {
  std::vector<std::string> names;
  for (const auto& [name, inode] : listing) {
    if (!IsDots(name)) names.push_back(name);
  }
  return names;
}

std::vector<std::pair<std::string, std::string>> ReadAttributes(const char* path) {
  const auto read_sized = [](const auto& get) {
    std::string bytes(static_cast<size_t>(std::max<ssize_t>(get(nullptr, 0), 0)), '\0');
    if (!bytes.empty()) get(bytes.data(), bytes.size());
    return bytes;
  };
  const std::vector<std::string> names = absl::StrSplit(
      read_sized([&](char* to, size_t size) { return llistxattr(path, to, size); }), '\0', absl::SkipEmpty());
  std::vector<std::pair<std::string, std::string>> attributes;
  for (const std::string& name : names) {
    if (name == "security.selinux") continue;  // the kernel assigns it
    attributes.emplace_back(name,
                            read_sized([&](char* to, size_t size) { return lgetxattr(path, name.c_str(), to, size); }));
  }
  return attributes;
}

// Whether a recent change came from outside, as when gyre writes to a store in the project. A file that the node has
// copied up has its own ctime, which cannot move while the node is stopped.
bool IsChangedOutside(const SavedFile& file, const std::string& lower, const Inside& inside) {
  struct stat outside = {}, again = {};
  fstatat(inside.machine_root, Concat(".", lower).c_str(), &outside, AT_SYMLINK_NOFOLLOW);
  lstat(file.path.c_str(), &again);
  const int64_t changed = FromTimespec(file.status.st_ctim);
  return changed == FromTimespec(outside.st_ctim) || changed != FromTimespec(again.st_ctim);
}

void RemoveAll(const std::string& path) {
  std::error_code ignored;  // a mount point stays
  std::filesystem::remove_all(path, ignored);
}

void RemoveDeletedEntries(const SavedFile& directory) {
  const std::map<std::string, uint64_t> kept(directory.listing.begin(), directory.listing.end());
  for (const std::string& name : NamesIn(directory.lower_listing ? *directory.lower_listing : List(directory.path))) {
    if (!kept.contains(name)) RemoveAll(Below(directory.path, name));
  }
}

// tmpfs lists entries in the order of their creation, in a direction that depends on the kernel. A rename counts as a
// creation. Mount points cannot be renamed, so only the entries that must move are.
void RestoreOrder(const SavedFile& directory, Attempt& attempt) {
  std::vector<std::string> wanted = NamesIn(directory.listing);
  std::vector<std::string> present = NamesIn(List(directory.path));
  struct statfs system = {};
  if (present == wanted || statfs(directory.path.c_str(), &system) != 0 || system.f_type != TMPFS_MAGIC) return;
  const std::string spare = Below(directory.path, kSpareName);
  if (!attempt.Check(mknod(spare.c_str(), S_IFREG, 0), spare)) return;
  if (NamesIn(List(directory.path)).front() == kSpareName) {
    std::reverse(wanted.begin(), wanted.end());
    std::reverse(present.begin(), present.end());
  }
  unlink(spare.c_str());
  auto in_order = present.begin();
  for (const std::string& name : wanted) {
    in_order = std::find(in_order, present.end(), name);
    const std::string path = Below(directory.path, name);
    if (in_order == present.end() && rename(path.c_str(), spare.c_str()) == 0) rename(spare.c_str(), path.c_str());
  }
  if (NamesIn(List(directory.path)) != NamesIn(directory.listing)) {
    attempt.Fail(Concat("the listing of ", directory.path, " differs"));
  }
}

void SetMetadata(const SavedFile& file, const char* path, const struct stat& now, Attempt& attempt) {
  const struct stat& saved = file.status;
  const bool changes_owner = now.st_uid != saved.st_uid || now.st_gid != saved.st_gid;
  if (changes_owner) attempt.Check(lchown(path, saved.st_uid, saved.st_gid), path);
  // chown clears the setuid and setgid bits.
  if (now.st_mode != saved.st_mode || (changes_owner && (saved.st_mode & (S_ISUID | S_ISGID)) != 0)) {
    attempt.Check(chmod(path, saved.st_mode & ALLPERMS), path);
  }
  for (const auto& [name, value] : file.attributes) {
    attempt.Check(lsetxattr(path, name.c_str(), value.data(), value.size(), 0), path);
  }
  const timespec times[] = {saved.st_atim, saved.st_mtim};
  attempt.Check(utimensat(AT_FDCWD, path, times, AT_SYMLINK_NOFOLLOW), path);
}

// The file's last name if that is free, so that /proc shows it again. Otherwise another name on the same file system.
std::string FreeNameFor(const SavedFile& file, const std::set<std::string>& places) {
  struct stat status = {};
  const auto is_on_device = [&](const std::string& directory) {
    return lstat(directory.c_str(), &status) == 0 && S_ISDIR(status.st_mode) && status.st_dev == file.status.st_dev &&
           access(directory.c_str(), W_OK) == 0;
  };
  const std::string parent = std::filesystem::path(file.path).parent_path();
  if (is_on_device(parent)) return lstat(file.path.c_str(), &status) != 0 ? file.path : Below(parent, kSpareName);
  const auto place = std::find_if(places.begin(), places.end(), is_on_device);
  return place == places.end() ? "" : Below(*place, kSpareName);
}

}  // namespace

std::string FileTree::LowerOf(const std::string& place) const {
  if (!node_.spec->container.has_value()) return place;
  for (const Mount& mount : node_.spec->container->mounts) {
    if (mount.kind == Mount::Kind::kFiles && mount.target == place) return mount.source;
  }
  return "";
}

void FileTree::Save(std::vector<std::string> places, const Inside& inside) {
  if (node_.spec->container.has_value()) places.emplace_back(kContainerOutput);  // writable in a read-only root
  std::map<std::string, std::string> lowers;
  for (const std::string& place : places) {
    std::error_code error;
    const std::string path = std::filesystem::canonical(place, error);
    if (!error && places_.insert(path).second) lowers[path] = LowerOf(place);
  }
  for (const auto& [path, lower] : lowers) {
    struct stat status = {};
    struct statfs system = {};
    if (stat(path.c_str(), &status) != 0 || statfs(path.c_str(), &system) != 0) continue;
    if (!node_.private_devices.contains(status.st_dev)) continue;
    const Place place = {status.st_dev, system.f_type == OVERLAYFS_SUPER_MAGIC, (system.f_flags & ST_RDONLY) == 0};
    Walk(path, place.is_overlay ? lower : "", place, inside);
  }
}

void FileTree::Walk(const std::string& path, const std::string& lower, const Place& place, const Inside& inside) {
  SavedFile file{path};
  if (!inside.attempt.ok() || lstat(path.c_str(), &file.status) != 0 || file.status.st_dev != place.device) return;
  // A change copies up all directories above it, so an untouched directory has no changes below it.
  const bool is_lower = place.is_overlay &&
                        (IsUntouched(node_, file.status) || (!lower.empty() && IsChangedOutside(file, lower, inside)));
  if (is_lower && !places_.contains(path)) return;
  const FileId id = FileIdOf(file.status);
  const mode_t mode = file.status.st_mode;
  file.is_written = place.is_writable && !is_lower && shared_.files.insert(id).second;
  if (file.is_written) {
    paths_[id] = path;
    file.attributes = ReadAttributes(path.c_str());
    if (S_ISLNK(mode)) file.link_target = LinkTarget(path);
    if (S_ISDIR(mode) && !lower.empty()) file.lower_listing = List(Concat(".", lower), inside.machine_root);
    if (S_ISREG(mode) && file.status.st_size > 0) {
      const ScopedFd opened = inside.attempt.Own(open(path.c_str(), O_RDONLY | O_CLOEXEC), path);
      file.content = shared_.bytes.AddFile(opened.get(), inside.attempt);
    }
  } else if (place.is_writable && !S_ISDIR(mode) && file.status.st_nlink > 1) {
    file.first_name = PathOf(id);
  }
  if (S_ISDIR(mode)) file.listing = List(path);
  const std::vector<std::string> names = NamesIn(file.listing);
  files_.push_back(std::move(file));
  // Most kernels list the newest entry first, so this order usually leaves nothing for RestoreOrder to do.
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    const std::string entry = Below(path, *name);
    if (!places_.contains(entry)) Walk(entry, lower.empty() ? "" : Below(lower, *name), place, inside);
  }
}

std::string FileTree::PathOf(const FileId& id) const {
  const auto found = paths_.find(id);
  return found == paths_.end() ? "" : found->second;
}

SavedFile* FileTree::FindUnlinked(const FileId& id) {
  const auto found = unlinked_.find(id);
  return found == unlinked_.end() ? nullptr : &found->second;
}

void FileTree::SaveUnlinked(int file, const struct stat& status, const std::string& path, const Inside& inside) {
  const FileId id = FileIdOf(status);
  if (unlinked_.contains(id)) return;
  const bool is_memory = node_.unnamed_devices.contains(status.st_dev);
  SavedFile saved{path, status};
  if (!is_memory) saved.path = node_.private_devices.contains(status.st_dev) ? FreeNameFor(saved, places_) : "";
  if (saved.path.empty() || !shared_.files.insert(id).second) {
    return inside.attempt.Decline(Concat("a deleted file that is not its own: ", path));
  }
  saved.is_only_mapped = file < 0;
  if (S_ISLNK(status.st_mode)) saved.link_target = LinkTarget("", file);
  if (S_ISREG(status.st_mode) && file >= 0) {
    const ScopedFd readable = inside.Reopen(file, O_RDONLY);
    saved.content = shared_.bytes.AddFile(readable.get(), inside.attempt);
    if (is_memory) saved.seals = fcntl(readable.get(), F_GET_SEALS);
    if ((saved.seals & F_SEAL_FUTURE_WRITE) != 0) inside.attempt.Decline("a memfd with F_SEAL_FUTURE_WRITE");
  }
  unlinked_.emplace(id, std::move(saved));
}

void FileTree::Fill(const SavedFile& file, int descriptor, Attempt& attempt) const {
  shared_.bytes.WriteTo(descriptor, file.content, attempt);
  const auto size = static_cast<uint64_t>(file.status.st_size);
  uint64_t written = 0;
  for (const StoredRange& range : file.content) written += range.size;
  if (written != size) attempt.Check(ftruncate(descriptor, file.status.st_size), file.path);
  // Blocks from fallocate look like holes, but count against the size of the volume.
  const uint64_t allocated = static_cast<uint64_t>(file.status.st_blocks) * kSectorBytes;
  if (allocated <= BlockEnd(written)) return;
  const uint64_t length = allocated >= size ? allocated : allocated - BlockEnd(written);
  const uint64_t from = allocated >= size ? 0 : BlockEnd(size) - length;
  attempt.Check(fallocate(descriptor, FALLOC_FL_KEEP_SIZE, static_cast<off_t>(from), static_cast<off_t>(length)),
                file.path);
}

void FileTree::Create(const SavedFile& file, const std::string& path, Attempt& attempt) const {
  const mode_t mode = file.status.st_mode;
  if (S_ISDIR(mode)) {
    attempt.Check(mkdir(path.c_str(), mode & ALLPERMS), path);
  } else if (S_ISLNK(mode)) {
    attempt.Check(symlink(file.link_target.c_str(), path.c_str()), path);
  } else if (!S_ISREG(mode)) {
    attempt.Check(mknod(path.c_str(), mode, 0), path);
  } else {
    const ScopedFd opened(open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, mode & ALLPERMS));
    // The new sandbox has written its init and is running it.
    if (!opened.valid() && errno == ETXTBSY) return;
    if (attempt.Check(opened.get(), path)) Fill(file, opened.get(), attempt);
  }
}

void FileTree::Write(const Inside& inside) const {
  for (const SavedFile& file : files_) {
    if (!inside.attempt.ok() || (!file.is_written && file.first_name.empty())) continue;
    const char* const path = file.path.c_str();
    struct stat now = {};
    const bool exists = lstat(path, &now) == 0;
    if (!file.first_name.empty()) {
      struct stat first = {};
      if (lstat(file.first_name.c_str(), &first) == 0 && FileIdOf(first) == FileIdOf(now)) continue;
      RemoveAll(file.path);
      inside.attempt.Check(link(file.first_name.c_str(), path), path);
      continue;
    }
    const bool is_same_type = (now.st_mode & S_IFMT) == (file.status.st_mode & S_IFMT);
    if (is_same_type && S_ISDIR(now.st_mode)) {
      RemoveDeletedEntries(file);
      continue;
    }
    if (is_same_type && S_ISLNK(now.st_mode) && LinkTarget(file.path) == file.link_target) continue;
    if (exists && !(is_same_type && S_ISREG(now.st_mode))) RemoveAll(file.path);
    Create(file, file.path, inside.attempt);
  }
}

std::map<FileId, ScopedFd> FileTree::CreateUnlinked(const Inside& inside) const {
  Attempt& attempt = inside.attempt;
  std::map<FileId, ScopedFd> created;
  for (const auto& [id, file] : unlinked_) {
    const char* const path = file.path.c_str();
    if (!node_.unnamed_devices.contains(id.first)) {
      Create(file, file.path, attempt);
      struct stat now = {};
      if (!file.is_only_mapped && lstat(path, &now) == 0) SetMetadata(file, path, now, attempt);
      created[id] = attempt.Own(open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC), path);
      attempt.Check(remove(path), path);
      continue;
    }
    // Anonymous shared memory has the name /dev/zero, and becomes a memfd of that name.
    const std::string name = file.path.substr(file.path.find(':') + 1);
    const ScopedFd memory = attempt.Own(memfd_create(name.c_str(), MFD_CLOEXEC | MFD_ALLOW_SEALING), path);
    Fill(file, memory.get(), attempt);
    if (!file.is_only_mapped) {
      const timespec times[] = {file.status.st_atim, file.status.st_mtim};
      attempt.Check(fchown(memory.get(), file.status.st_uid, file.status.st_gid), path);
      fchmod(memory.get(), file.status.st_mode & ALLPERMS);
      futimens(memory.get(), times);
      attempt.Check(fcntl(memory.get(), F_ADD_SEALS, file.seals), path);
    }
    created[id] = inside.Reopen(memory.get(), O_PATH);
  }
  return created;
}

void FileTree::Finish(Renumbering* numbers, const Inside& inside) const {
  for (auto file = files_.rbegin(); file != files_.rend() && inside.attempt.ok(); ++file) {
    const char* const path = file->path.c_str();
    struct stat now = {};
    if (!inside.attempt.Check(lstat(path, &now), path)) return;
    if (file->is_written && S_ISDIR(now.st_mode)) RestoreOrder(*file, inside.attempt);
    if (file->is_written) SetMetadata(*file, path, now, inside.attempt);
    numbers->devices[file->status.st_dev] = now.st_dev;
    numbers->files[FileIdOf(file->status)] = FileIdOf(now);
    if (!S_ISDIR(now.st_mode)) continue;
    // getdents and stat disagree about mount points, and about copied-up files in a user namespace.
    const std::map<std::string, uint64_t> old(file->listing.begin(), file->listing.end());
    for (const auto& [name, inode] : List(file->path)) {
      if (old.contains(name)) numbers->files.try_emplace({file->status.st_dev, old.at(name)}, now.st_dev, inode);
    }
  }
}

}  // namespace gyre::snapshot
