// Each call that would change a file stops. The guard resolves its paths as the kernel will, and lets it pass only if
// they end in a directory that is known to be writable. A path that cannot be resolved fails. Only one thread of a node
// runs at a time, so the result still holds when the kernel makes the call. A call that gyre does not know fails with
// ENOSYS (calls/call_table.cc), so the table below is complete.
//
// Landlock cannot replace this. It does not cover modes, owners and times, cannot exclude a project that is in /tmp,
// and is missing from some kernels. The guard prevents accidents. It does not confine a hostile program.
#include "sim/host/calls/write_guard.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/disk/power_failure.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/project_copy.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

enum class Write : uint8_t {
  kOpens,
  kCreates,  // fails if the name exists
  kChanges,  // follows a symbolic link, unless the flags say otherwise
  kChangesName,
  kLinksTo,  // the new name would be writable
};

// A file that a call writes, by the positions of the arguments.
struct WriteOperand {
  static constexpr int kAbsent = -1;

  int nr;
  Write write;
  int descriptor;  // the file itself, or the directory of the path; kAbsent: the working directory
  int path;
  int flags = kAbsent;
};

constexpr int kNoArgument = WriteOperand::kAbsent;
constexpr WriteOperand kWriteOperands[] = {
    {SYS_bind, Write::kCreates, kNoArgument, 1},
    {SYS_chmod, Write::kChanges, kNoArgument, 0},
    {SYS_chown, Write::kChanges, kNoArgument, 0},
    {SYS_creat, Write::kOpens, kNoArgument, 0},
    {SYS_fchmod, Write::kChanges, 0, kNoArgument},
    {SYS_fchmodat, Write::kChanges, 0, 1},
    {SYS_fchown, Write::kChanges, 0, kNoArgument},
    {SYS_fchownat, Write::kChanges, 0, 1, 4},
    {SYS_fremovexattr, Write::kChanges, 0, kNoArgument},
    {SYS_fsetxattr, Write::kChanges, 0, kNoArgument},
    {SYS_futimesat, Write::kChanges, 0, 1},
    {SYS_ioctl, Write::kChanges, 0, kNoArgument},
    {SYS_lchown, Write::kChangesName, kNoArgument, 0},
    {SYS_link, Write::kCreates, kNoArgument, 1},
    {SYS_link, Write::kLinksTo, kNoArgument, 0},
    {SYS_linkat, Write::kCreates, 2, 3},
    {SYS_linkat, Write::kLinksTo, 0, 1, 4},
    {SYS_lremovexattr, Write::kChangesName, kNoArgument, 0},
    {SYS_lsetxattr, Write::kChangesName, kNoArgument, 0},
    {SYS_mkdir, Write::kCreates, kNoArgument, 0},
    {SYS_mkdirat, Write::kCreates, 0, 1},
    {SYS_mknod, Write::kCreates, kNoArgument, 0},
    {SYS_mknodat, Write::kCreates, 0, 1},
    {SYS_open, Write::kOpens, kNoArgument, 0, 1},
    {SYS_openat, Write::kOpens, 0, 1, 2},
    {SYS_openat2, Write::kOpens, 0, 1, 2},
    {SYS_removexattr, Write::kChanges, kNoArgument, 0},
    {SYS_rename, Write::kChangesName, kNoArgument, 0},
    {SYS_rename, Write::kChangesName, kNoArgument, 1},
    {SYS_renameat, Write::kChangesName, 0, 1},
    {SYS_renameat, Write::kChangesName, 2, 3},
    {SYS_renameat2, Write::kChangesName, 0, 1},
    {SYS_renameat2, Write::kChangesName, 2, 3},
    {SYS_rmdir, Write::kChangesName, kNoArgument, 0},
    {SYS_setxattr, Write::kChanges, kNoArgument, 0},
    {SYS_symlink, Write::kCreates, kNoArgument, 1},
    {SYS_symlinkat, Write::kCreates, 1, 2},
    {SYS_truncate, Write::kChanges, kNoArgument, 0},
    {SYS_unlink, Write::kChangesName, kNoArgument, 0},
    {SYS_unlinkat, Write::kChangesName, 0, 1},
    {SYS_utime, Write::kChanges, kNoArgument, 0},
    {SYS_utimensat, Write::kChanges, 0, 1, 3},
    {SYS_utimes, Write::kChanges, kNoArgument, 0},
};

// An operand with the values of its arguments.
struct WriteRequest {
  int descriptor = AT_FDCWD;
  std::string path = {};  // empty: the file descriptor's own file
  bool writes = true;
  bool follows = false;     // a symbolic link at the end of the path
  bool is_in_root = false;  // RESOLVE_IN_ROOT
  int error_if_present = EROFS;
  int error_if_missing = EROFS;
  int error = 0;  // the arguments cannot be read
};

