// Paths that a node gives to its calls: what they name, and another one in their place for the time of a call.
// One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include <string>

#include "sim/host/tracee/call.h"
#include "sim/host/tracee/node_state.h"

namespace gyre {

// The path as an absolute one, with ids as the node sees them; "" if it cannot be found. `dirfd` as in openat(2).
std::string AbsolutePath(const NodeState& node, const Process& process, int dirfd, const std::string& path);

// What `path` names for the process, as a descriptor of ours (O_PATH); invalid if it cannot be found from outside
// (no such file, or a way through /proc). `dirfd` as in openat(2).
ScopedFd ResolvePath(const NodeState& node, const Process& process, int dirfd, const std::string& path, bool follow);

// What is opened by an absolute path: `file` as ResolvePath has it, and the name that it has in /proc or /sys
// where a link leads there; else the path itself, without "." and "..".
struct OpenedPath {
  ScopedFd file;
  std::string name;
  struct stat status = {};  // of the file
};
OpenedPath FollowPath(const NodeState& node, const Process& process, const std::string& path, bool follow);

// The name in /proc of a file, by one that it has there, with the ids that the node sees: what /proc/self and its kin
// lead to for the thread. `follow`: these themselves, too. "" if the name is none of /proc.
std::string NameInProc(const NodeState& node, const Thread& thread, const std::string& name, bool follow);

// A path that leads to a process or thread in /proc by an id of the node's, as an absolute one with the real id; "" for
// others. `dirfd` as in openat(2).
std::string RealProcPath(const NodeState& node, const Process& process, int dirfd, const std::string& path);

// The path of what a descriptor of ours leads to, as the kernel reports it; "" if that is too long.
std::string PathOfDescriptor(int file);

// Until its exit the call finds these bytes in place of what argument `i` points to; they lie below the thread's stack.
// `lent` bytes are there already. False if there is no place for them.
bool LendBytes(Call& call, size_t i, const void* bytes, size_t size, size_t lent = 0);
// The same with another path in place of the argument's own, over it if that is long enough.
bool LendPath(Call& call, size_t i, const std::string& path, const std::string& other);

}  // namespace gyre
