#include "sim/host/start/container_mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "sim/base/open_in_root.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/start/mount_owner.h"
#include "sim/host/start/mounts.h"
#include "sim/host/start/shared_volumes.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

constexpr size_t kMaxPathBytes = 4096;

int OpenBelow(int root, const char* path, uint64_t flags) { return OpenInRoot(root, path, flags | O_PATH | O_CLOEXEC); }

// Creates the directory named by the first `length` characters of the path, with its parents, and changes into it.
void EnterPrefix(int root, const char* path, size_t length) {
  char part[kMaxPathBytes];
  if (length >= sizeof part) {
    errno = ENAMETOOLONG;
    Refuse(SetupStep::kPrivateFiles);
  }
  int directory = OpenBelow(root, "/", O_DIRECTORY);
  for (size_t begin = 1; begin <= length;) {
    size_t end = begin;
    while (end < length && path[end] != '/') ++end;
    std::memcpy(part, path, end);
    part[end] = '\0';
    int next = OpenBelow(root, part, O_DIRECTORY);
    if (next < 0 && errno == ENOENT && mkdirat(directory, part + begin, 0755) == 0) {
      next = OpenBelow(root, part, O_DIRECTORY);
    }
    if (next < 0) Refuse(SetupStep::kPrivateFiles);
    close(directory);
    directory = next;
    begin = end + 1;
  }
  if (fchdir(directory) != 0) Refuse(SetupStep::kPrivateFiles);
  close(directory);
}

// Enters the directory of a file, and returns the file's name.
const char* EnterDirectoryOf(int root, const char* path) {
  const char* const slash = std::strrchr(path, '/');
  EnterPrefix(root, path, static_cast<size_t>(slash - path));
  return slash + 1;
}

// Also copies the owner. Returns the mode of the file, or -1.
int CopyBytes(const char* source, int to) {
  const int from = open(source, O_RDONLY | O_CLOEXEC);
  struct stat status{};
  bool done = fstat(from, &status) == 0;
  for (off_t copied = 0; done && copied < status.st_size;) {
    done = sendfile(to, from, &copied, static_cast<size_t>(status.st_size - copied)) > 0;
  }
  if (fchown(to, status.st_uid, status.st_gid) != 0) {
    // The user namespace lacks the id, so the copy belongs to root.
  }
  if (from >= 0) close(from);
  return done ? static_cast<int>(status.st_mode & 07777) : -1;
}