void ReadOpenFlags(const Call& call, const WriteOperand& operand, WriteRequest* request) {
  open_how how = {};
  how.flags = operand.flags == kNoArgument ? O_CREAT | O_WRONLY : call.args[operand.flags];
  if (call.nr == SYS_openat2 && !ReadValue(call.pid(), call.args[operand.flags], &how)) request->error = EFAULT;
  const bool changes = (how.flags & (O_ACCMODE | O_TRUNC)) != 0;
  const bool creates = (how.flags & O_CREAT) != 0;
  const bool is_exclusive = creates && (how.flags & O_EXCL) != 0;
  request->writes = (changes || creates) && (how.flags & O_PATH) == 0;
  request->follows = (how.flags & O_NOFOLLOW) == 0 && !is_exclusive;
  request->is_in_root = (how.resolve & RESOLVE_IN_ROOT) != 0;
  request->error_if_present = is_exclusive ? EEXIST : changes ? EROFS : 0;
  request->error_if_missing = creates ? EROFS : ENOENT;
}

void ReadSocketPath(const Call& call, WriteRequest* request) {
  sockaddr_un address = {};
  const size_t size = std::min<size_t>(static_cast<uint32_t>(call.args[2]), sizeof address);
  if (size > 0 && !ReadMemory(call.pid(), call.args[1], &address, size)) request->error = EFAULT;
  request->path.assign(address.sun_path, strnlen(address.sun_path, sizeof address.sun_path));
  request->writes = address.sun_family == AF_UNIX && !request->path.empty();
  request->error_if_present = EADDRINUSE;
}

// File systems use these two types for requests such as FS_IOC_SETFLAGS, which work on a read-only file descriptor.
bool SetsFileAttributes(uint64_t request) {
  return (_IOC_DIR(request) & _IOC_WRITE) != 0 && (_IOC_DIR(request) & _IOC_READ) == 0 &&
         (_IOC_TYPE(request) == 'f' || _IOC_TYPE(request) == 'X');
}

WriteRequest RequestOf(const Call& call, const WriteOperand& operand) {
  WriteRequest request;
  if (call.nr == SYS_bind) {
    ReadSocketPath(call, &request);
    return request;
  }
  if (operand.descriptor != kNoArgument) request.descriptor = static_cast<int>(call.args[operand.descriptor]);
  const uint64_t flags = operand.flags == kNoArgument ? 0 : call.args[operand.flags];
  if (call.nr == SYS_ioctl) request.writes = SetsFileAttributes(call.args[1]);
  switch (operand.write) {
    case Write::kOpens:
      ReadOpenFlags(call, operand, &request);
      break;
    case Write::kCreates:
      request.error_if_present = EEXIST;
      break;
    case Write::kChanges:
      request.follows = (flags & AT_SYMLINK_NOFOLLOW) == 0;
      request.error_if_missing = ENOENT;
      break;
    case Write::kChangesName:
      if (call.nr == SYS_unlink || call.nr == SYS_unlinkat || call.nr == SYS_rmdir) request.error_if_missing = ENOENT;
      break;
    case Write::kLinksTo:
      request.follows = (flags & AT_SYMLINK_FOLLOW) != 0;
      request.error_if_present = EXDEV;  // as between two mounts, so that programs fall back to a copy
      request.error_if_missing = ENOENT;
      break;
  }
  const uint64_t address = operand.path == kNoArgument ? 0 : call.args[operand.path];
  if (request.writes && address != 0 && !ReadString(call.pid(), address, PATH_MAX, &request.path)) {
    request.error = request.path.size() >= PATH_MAX ? ENAMETOOLONG : EFAULT;
  }
  return request;
}

struct WriteTarget {
  fs::path path = {};  // without symbolic links
  bool exists = true;
  int error = 0;  // the path leads nowhere
};

