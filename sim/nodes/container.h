// Container: describes a node that runs in an image's file system instead of this machine's. Plain values. The compose
// reader (tools/containers/compose) creates them, and the host builds the node's sandbox from them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/time.h"
#include "sim/nodes/container_network.h"

namespace gyre {

// A file system or file that is mounted in the container.
struct Mount {
  enum class Kind : uint8_t {
    kFiles,   // a file or directory on this machine; writes stay in the run
    kVolume,  // a private disk that starts with the image's files at that path
    kMemory,  // a tmpfs, which is empty at each start
    kText,    // a file that holds `content`
  };
  Kind kind = Kind::kVolume;
  std::string source = {};  // kFiles: absolute path. kVolume, kMemory: its name; empty if no other container has it
  std::string target = {};  // absolute path in the container
  bool read_only = false;
  std::string subpath = {};  // of a named volume: the directory to mount, as a relative path; empty: the whole volume
  std::string content = {};
  // kMemory and kText only.
  std::optional<uint32_t> mode = {};
  uint32_t user = 0;
  uint32_t group = 0;
  uint64_t size_bytes = 0;  // kMemory; 0: the node's limit for files
  bool no_exec = false;     // kMemory

  bool operator==(const Mount& other) const = default;
};

// User and groups that a program runs as: numbers of the image's /etc/passwd and /etc/group.
struct User {
  uint32_t id = 0;
  uint32_t group = 0;
  std::vector<uint32_t> groups = {};  // supplementary groups
  std::string home = "/";

  bool operator==(const User& other) const = default;
};

// As a container's init reads it: "999:999:999,101"
inline std::string UserWord(const User& user) {
  std::string word = std::to_string(user.id) + ":" + std::to_string(user.group);
  for (size_t i = 0; i < user.groups.size(); ++i) word += (i == 0 ? ":" : ",") + std::to_string(user.groups[i]);
  return word;
}

struct HealthCheck {
  std::vector<std::string> command = {};  // program and arguments; empty: there is no check
  Duration interval = Seconds(30);
  Duration timeout = Seconds(30);
  Duration start_period = {};            // failures in this time after the start do not count
  Duration start_interval = Seconds(5);  // between checks in that time
  uint32_t retries = 3;                  // failures in a row that make it unhealthy

  bool operator==(const HealthCheck& other) const = default;
};

// A container that must reach the state `until` before this container starts.
struct Dependency {
  enum class Until : uint8_t { kStarted, kHealthy, kCompleted };
  std::string node = {};
  Until until = Until::kStarted;

  bool operator==(const Dependency& other) const = default;
};

struct Restart {
  enum class When : uint8_t { kNever, kOnFailure, kAlways };
  When when = When::kNever;
  uint32_t most = 0;  // attempts; 0: no limit

  bool operator==(const Restart& other) const = default;
};

struct GracefulStop {
  uint32_t signal = 15;  // SIGTERM
  Duration grace_period = Seconds(10);

  bool operator==(const GracefulStop& other) const = default;
};

struct Ulimit {
  uint64_t soft = 0;  // UINT64_MAX: unlimited
  uint64_t hard = 0;

  bool operator==(const Ulimit& other) const = default;
};

inline constexpr char kKeepaliveTimeSysctl[] = "net.ipv4.tcp_keepalive_time";
// The sysctls that a container may set. Each belongs to its network namespace, and none starts a kernel timer.
inline bool IsSupportedSysctl(const std::string& name) {
  return name == "net.ipv4.ip_unprivileged_port_start" || name == "net.ipv4.tcp_keepalive_intvl" ||
         name == "net.ipv4.tcp_keepalive_probes" || name == kKeepaliveTimeSysctl;
}

// A number that is 0 sets no limit.
struct ContainerLimits {
  uint64_t memory_bytes = 0;                        // shown in the cgroup files, and not enforced
  uint32_t millicpus = 0;                           // likewise
  uint32_t pids = 0;                                // threads and processes
  uint64_t shm_bytes = 0;                           // the size of /dev/shm
  bool read_only = false;                           // the root file system
  std::map<std::string, Ulimit> ulimits = {};       // "memlock", "nofile", "nproc" and "stack"
  std::map<std::string, std::string> sysctls = {};  // by name (IsSupportedSysctl)

  bool operator==(const ContainerLimits& other) const = default;
};

struct OwnTest {
  std::vector<std::string> variables = {};  // "A=1", in addition to the container's
  std::vector<std::string> words = {};      // empty: there is none

  bool operator==(const OwnTest& other) const = default;
};

// NodeSpec::program has the container's command and its complete environment. A program name without a slash is looked
// up in the image, on that environment's PATH.
struct Container {
  std::string image = {};       // as the user wrote it: "postgres:17"
  std::string digest = {};      // of its configuration, which names all its files: "sha256:4c1a..."
  std::string root = {};        // absolute path of the unpacked files; not part of a run's record
  std::string directory = "/";  // the working directory of its programs
  User user = {};
  std::string host_name = {};           // empty: the node's name
  std::vector<std::string> names = {};  // DNS names, in addition to the node's name
  uint32_t address = 0;                 // IPv4, in host order; 0: the next one that is free
  ContainerNetwork network = {};
  std::vector<Mount> mounts = {};  // sorted by target
  ContainerLimits limits = {};
  HealthCheck health = {};
  std::vector<Dependency> after = {};
  Restart restart = {};
  GracefulStop stop = {};
  std::vector<std::vector<std::string>> after_start = {};  // commands that run in it once its program has started
  std::vector<std::string> test_commands = {};             // absolute paths, sorted (workloads/commands.cc)
  OwnTest own_test = {};                                   // replaces test_commands; recorded elsewhere in the run
  // Faults that never target this container, as in the label com.antithesis.exclude_from_faults ("network", "kill"), or
  // "all".
  std::vector<std::string> spared_from = {};
  bool is_of_engine = false;  // a test has created it, and its init serves gyre's Docker engine; not stored

  bool operator==(const Container& other) const = default;
};

}  // namespace gyre
