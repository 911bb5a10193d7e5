// The files of the user's project: the checkout, the program's directory, and the bind mounts of a container.
//
// Their timestamps and owners differ between two checkouts, so a node sees none of them. All files have one
// modification time, shortly before the run's date, and so look newer than everything in an image or a cache. A cache
// that compares timestamps for equality, such as a .pyc file, misses and is rebuilt in the run. There are three
// exceptions:
//
// - Build tools such as make see the real order, or they would take a stale target for a current one.
// - Compiler output looks older than the sources, so build tools that gyre does not recognize rebuild it.
// - Installed Python modules keep their real times. Otherwise each run would compile a whole virtual environment.
//
// One thread: the tracer.
#pragma once

#include <sys/stat.h>

#include <cstdint>

#include "sim/host/tracee/node_state.h"

namespace gyre {

// FileClock::project_time for a run whose clock starts at `date`, in nanoseconds since 1970.
int64_t ProjectTime(int64_t date);
// Whether the program that the process has just executed decides by modification times what to build.
bool IsBuildTool(const Process& process);
// Whether the files of the kernel's device get a role: those of a project, and those of a volume that holds /dev/shm.
bool HasRoles(const NodeState& node, uint64_t device);
// Sets PrivateFile::role. `file`: a file descriptor in gyre's process. `status` is the kernel's.
void FindRole(NodeState& node, int file, const struct stat& status);
// The modification time to report for a private file, whose time from before the run is in `status`.
int64_t TimeFromBefore(NodeState& node, const Process& process, const struct stat& status);
// Gives a mounted file the owner that stat reports for it. This copies the file, so it waits until a call needs it.
void ApplyOwner(NodeState& node, int file, const struct stat& status);

}  // namespace gyre