// Makes the file of a kCopy or a kText in the working directory.
void WriteContent(const ImagePlan& image, const ImagePlan::Content& content, const char* name) {
  unlinkat(AT_FDCWD, name, 0);
  const int file = open(name, O_CREAT | O_EXCL | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (file < 0) Refuse(SetupStep::kImageMount);
  const bool is_copy = content.form == ImagePlan::Content::Form::kCopy;
  const int mode = is_copy ? CopyBytes(content.lower.c_str(), file) : static_cast<int>(content.mode);
  if (mode < 0 || write(file, content.text.data(), content.text.size()) != std::ssize(content.text)) {
    Refuse(SetupStep::kImageMount);
  }
  if (content.owner.has_value() && fchown(file, content.owner->user, content.owner->group) != 0) {
    // The user namespace lacks the id. The container's program then cannot start either, and says so.
  }
  const timespec times[2] = {image.file_time, image.file_time};
  if (fchmod(file, static_cast<mode_t>(mode)) != 0 || futimens(file, times) != 0) Refuse(SetupStep::kImageMount);
  close(file);
}

// Mounts a kOverlay or a kMemory.
void MountContent(const ImagePlan::Content& content, int root, const char* target) {
  if (content.form == ImagePlan::Content::Form::kMemory) {
    unsigned long flags = MS_NOSUID | MS_NODEV | MS_NOATIME;
    if (content.no_exec) flags |= MS_NOEXEC;
    return MountAt(root, target, "tmpfs", flags, content.options.c_str(), SetupStep::kImageMount);
  }
  if (mkdir(content.upper.c_str(), 0755) != 0 || mkdir(content.work.c_str(), 0755) != 0) Refuse(SetupStep::kImageMount);
  const int original = open(content.lower.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  HidePythonCaches(content.python_directories, original, content.upper.c_str());
  CopyAttributes(original, content.upper.c_str());
  close(original);
  MountAt(root, target, "overlay", MS_NOATIME, content.options.c_str(), SetupStep::kImageMount);
  if (!content.owner.has_value()) return;
  const int mounted = OpenInRoot(root, target, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  SetMountOwner(mounted, *content.owner, content.is_writable);
  close(mounted);
}

// Makes the file or directory, unless it exists, and returns a file descriptor for it.
int OpenOrMake(int root, const char* path, bool is_directory) {
  is_directory ? Enter(root, path) : MakeFile(root, path);
  return OpenBelow(root, path, 0);
}

// Bind-mounts `path`, from the mount at `place`, on the part's target.
void Bind(const char* place, const char* path, int root, const ImagePlan::Part& part) {
  const int top = open(place, O_PATH | O_DIRECTORY | O_CLOEXEC);
  const int source = OpenOrMake(top, path, part.is_directory);
  // A symbolic link there, such as /etc/localtime, may be dangling.
  if (struct stat status; !part.is_directory) {
    const char* const name = EnterDirectoryOf(root, part.target.c_str());
    if (lstat(name, &status) == 0 && S_ISLNK(status.st_mode)) unlink(name);
  }
  const int target = OpenOrMake(root, part.target.c_str(), part.is_directory);
  const int tree = open_tree(source, "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH);
  if (tree < 0 || move_mount(tree, "", target, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH) != 0) {
    Refuse(SetupStep::kImageMount);
  }
  for (const int descriptor : {top, source, target, tree}) close(descriptor);
}

void MakeReadOnly(int root, const char* path) {
  const int mounted = OpenBelow(root, path, 0);
  mount_attr attributes{};
  attributes.attr_set = MOUNT_ATTR_RDONLY;
  if (mount_setattr(mounted, "", AT_EMPTY_PATH, &attributes, sizeof attributes) != 0) Refuse(SetupStep::kImageMount);
  close(mounted);
}

}  // namespace

void Enter(int root, const char* path) { EnterPrefix(root, path, std::strlen(path)); }

void MakeFile(int root, const char* path) { mknod(EnterDirectoryOf(root, path), S_IFREG | 0644, 0); }

void MountAt(int root, const char* path, const char* type, unsigned long flags, const char* options, SetupStep step) {
  Enter(root, path);
  if (mount(type, ".", type, flags, options) != 0) Refuse(step);
}

void StoreParts(const ImagePlan& image, int root) {
  for (const ImagePlan::Part& part : image.parts) {
    const ImagePlan::Content::Form form = part.content.form;
    if (part.volume < 0 && form == ImagePlan::Content::Form::kDirectory) Enter(root, part.target.c_str());
    if (form != ImagePlan::Content::Form::kCopy && form != ImagePlan::Content::Form::kText) continue;
    WriteContent(image, part.content, EnterDirectoryOf(root, part.target.c_str()));
  }
}

void MountSharedVolumes(const ImagePlan& image) {
  const int machine = open("/", O_PATH | O_DIRECTORY | O_CLOEXEC);
  int descriptor = kFirstFree;
  for (const ImagePlan::Volume& volume : image.volumes) {
    const char* const place = volume.place.c_str();
    Enter(machine, place);
    if (volume.is_made) {
      if (move_mount(descriptor, "", AT_FDCWD, place, MOVE_MOUNT_F_EMPTY_PATH) != 0) Refuse(SetupStep::kImageMount);
    } else if (volume.content.form == ImagePlan::Content::Form::kCopy) {
      WriteContent(image, volume.content, kSharedFileName);
    } else {
      MountContent(volume.content, machine, place);
    }
    SendVolume(place);
    ++descriptor;
  }
  close(machine);
}

void MountParts(const ImagePlan& image, int root, Lifetime lifetime) {
  for (const ImagePlan::Part& part : image.parts) {
    if (part.is_fresh != (lifetime == Lifetime::kFresh)) continue;
    const ImagePlan::Content::Form form = part.content.form;
    if (part.volume >= 0) {
      Bind(image.volumes[static_cast<size_t>(part.volume)].place.c_str(), part.path.c_str(), root, part);
    } else if (part.is_bound) {
      Bind(kImageBase, part.target.c_str(), root, part);
    } else if (form == ImagePlan::Content::Form::kOverlay || form == ImagePlan::Content::Form::kMemory) {
      MountContent(part.content, root, part.target.c_str());
    }
  }
}

void ProtectParts(const ImagePlan& image, int root) {
  if (image.read_only) {
    Enter(root, image.directory.c_str());  // sim/init could not make it
    Enter(root, kContainerOutput);
    if (mount(".", ".", nullptr, MS_BIND, nullptr) != 0) Refuse(SetupStep::kImageMount);
    MakeReadOnly(root, "/");
  }
  for (const ImagePlan::Part& part : image.parts) {
    if (part.read_only) MakeReadOnly(root, part.target.c_str());
  }
}

}  // namespace gyre