// The links in /proc are read as text. A file without a path, such as "pipe:[12]", therefore seems to be in /proc.
WriteTarget FindTarget(const Call& call, const WriteRequest& request, const std::string& path) {
  constexpr int kMaxLinks = 40;  // as in the kernel
  const std::string thread = Concat("/proc/", call.pid(), "/task/", call.thread.tid);
  const std::string base = thread + (request.descriptor == AT_FDCWD ? "/cwd" : Concat("/fd/", request.descriptor));
  std::error_code error;
  const fs::path root = fs::read_symlink(request.is_in_root ? base : thread + "/root", error);
  if (error) return {.error = EACCES};
  WriteTarget target = {path.starts_with('/') ? root : fs::read_symlink(base, error)};
  if (error) return {.error = EBADF};
  if (target.path.is_relative()) target.path = thread / target.path;
  std::string rest = path;
  for (int links = 0; !rest.empty();) {
    const size_t slash = rest.find('/');
    const std::string name = rest.substr(0, slash);
    rest.erase(0, slash == std::string::npos ? slash : slash + 1);
    if (name.empty()) continue;
    if (!target.exists) return {.error = ENOENT};
    if (name == ".." && target.path != root) target.path = target.path.parent_path();
    if (name == "." || name == "..") continue;
    const fs::path next = target.path / name;
    const fs::path link = next == "/proc/self"          ? fs::path(Concat(call.pid()))
                          : next == "/proc/thread-self" ? fs::path(thread).lexically_relative("/proc")
                                                        : fs::read_symlink(next, error);
    const int failure = std::exchange(error, {}).value();
    if (failure != 0 && failure != EINVAL && failure != ENOENT) return {.error = failure};
    if (failure != 0 || (slash == std::string::npos && !request.follows)) {
      target = {next, failure != ENOENT};
      continue;
    }
    if (++links > kMaxLinks) return {.error = ELOOP};
    if (link.is_absolute()) target.path = IsAtOrBelow(next.native(), "/proc") ? "/" : root;
    rest = Concat(link.native(), slash == std::string::npos ? "" : "/", rest);
  }
  return target;
}

void AddRealPath(const std::string& path, std::vector<std::string>* paths) {
  std::error_code error;
  const fs::path real = path.starts_with('/') ? fs::weakly_canonical(path, error) : fs::path();
  if (!real.empty()) paths->push_back(real.has_filename() ? real : real.parent_path());
}

bool IsInAny(const std::string& path, const std::vector<std::string>& directories) {
  return std::ranges::any_of(directories, [&](const std::string& each) { return IsAtOrBelow(path, each); });
}

}  // namespace

bool MayChangeFile(uint64_t nr) {
  return std::ranges::find(kWriteOperands, static_cast<int>(nr), &WriteOperand::nr) != std::end(kWriteOperands);
}

WriteGuard::WriteGuard(std::vector<std::string> own, const NodeSpec& spec, const Relocation& relocation) {
  own.emplace_back("/proc");
  for (const std::string& path : own) AddRealPath(path, &own_);
  std::vector<std::string> users = spec.files;
  users.insert(users.end(), {spec.project.root, spec.project.directory});
  const std::string beside = fs::path(RealPathOf(relocation.ToReal(spec.program.bin))).parent_path();
  users.push_back(CanBeProject(beside) ? beside : spec.program.bin);
  std::vector<std::string> shared = {"/dev", "/dev/shm", "/tmp", "/var/tmp"};
  if (spec.command.has_value()) {
    users.push_back(spec.command->directory);
    users.insert(users.end(), spec.command->hidden.begin(), spec.command->hidden.end());
    for (const auto& [name, value] : spec.program.env) {
      if (name == "HOME") shared.push_back(value + "/.cache");
      if (IsCacheVariable(name) || name == "CARGO_TARGET_DIR") shared.push_back(value);
    }
  }
  for (const std::string& path : users) AddRealPath(relocation.ToReal(path), &users_);
  for (const std::string& path : shared) AddRealPath(relocation.ToReal(path), &shared_);
}

bool WriteGuard::IsWritable(const std::string& path) const {
  return IsInAny(path, own_) || path.starts_with("/memfd:") || (!IsInAny(path, users_) && IsInAny(path, shared_));
}

bool WriteGuard::HoldsUsersFiles(const std::string& path) const {
  return std::ranges::any_of(users_, [&](const std::string& each) { return IsAtOrBelow(each, path); });
}

int WriteGuard::Check(Call& call) {
  for (const WriteOperand& operand : kWriteOperands) {
    if (static_cast<uint64_t>(operand.nr) != call.nr) continue;
    const WriteRequest request = RequestOf(call, operand);
    if (request.error != 0) return request.error;
    if (!request.writes) continue;
    // An open gets the real process ids in its path (calls/files.cc).
    const bool opens = operand.write == Write::kOpens;
    const std::string real =
        opens ? RealProcPath(call.node, *call.thread.process, request.descriptor, request.path) : "";
    const WriteTarget target = FindTarget(call, request, real.empty() ? request.path : real);
    if (target.error != 0) return target.error;
    // Renaming a directory would move the project below it.
    if (IsWritable(target.path) && (opens || !HoldsUsersFiles(target.path))) continue;
    const int error = target.exists ? request.error_if_present : request.error_if_missing;
    if (error == EROFS && !IsCache(target.path.filename().native()) && !std::exchange(has_reported_, true)) {
      const bool could_have_copy = StartDirectoryOf(*call.node.spec).empty() && IsInAny(target.path, users_);
      call.node.Find("read-only-file", could_have_copy ? "read-only-project" : "read-only-file",
                     {{"path", target.path.native()}});
    }
    if (error != 0) return error;
  }
  return 0;
}

}  // namespace gyre
