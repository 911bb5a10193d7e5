// The devices and file systems that a node sees in stat, statfs and /proc. One thread: the tracer.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/host/tracee/node_state.h"

namespace gyre {

inline constexpr char kSharedMemoryDirectory[] = "/dev/shm";

// Gives a private device its number. `path` is the first of the node's own places that is on it.
void NumberDevice(NodeState& node, const std::string& path, uint64_t device);

// The number that the node sees for one of the kernel's. A device of the machine's hardware keeps its number.
uint64_t DeviceOf(NodeState& node, uint64_t device);
// The same for a file. One in /dev/shm has a device of its own.
uint64_t DeviceOfFile(NodeState& node, uint64_t device, uint64_t inode);
uint64_t DeviceAtPath(NodeState& node, uint64_t device, std::string_view path);

// `file` is a file descriptor of gyre, which may be O_PATH or invalid.
bool LooksLikeDisk(NodeState& node, int file);

// /proc/mounts and /proc/PID/mountinfo.
std::string MountTable(NodeState& node);
std::string MountInfo(NodeState& node);

}  // namespace gyre
