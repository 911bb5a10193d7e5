// Sandbox: starts a node's program in its surroundings (docs/internals/host.md), ready to be traced.
//
// The program runs under a stub, a fork of the caller that is process 1 of new pid, mount, network, IPC and host name
// namespaces. The stub lays out the file system, forks the program (by default process 2) and from then on only reaps
// orphans; whoever kills the stub kills the node with all that it has started. Nothing is created outside of the
// stub's private mounts, so the kernel clears up, whatever way the caller ends.
//
// Thread: the one that is to be the ptracer of the node makes all calls; the node dies with that thread.
#pragma once

#include <linux/filter.h>
#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/host/start/shared_volumes.h"
#include "sim/host/tracee/host_config.h"
#include "sim/host/tracee/remote.h"

namespace gyre {

// The working directory, HOME and TMPDIR of every node: private, empty and writable. Where mounts are denied it stands
// for another one in arguments and environment.

// Where a node runs if mounts are denied.
struct RealPlace {
  std::string directory = kNodeDirectory;  // stands in for kNodeDirectory
  std::string working_directory = {};
  Program program = {};  // with paths of this machine
};

struct SandboxConfig {
  Program program;
  NodeLimits limits;
  std::optional<Container> container;  // the program then is ContainerInit
  std::optional<UserCommand> command;
  ProjectView project;
  Relocation relocation;
  std::vector<MountSource> mount_sources;  // by mount of the container
  int64_t project_time = 0;                // FileClock::project_time
  int first_pid = 0;                       // of the program; 0: the first free one
  bool is_unprivileged = false;            // as in NodeSpec
  bool has_fault_command = false;          // at kFaultCommandOnHost
  bool network = false;            // the caller's network instead of one of its own
  std::optional<uint32_t> address;  // of its eth0
  std::string host_name = "gyre";  // cut off where it is too long for one
  // Prepares the node's files where mounts are denied. Without it, the program runs in kNodeDirectory itself.
  std::function<absl::StatusOr<RealPlace>(const Program&)> make_real_place;
  // What become descriptors 0, 1 and 2. Borrowed; any numbers, they may be equal.
  int stdin_read = -1;
  int stdout_write = -1;
  int stderr_write = -1;
  // SpawnedNode::volume of a node that has ended: its files are this one's. Borrowed; used up. -1: no files.
  int volume = -1;
  // Installed last before the exec; empty for none. It must not forbid execve.
  std::vector<sock_filter> filter;
  // Instead of it where there is no pid namespace.
  std::vector<sock_filter> filter_of_virtual_pids;
  // The second run of a double check: shifts what must not matter (inode and device numbers).
  bool shifted = false;
  // The program keeps the capabilities of its user namespace, although it is not root. A restore needs them.
  bool keeps_capabilities = false;
};

struct SpawnedNode {
  pid_t stub = 0;  // both as the caller sees them
  pid_t main = 0;
  bool pid_namespace = false;
  bool user_namespace = false;
  std::string directory = kNodeDirectory;  // its working directory
  // The file system that holds all that the node writes, so that it can outlive the node; invalid if there is none.
  ScopedFd volume;
  // What could not be set up and so may leak: one sentence each, the same on each spawn on this machine.
  std::vector<std::string> losses;
};

// Starts the program. On return `main` is seized by the calling thread and is in its PTRACE_EVENT_EXEC stop for
// its program, with the options kTraceOptions, which its threads and children inherit. Leaves nothing behind on an
// error; its sentence says whether the program (missing, not executable, without interpreter) or the machine is at
// fault. Takes no more than the statuses of the two processes concerned from waitpid.
absl::StatusOr<SpawnedNode> Spawn(const SandboxConfig& config);

// Kills the node with all that it has started, reaps the stub and whatever traced process of the node the caller has
// not reaped yet (the kernel keeps the stub until its namespace is empty).
void Dispose(const SpawnedNode& node);

// The text with `directory` wherever kNodeDirectory is named.
std::string Relocated(const std::string& text, const std::string& directory);

// PTRACE_O_TRACESECCOMP | TRACECLONE | TRACEFORK | TRACEVFORK | TRACEEXEC | EXITKILL | TRACESYSGOOD.
extern const unsigned long kTraceOptions;

}  // namespace gyre
