// Each call that takes a path or would change a file stops. The guard resolves the path as the kernel would, but
// through the node's private versions of /tmp and of its caches (files/private_root.h), and gives the kernel the
// result. A change passes only if it ends in one of the node's own directories. Only one thread of a node runs at a
// time, so the result still holds when the kernel makes the call. A call that gyre does not know fails with ENOSYS
// (calls/call_table.cc), so the table below is complete.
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
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/base/project.h"
#include "sim/host/arch/call_numbers.h"
#include "sim/host/disk/power_failure.h"
#include "sim/host/files/paths.h"
#include "sim/host/files/project_copy.h"
#include "sim/host/tracee/copy_paths.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

enum class Write : uint8_t {
  kNone,  // follows a symbolic link, unless the flags say otherwise
  kNoneToName,
  kOpens,
  kCreates,  // fails if the name exists
  kChanges,  // follows a symbolic link, unless the flags say otherwise
  kChangesName,
  kRemoves,
  kMoves,
  kLinksTo,  // the new name would be writable
};

// A file that a call uses, by the positions of the arguments.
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
    {SYS_access, Write::kNone, kNoArgument, 0},
    {SYS_bind, Write::kCreates, kNoArgument, 1},
    {SYS_chdir, Write::kNone, kNoArgument, 0},
    {SYS_chmod, Write::kChanges, kNoArgument, 0},
    {SYS_chown, Write::kChanges, kNoArgument, 0},
    {SYS_chroot, Write::kNone, kNoArgument, 0},
    {SYS_connect, Write::kNone, kNoArgument, 1},
    {SYS_creat, Write::kOpens, kNoArgument, 0},
    {SYS_execve, Write::kNone, kNoArgument, 0},
    {SYS_execveat, Write::kNone, 0, 1, 4},
    {SYS_faccessat, Write::kNone, 0, 1},
    {SYS_faccessat2, Write::kNone, 0, 1, 3},
    {SYS_fchmod, Write::kChanges, 0, kNoArgument},
    {SYS_fchmodat, Write::kChanges, 0, 1},
    {SYS_fchown, Write::kChanges, 0, kNoArgument},
    {SYS_fchownat, Write::kChanges, 0, 1, 4},
    {SYS_fremovexattr, Write::kChanges, 0, kNoArgument},
    {SYS_fsetxattr, Write::kChanges, 0, kNoArgument},
    {SYS_futimesat, Write::kChanges, 0, 1},
    {SYS_getcwd, Write::kNone, kNoArgument, kNoArgument},
    {SYS_getpeername, Write::kNone, kNoArgument, kNoArgument},
    {SYS_getsockname, Write::kNone, kNoArgument, kNoArgument},
    {SYS_getxattr, Write::kNone, kNoArgument, 0},
    {SYS_inotify_add_watch, Write::kNone, kNoArgument, 1},
    {SYS_ioctl, Write::kChanges, 0, kNoArgument},
    {SYS_lchown, Write::kChangesName, kNoArgument, 0},
    {SYS_lgetxattr, Write::kNoneToName, kNoArgument, 0},
    {SYS_link, Write::kCreates, kNoArgument, 1},
    {SYS_link, Write::kLinksTo, kNoArgument, 0},
    {SYS_linkat, Write::kCreates, 2, 3},
    {SYS_linkat, Write::kLinksTo, 0, 1, 4},
    {SYS_listxattr, Write::kNone, kNoArgument, 0},
    {SYS_llistxattr, Write::kNoneToName, kNoArgument, 0},
    {SYS_lremovexattr, Write::kChangesName, kNoArgument, 0},
    {SYS_lsetxattr, Write::kChangesName, kNoArgument, 0},
    {SYS_lstat, Write::kNoneToName, kNoArgument, 0},
    {SYS_mkdir, Write::kCreates, kNoArgument, 0},
    {SYS_mkdirat, Write::kCreates, 0, 1},
    {SYS_mknod, Write::kCreates, kNoArgument, 0},
    {SYS_mknodat, Write::kCreates, 0, 1},
    {SYS_newfstatat, Write::kNone, 0, 1, 3},
    {SYS_open, Write::kOpens, kNoArgument, 0, 1},
    {SYS_openat, Write::kOpens, 0, 1, 2},
    {SYS_openat2, Write::kOpens, 0, 1, 2},
    {SYS_readlink, Write::kNoneToName, kNoArgument, 0},
    {SYS_readlinkat, Write::kNoneToName, 0, 1},
    {SYS_removexattr, Write::kChanges, kNoArgument, 0},
    {SYS_rename, Write::kMoves, kNoArgument, 0},
    {SYS_rename, Write::kMoves, kNoArgument, 1},
    {SYS_renameat, Write::kMoves, 0, 1},
    {SYS_renameat, Write::kMoves, 2, 3},
    {SYS_renameat2, Write::kMoves, 0, 1},
    {SYS_renameat2, Write::kMoves, 2, 3},
    {SYS_rmdir, Write::kRemoves, kNoArgument, 0},
    {SYS_sendto, Write::kNone, kNoArgument, 4},
    {SYS_setxattr, Write::kChanges, kNoArgument, 0},
    {SYS_stat, Write::kNone, kNoArgument, 0},
    {SYS_statfs, Write::kNone, kNoArgument, 0},
    {SYS_statx, Write::kNone, 0, 1, 2},
    {SYS_symlink, Write::kCreates, kNoArgument, 1},
    {SYS_symlinkat, Write::kCreates, 1, 2},
    {SYS_truncate, Write::kChanges, kNoArgument, 0},
    {SYS_unlink, Write::kRemoves, kNoArgument, 0},
    {SYS_unlinkat, Write::kRemoves, 0, 1},
    {SYS_utime, Write::kChanges, kNoArgument, 0},
    {SYS_utimensat, Write::kChanges, 0, 1, 3},
    {SYS_utimes, Write::kChanges, kNoArgument, 0},
};

