// The stub's progress reports to the caller while it sets up a node's sandbox. The stub runs after a fork, where only
// async-signal-safe calls are allowed. So a report is a few numbers in a pipe, and the caller turns them into
// sentences.
#pragma once

#include <cstddef>
#include <cstdint>

namespace gyre {

// The steps that can fail, as named in a report.
enum class SetupStep : uint8_t {
  kUserMap,         // the ids of a new user namespace
  kPrivateMounts,   // mounts that do not propagate back
  kReadOnlyTree,    // the whole tree read-only
  kKeptFiles,       // the files of an earlier incarnation
  kPrivateFiles,    // the file system for /tmp and similar directories
  kMountThrough,    // an entry of the plan could not be mounted at all
  kCopyOnWrite,     // an entry of the plan is mounted, but read-only
  kMovedDirectory,  // a directory could not be shown at its recorded path
  kImage,           // the root directory of a container
  kImageMount,      // a mount inside a container
  kDevice,          // a file of its /dev
  kIndex,           // one of the indexes: a copy of constant size
  kProcessors,      // the CPUs that the node sees in /sys
  kInterfaces,      // the network interfaces that the node sees in /sys
  kCgroup,          // the files of a container's cgroup
  kSysctl,          // one of a container's sysctls
  kProc,            // a /proc of the new pid namespace
  kLoopback,        // the interface lo
  kLoopbackTimers,  // disabling the real-time timers of TCP on lo
  kHostName,
  kNodeDirectory,
  kFork,
  kAddressRandomization,
  kStackLimit,
  kMemoryLimit,
  kStandardStreams,
  kNoNewPrivileges,
  kSeccomp,
  kExec,
};

struct SetupReport {
  enum class Kind : uint8_t {
    kLoss,     // the stub continues without this step
    kRefused,  // these namespaces do not work here; try with fewer
    kError,    // the stub cannot continue
    kReady,    // the stub waits to be seized and asked to fork
  };
  Kind kind = Kind::kReady;
  SetupStep step = SetupStep::kUserMap;
  uint16_t entry = 0;  // of MountPlan::through, or of its indexes
  int32_t error = 0;   // errno
};

// The stub's file descriptors, after it has renumbered them.
inline constexpr int kReportWrite = 3;
inline constexpr int kGoRead = 4;
inline constexpr int kVolume = 5;  // if there is one
inline constexpr int kFirstFree = 6;

void Send(SetupReport::Kind kind, SetupStep step, int error, size_t entry = 0);
// These three report the errno of the call that failed.
void Lose(SetupStep step, size_t entry = 0);
[[noreturn]] void Fail(SetupStep step);
[[noreturn]] void Refuse(SetupStep step);

}  // namespace gyre
