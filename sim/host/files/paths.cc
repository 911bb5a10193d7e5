#include "sim/host/files/paths.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/open_in_root.h"
#include "sim/host/tracee/code_patcher.h"
#include "sim/host/tracee/virtual_pids.h"

namespace gyre {
namespace {

constexpr int kMostLinks = 40;  // as the kernel

// Where a relative path begins, with ids in /proc as the kernel has them; "" if it cannot be found.
std::string BaseOf(const Process& process, int dirfd) {
  const std::string name = dirfd == AT_FDCWD ? "cwd" : absl::StrCat("fd/", dirfd);
  char base[PATH_MAX];
  const ssize_t length = readlink(absl::StrCat("/proc/", process.pid, "/", name).c_str(), base, sizeof base);
  return length <= 0 || length == sizeof base || base[0] != '/' ? "" : std::string(base, static_cast<size_t>(length));
}

// The root directory of a process that has changed it, as an absolute path of the node's; "" for others.
std::string RootOf(const Process& process) {
  char root[PATH_MAX];
  if (!process.changed_root) return "";
  const ssize_t length = readlink(absl::StrCat("/proc/", process.pid, "/root").c_str(), root, sizeof root);
  return length <= 1 || length == sizeof root ? "" : std::string(root, static_cast<size_t>(length));
}

// The target of an absolute path of the node. Links lead the process from its own root on. `resolve`: as of
// OpenInRoot.
ScopedFd Resolve(const NodeState& node, const Process& process, const std::string& path, bool follow,
                 uint64_t resolve = 0) {
  const std::string root = RootOf(process);
  const bool is_below = !root.empty() && absl::StartsWith(path, root + "/");
  const ScopedFd own(is_below ? openat(node.root.get(), root.c_str() + 1, O_PATH | O_CLOEXEC) : -1);
  return ScopedFd(OpenInRoot(is_below ? own.get() : node.root.get(), path.c_str() + (is_below ? root.size() : 0),
                             O_PATH | O_CLOEXEC | (follow ? 0 : O_NOFOLLOW), resolve));
}

// What a symbolic link says, of which this is a descriptor (O_PATH).
std::string TargetOf(int link) {
  char target[PATH_MAX];
  const ssize_t length = readlinkat(link, "", target, sizeof target);
  return length <= 0 || length == sizeof target ? "" : std::string(target, static_cast<size_t>(length));
}

// As it is written: no link is followed.
std::string Normal(const std::string& path) {
  std::vector<absl::string_view> parts;
  for (absl::string_view part : absl::StrSplit(path, '/', absl::SkipEmpty())) {
    if (part == "..") {
      if (!parts.empty()) parts.pop_back();
    } else if (part != ".") {
      parts.push_back(part);
    }
  }
  return absl::StrCat("/", absl::StrJoin(parts, "/"));
}

// A directory of /proc as the kernel reports it, with the node's own ids of processes and threads in it.
std::string WithVirtualPids(const NodeState& node, const std::string& directory) {
  if (!absl::StartsWith(directory, "/proc/")) return directory;
  std::vector<std::string> parts = absl::StrSplit(directory, '/');
  int id = 0;
  for (std::string& part : parts) {
    if (absl::SimpleAtoi(part, &id)) part = absl::StrCat(VirtualPid(node, id));
  }
  return absl::StrJoin(parts, "/");
}

// The bytes at `at` may be a constant, which only a tracer can write to.
bool Overwrite(const Thread& thread, uint64_t at, const void* bytes, size_t size) {
  // A word, such as the stand-in's name, takes one call of ours either way.
  if (uint64_t word = 0; size == sizeof word) {
    std::memcpy(&word, bytes, size);
    if (ptrace(PTRACE_POKEDATA, thread.tid, at, word) == 0) return true;
  }
  return WriteMemory(thread.process->pid, at, bytes, size) || CodePatcher(thread.process->pid).Write(at, bytes, size);
}

// Writes the bytes at the address until the call's exit.
bool LendAt(Call& call, uint64_t at, const void* bytes, size_t size) {
  std::string before(size, '\0');
  if (!ReadMemory(call.pid(), at, before.data(), size) || !Overwrite(call.thread, at, bytes, size)) return false;
  call.AtExit([at, before = std::move(before)](Call& call) {
    Overwrite(call.thread, at, before.data(), before.size());
  });
  return true;
}

bool IsOfKernel(absl::string_view path) { return absl::StartsWith(path, "/proc/") || absl::StartsWith(path, "/sys/"); }

// The path with its links followed as they are written, up to /proc or /sys.
std::string FollowLinks(const NodeState& node, const Process& process, const std::string& path) {
  std::string done;
  std::string rest = path;  // begins with '/' or is empty
  for (int links = 0; !rest.empty() && links < kMostLinks;) {
    const size_t end = std::min(rest.find('/', 1), rest.size());
    const std::string next = Normal(done + rest.substr(0, end));
    if (IsOfKernel(absl::StrCat(next, "/"))) break;
    rest = rest.substr(end);
    const ScopedFd file = Resolve(node, process, next, false);
    const std::string target = file.valid() ? TargetOf(file.get()) : "";
    if (target.empty()) {
      done = next;
      continue;
    }
    if (target[0] == '/') done = RootOf(process);
    rest = absl::StrCat("/", target, rest);
    ++links;
  }
  return Normal(done + rest);
}

}  // namespace

std::string AbsolutePath(const NodeState& node, const Process& process, int dirfd, const std::string& path) {
  if (path.empty() || path[0] == '/') return path.empty() ? path : RootOf(process) + path;
  const std::string base = BaseOf(process, dirfd);
  return base.empty() ? "" : absl::StrCat(node.pid_namespace ? base : WithVirtualPids(node, base), "/", path);
}

ScopedFd ResolvePath(const NodeState& node, const Process& process, int dirfd, const std::string& path, bool follow) {
  if (path.empty() || !node.root.valid()) return ScopedFd();
  const std::string base = path[0] == '/' ? RootOf(process) : BaseOf(process, dirfd);
  if (path[0] != '/' && base.empty()) return ScopedFd();
  return Resolve(node, process, absl::StrCat(base, "/", path), follow);
}

OpenedPath FollowPath(const NodeState& node, const Process& process, const std::string& path, bool follow) {
  if (path.empty() || !node.root.valid()) return {ScopedFd(), Normal(path)};
  OpenedPath opened{ScopedFd(), Normal(path)};
  // Runtimes look for each module in many places. A path needs no walk part by part if it ends before any link, or on
  // the root's file system, as most do in an image.
  std::array<uint64_t, 2> limits = {RESOLVE_NO_SYMLINKS, RESOLVE_NO_XDEV};
  if (node.spec->container.has_value()) std::swap(limits[0], limits[1]);
  for (const uint64_t limit : limits) {
    opened.file = Resolve(node, process, path, follow, limit);
    if (opened.file.valid()) break;
    if (errno == ENOENT && !absl::StrContains(path, "..")) return opened;
  }
  if (!opened.file.valid()) opened.file = Resolve(node, process, path, follow);
  const bool found = opened.file.valid() && fstat(opened.file.get(), &opened.status) == 0;
  if (IsOfKernel(opened.name) || (found && node.kernel_devices.count(opened.status.st_dev) == 0)) return opened;
  // Nothing is there, or what is in /proc: where a link leads through /proc/self, we cannot follow it.
  opened.name = FollowLinks(node, process, path);
  return opened;
}

std::string NameInProc(const NodeState& node, const Thread& thread, const std::string& name, bool follow) {
  if (name != "/proc" && !absl::StartsWith(name, "/proc/")) return "";
  std::vector<std::string> parts = absl::StrSplit(node.pid_namespace ? name : WithVirtualPids(node, name), '/');
  const bool beyond = parts.size() > 3 || follow;  // the first one is empty
  if (parts.size() < 3 || !beyond) return name;
  if (parts[2] == "mounts" || parts[2] == "net") parts.insert(parts.begin() + 2, "self");
  if (parts[2] == "self") parts[2] = absl::StrCat(thread.process->ns_pid);
  if (parts[2] == "thread-self") parts[2] = absl::StrCat(thread.process->ns_pid, "/task/", thread.ns_tid);
  return absl::StrJoin(parts, "/");
}

std::string PathOfDescriptor(int file) {
  char path[PATH_MAX];
  const ssize_t length = readlink(absl::StrCat("/proc/self/fd/", file).c_str(), path, sizeof path);
  return length <= 0 || length == sizeof path ? "" : std::string(path, static_cast<size_t>(length));
}

bool LendBytes(Call& call, size_t i, const void* bytes, size_t size, size_t lent) {
  constexpr size_t kAlignment = 16;  // of BelowStack
  const uint64_t at = call.thread.regs.BelowStack(size + (lent == 0 ? 0 : lent + kAlignment));
  if (!LendAt(call, at, bytes, size)) return false;
  call.ReplaceArgument(i, at);
  return true;
}

bool LendPath(Call& call, size_t i, const std::string& path, const std::string& other) {
  const size_t size = other.size() + 1;
  return path.size() >= other.size() ? LendAt(call, call.args[i], other.c_str(), size)
                                     : LendBytes(call, i, other.c_str(), size);
}

std::string RealProcPath(const NodeState& node, const Process& process, int dirfd, const std::string& path) {
  if (node.pid_namespace || path.empty()) return "";
  std::string base;
  if (path[0] != '/') {
    // Relative to a directory of /proc, whose name has real ids.
    if (!absl::ascii_isdigit(path[0]) && !absl::StartsWith(path, "task/")) return "";
    char link[64] = {};
    const std::string name = dirfd == AT_FDCWD ? "cwd" : absl::StrCat("fd/", dirfd);
    if (readlink(absl::StrCat("/proc/", process.pid, "/", name).c_str(), link, sizeof link - 1) <= 0) return "";
    base = link;
  } else if (!absl::StartsWith(path, "/proc/")) {
    return "";
  }
  std::vector<std::string> parts = absl::StrSplit(base, '/', absl::SkipEmpty());
  const size_t given = parts.size();
  for (absl::string_view part : absl::StrSplit(path, '/', absl::SkipEmpty())) parts.emplace_back(part);
  if (parts.size() < 2 || parts[0] != "proc") return "";
  bool changed = false;
  // /proc/ID and /proc/ID/task/ID.
  for (const size_t at : {1, 3}) {
    int made = 0;
    if (at < given || at >= parts.size() || (at == 3 && parts[2] != "task")) continue;
    if (!absl::SimpleAtoi(parts[at], &made) || made <= 0) continue;
    parts[at] = absl::StrCat(RealPid(node, made));
    changed = true;
  }
  if (!changed || std::find(parts.begin(), parts.end(), "..") != parts.end()) return "";
  return absl::StrCat("/", absl::StrJoin(parts, "/"), path.back() == '/' ? "/" : "");
}

}  // namespace gyre