// An operand with the values of its arguments.
struct WriteRequest {
  int descriptor = AT_FDCWD;
  std::string path = {};  // empty: the file descriptor's own file
  bool writes = true;
  bool needs_content = true;  // of an existing file
  bool follows = false;       // a symbolic link at the end of the path
  uint64_t resolve = 0;       // as in openat2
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
  request->resolve = how.resolve;
  request->error_if_present = is_exclusive ? EEXIST : changes ? EROFS : 0;
  request->error_if_missing = creates ? EROFS : ENOENT;
}

bool TakesSocketAddress(uint64_t nr) { return nr == SYS_bind || nr == SYS_connect || nr == SYS_sendto; }

// The address is followed by its size.
void ReadSocketPath(const Call& call, const WriteOperand& operand, WriteRequest* request) {
  sockaddr_un address = {};
  const size_t size = std::min<size_t>(static_cast<uint32_t>(call.args[operand.path + 1]), sizeof address);
  const uint64_t at = call.args[operand.path];
  if (at != 0 && size > 0 && !ReadMemory(call.pid(), at, &address, size)) request->error = EFAULT;
  if (address.sun_family == AF_UNIX)
    request->path.assign(address.sun_path, strnlen(address.sun_path, sizeof address.sun_path));
  request->writes = call.nr == SYS_bind && !request->path.empty();
  request->follows = call.nr != SYS_bind;
  request->error_if_present = EADDRINUSE;
}

// File systems use these two types for requests such as FS_IOC_SETFLAGS, which work on a read-only file descriptor.
bool SetsFileAttributes(uint64_t request) {
  return (_IOC_DIR(request) & _IOC_WRITE) != 0 && (_IOC_DIR(request) & _IOC_READ) == 0 &&
         (_IOC_TYPE(request) == 'f' || _IOC_TYPE(request) == 'X');
}

WriteRequest RequestOf(const Call& call, const WriteOperand& operand) {
  WriteRequest request;
  if (TakesSocketAddress(call.nr)) {
    ReadSocketPath(call, operand, &request);
    return request;
  }
  if (operand.descriptor != kNoArgument) request.descriptor = static_cast<int>(call.args[operand.descriptor]);
  const uint64_t flags = operand.flags == kNoArgument ? 0 : call.args[operand.flags];
  if (call.nr == SYS_ioctl) request.writes = SetsFileAttributes(call.args[1]);
  switch (operand.write) {
    case Write::kNone:
    case Write::kNoneToName:
      request.writes = false;
      request.follows = operand.write == Write::kNone && (flags & AT_SYMLINK_NOFOLLOW) == 0;
      break;
    case Write::kOpens:
      ReadOpenFlags(call, operand, &request);
      break;
    case Write::kCreates:
      request.error_if_present = EEXIST;
      request.needs_content = false;
      break;
    case Write::kChanges:
      request.follows = (flags & AT_SYMLINK_NOFOLLOW) == 0;
      request.error_if_missing = ENOENT;
      break;
    case Write::kChangesName:
    case Write::kMoves:
      break;
    case Write::kRemoves:
      request.error_if_missing = ENOENT;
      request.needs_content = false;
      break;
    case Write::kLinksTo:
      request.follows = (flags & AT_SYMLINK_FOLLOW) != 0;
      request.error_if_present = EXDEV;  // as between two mounts, so that programs fall back to a copy
      request.error_if_missing = ENOENT;
      break;
  }
  const uint64_t address = operand.path == kNoArgument ? 0 : call.args[operand.path];
  if (address != 0 && !ReadString(call.pid(), address, PATH_MAX, &request.path)) {
    request.error = request.path.size() >= PATH_MAX ? ENAMETOOLONG : EFAULT;
  }
  return request;
}

