// Reports by which the stub tells the caller how it gets on with a node's surroundings. It runs in a fork where only
// async-signal-safe calls are allowed, so a report is a few numbers in a pipe; the caller makes sentences of them.
#pragma once

#include <cstddef>
#include <cstdint>

namespace gyre {

// The steps that can fail, as named in a report.
enum class SetupStep : uint8_t {
  kUserMap,          // the ids of a new user namespace
  kPrivateMounts,    // mounts that do not propagate back
  kReadOnlyTree,     // the whole tree read-only
  kKeptFiles,        // those of an earlier incarnation
  kPrivateFiles,     // the file system for /tmp and the like
  kMountThrough,     // an entry of the plan: could not be shown at all
  kCopyOnWrite,      // an entry of the plan: is shown, but read-only
  kImage,            // the root directory of a container
  kImageMount,       // something that is mounted in it
  kDevice,           // a file of its /dev
  kIndex,            // one of the indexes: a copy of constant size
  kProcessors,       // those that the node sees in /sys
  kCgroup,           // the files of a container's cgroup
  kSysctl,           // one of a container's sysctls
  kProc,             // a /proc of the new pid namespace
  kLoopback,         // the interface lo
  kLoopbackTimers,   // what happens on it as the kernel's clock has it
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
    kLoss,     // goes on without it
    kRefused,  // these namespaces are of no use here; try with fewer
    kError,    // cannot go on
    kReady,    // the stub waits to be seized and asked to fork
  };
  Kind kind = Kind::kReady;
  SetupStep step = SetupStep::kUserMap;
  uint16_t entry = 0;  // of MountPlan::through, or of its indexes
  int32_t error = 0;   // errno
};

// The stub's descriptors, once it has put them in order.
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