// Returns an errno, or 0. `lent` counts the bytes that the call's earlier operand has taken.
int ReplacePath(Call& call, const WriteOperand& operand, const std::string& path, size_t* lent) {
  const auto slot = static_cast<size_t>(operand.path);
  std::string bytes = path + '\0';
  if (TakesSocketAddress(call.nr)) {
    constexpr sa_family_t kFamily = AF_UNIX;
    bytes.insert(0, reinterpret_cast<const char*>(&kFamily), sizeof kFamily);
    if (bytes.size() > sizeof(sockaddr_un)) return ENAMETOOLONG;
    call.ReplaceArgument(slot + 1, bytes.size());
  }
  if (!LendBytes(call, slot, bytes.data(), bytes.size(), std::exchange(*lent, bytes.size()))) return ENOMEM;
  std::ranges::copy(call.thread.regs.arguments(), call.args);
  return 0;
}

// Removes `root` from the result of a call that may return the path of a private file. A result that fills its buffer
// stays, so that the program tries a larger one.
void HideRootInResult(Call& call, const std::string& root) {
  const bool is_socket = call.nr == SYS_getpeername || call.nr == SYS_getsockname;
  if (!is_socket && call.nr != SYS_getcwd && call.nr != SYS_readlink && call.nr != SYS_readlinkat) return;
  const size_t slot = call.nr == SYS_getcwd ? 0 : call.nr == SYS_readlinkat ? 2 : 1;
  const uint64_t buffer = call.args[slot];
  const uint64_t size_argument = call.args[slot + 1];  // for a socket, the address of the size
  auto capacity = static_cast<socklen_t>(size_argument);
  if (is_socket && !ReadValue(call.pid(), size_argument, &capacity)) return;
  call.AtExit([=](Call& made) {
    auto size = static_cast<socklen_t>(made.result());
    if (made.result() < 0 || (is_socket && !ReadValue(made.pid(), size_argument, &size))) return;
    const size_t start = is_socket ? offsetof(sockaddr_un, sun_path) : 0;
    std::string bytes(size, '\0');
    if (size <= start || size >= capacity || !ReadMemory(made.pid(), buffer, bytes.data(), size)) return;
    if (!bytes.substr(start).starts_with(root + "/")) return;
    size -= static_cast<socklen_t>(root.size());
    WriteMemory(made.pid(), buffer, bytes.erase(start, root.size()).data(), size);
    if (is_socket) WriteValue(made.pid(), size_argument, size);
    if (!is_socket) made.SetResult(size);
  });
}

void AddRealPath(const std::string& path, std::vector<std::string>* paths) {
  std::error_code error;
  const fs::path real = path.starts_with('/') ? fs::weakly_canonical(path, error) : fs::path();
  if (!real.empty()) paths->push_back(real.has_filename() ? real : real.parent_path());
}

bool IsInAny(const std::string& path, const std::vector<std::string>& directories) {
  return std::ranges::any_of(directories, [&](const std::string& each) { return IsAtOrBelow(path, each); });
}

std::vector<std::string> UsersFilesOf(const NodeSpec& spec, const Relocation& relocation) {
  std::vector<std::string> paths = spec.files;
  paths.insert(paths.end(), {spec.project.root, spec.project.directory});
  const std::string beside = fs::path(RealPathOf(relocation.ToReal(spec.program.bin))).parent_path();
  paths.push_back(CanBeProject(beside) ? beside : spec.program.bin);
  if (spec.command.has_value()) paths.push_back(spec.command->directory);
  std::vector<std::string> real;
  for (const std::string& path : paths) AddRealPath(relocation.ToReal(path), &real);
  return real;
}

PrivateRoot MakePrivateRoot(const std::string& directory, Files files, const NodeSpec& spec, const MountPlan& mounts,
                            std::vector<std::string> shown, const Relocation& relocation) {
  std::vector<std::string> empty;
  std::vector<std::string> covered;
  for (const PrivateDirectory& each : mounts.private_directories) {
    const bool is_start = std::ranges::count(shown, each.path) > 0;
    if (each.shown == PrivateDirectory::Shown::kAll) (is_start ? covered : empty).emplace_back(each.path);
  }
  for (const MountThrough& each : mounts.through) {
    shown.push_back(each.path);
    if (each.how == MountThrough::How::kCopyOnWrite && !each.is_project) covered.push_back(each.path);
  }
  // The plan lacks a home directory that has a mount below it.
  for (const auto& [name, value] : spec.program.env) {
    const std::string home = name == "HOME" && spec.command.has_value() ? RealPathOf(relocation.ToReal(value)) : "";
    if (CanBeProject(home)) covered.push_back(home);
  }
  std::erase_if(empty, [&](const std::string& path) { return std::ranges::count(covered, path) > 0; });
  if (files == Files::kEmpty) RemoveTree(directory);
  return {directory, empty, covered, shown};
}

}  // namespace

struct WriteGuard::Request : WriteRequest {
  Write write;
};

struct WriteGuard::Target {
  std::string path = {};  // without symbolic links
  bool exists = true;
  bool is_elsewhere = false;  // the kernel would not find this file by the node's path
  int error = 0;              // the path leads nowhere
};

bool IsGuarded(uint64_t nr) {
  return std::ranges::find(kWriteOperands, static_cast<int>(nr), &WriteOperand::nr) != std::end(kWriteOperands);
}

std::vector<PathArgument> PathArgumentsOf(uint64_t nr) {
  std::vector<PathArgument> paths;
  for (const WriteOperand& each : kWriteOperands) {
    if (each.nr != static_cast<int>(nr) || each.path == kNoArgument || TakesSocketAddress(nr)) continue;
    const bool replaces = nr == SYS_creat || (each.write == Write::kMoves && !paths.empty());
    const bool uses_only_name = each.write == Write::kNone || each.write == Write::kNoneToName ||
                                each.write == Write::kCreates || each.write == Write::kRemoves;
    paths.push_back(
        {each.descriptor, each.path, nr == SYS_execve || nr == SYS_execveat || !(replaces || uses_only_name)});
  }
  return paths;
}

WriteGuard::WriteGuard(const std::string& directory, Files files, const NodeSpec& spec, const MountPlan& mounts,
                       const Relocation& relocation)
    : users_(UsersFilesOf(spec, relocation)),
      root_(MakePrivateRoot(directory + "-root", files, spec, mounts, users_, relocation)) {
  for (const std::string& path : {directory, PlaceOfCopy(directory), std::string("/proc")}) AddRealPath(path, &own_);
  std::erase_if(users_, [](const std::string& path) { return !CanBeProject(path); });
}

// The links in /proc are read as text. A file without a path, such as "pipe:[12]", therefore seems to be in /proc.
WriteGuard::Target WriteGuard::FindTarget(const Call& call, const Request& request) const {
  constexpr int kMaxLinks = 40;  // as in the kernel
  const std::string thread = Concat("/proc/", call.pid(), "/task/", call.thread.tid);
  const std::string base = thread + (request.descriptor == AT_FDCWD ? "/cwd" : Concat("/fd/", request.descriptor));
  const bool is_in_root = (request.resolve & RESOLVE_IN_ROOT) != 0;
  std::error_code error;
  const bool has_root = is_in_root || call.thread.process->changed_root;
  const std::string root = has_root ? fs::read_symlink(is_in_root ? base : thread + "/root", error).native() : "";
  std::string start = request.path.starts_with('/') ? root : fs::read_symlink(base, error).native() + "/";
  if (error) return {.error = EBADF};
  if (!start.empty() && !start.starts_with('/')) start = Concat(thread, "/", start);
  if (request.path.empty()) return {start.substr(0, start.size() - 1)};
  Target target = {"/"};
  std::string rest = root_.ShownPathOf(start) + request.path;
  for (int links = 0; !rest.empty();) {
    const size_t slash = rest.find('/');
    const std::string name = rest.substr(0, slash);
    rest.erase(0, slash == std::string::npos ? slash : slash + 1);
    if (name.empty()) continue;
    if (!target.exists) return {.is_elsewhere = target.is_elsewhere || root_.Has(target.path), .error = ENOENT};
    if (name == ".." && root_.ShownPathOf(target.path) != root_.ShownPathOf(root)) {
      target.is_elsewhere = target.is_elsewhere || root_.Has(target.path);
      rest = Concat(fs::path(root_.ShownPathOf(std::exchange(target.path, "/"))).parent_path().native(), "/", rest);
    }
    if (name == "." || name == "..") continue;
    const std::string next = root_.Find(target.path, name);
    if (next == "/proc" && !request.writes) return {next};
    const fs::path link = next == "/proc/self"          ? fs::path(Concat(call.pid()))
                          : next == "/proc/thread-self" ? fs::path(thread).lexically_relative("/proc")
                                                        : fs::read_symlink(next, error);
    const int failure = std::exchange(error, {}).value();
    if (failure != 0 && failure != EINVAL && failure != ENOENT)
      return {.is_elsewhere = target.is_elsewhere || root_.Has(next), .error = failure};
    if (failure != 0 || (slash == std::string::npos && !request.follows)) {
      target = {next, failure != ENOENT, target.is_elsewhere};
      continue;
    }
    if (++links > kMaxLinks) return {.is_elsewhere = true, .error = ELOOP};
    const bool is_of_kernel = IsAtOrBelow(next, "/proc");
    if (link.is_absolute()) target.path = "/";
    target.is_elsewhere = target.is_elsewhere || root_.Has(next);
    rest = Concat(link.is_absolute() && !is_of_kernel ? root : "", link.native(), slash == std::string::npos ? "" : "/",
                  rest);
  }
  const bool was_private = root_.Has(start) || root_.Has(request.path);
  const bool is_as_written = target.path == start + request.path.substr(request.path.starts_with("./") ? 2 : 0);
  target.is_elsewhere = (target.is_elsewhere || was_private || root_.Has(target.path)) && !is_as_written;
  return target;
}

// Returns an errno, or 0.
int WriteGuard::CheckWrite(Call& call, const Request& request, Target* target) {
  const std::string shown = root_.ShownPathOf(target->path);
  const bool is_device = request.write == Write::kOpens && target->exists && shown.starts_with("/dev/") &&
                         !root_.Covers(shown) && !fs::is_regular_file(shown);
  if (IsInAny(target->path, own_) || target->path.starts_with("/memfd:") || is_device) return 0;
  if (request.path.empty() && root_.Has(target->path)) return 0;
  // Renaming a directory would move the project below it.
  const auto is_below = [&](const std::string& each) { return IsAtOrBelow(each, shown); };
  const bool has_users_files = request.write != Write::kOpens && std::ranges::any_of(users_, is_below);
  if (!request.path.empty() && root_.Covers(shown) && !IsInAny(shown, users_) && !has_users_files) {
    // The placeholders in a directory cannot move with it. An overlay has the same error, and programs then copy.
    if (request.write == Write::kMoves && target->exists && IsDirectory(target->path) && root_.HasPlaceholders(shown))
      return EXDEV;
    const bool needs_listing = request.write == Write::kRemoves && IsDirectory(target->path);
    *target = {root_.directory() + shown, target->exists, target->is_elsewhere || !root_.Has(target->path)};
    return root_.MakeWritable(shown, request.needs_content || needs_listing, call.node.spec->limits.file_bytes);
  }
  const int error = target->exists ? request.error_if_present : request.error_if_missing;
  if (error == EROFS && !IsCache(fs::path(shown).filename().native()) && !std::exchange(has_reported_, true)) {
    const bool could_have_copy = StartDirectoryOf(*call.node.spec).empty() && IsInAny(shown, users_);
    call.node.Find("read-only-file", could_have_copy ? "read-only-project" : "read-only-file", {{"path", shown}});
  }
  return error;
}

int WriteGuard::Check(Call& call) {
  HideRootInResult(call, root_.directory());
  size_t lent = 0;
  for (const WriteOperand& operand : kWriteOperands) {
    if (static_cast<uint64_t>(operand.nr) != call.nr) continue;
    Request request = {RequestOf(call, operand), operand.write};
    if (request.error != 0) return request.error;
    if (!request.writes && request.path.empty()) continue;
    // An open gets the real process ids in its path (calls/files.cc).
    const std::string real = operand.write == Write::kOpens
                                 ? RealProcPath(call.node, *call.thread.process, request.descriptor, request.path)
                                 : "";
    if (!real.empty()) request.path = real;
    Target target = FindTarget(call, request);
    if (target.error != 0 && (request.writes || target.is_elsewhere)) return target.error;
    if (const int error = request.writes ? CheckWrite(call, request, &target) : 0; error != 0) return error;
    if (!target.is_elsewhere) continue;
    if (request.resolve != 0) return ENOSYS;  // the new path may not fit the limits; programs fall back to openat
    const std::string path = target.path + (request.path.ends_with('/') ? "/" : "");
    if (const int error = ReplacePath(call, operand, path, &lent); error != 0) return error;
  }
  return 0;
}

}  // namespace gyre
