// NodeSpec: the static description of a cluster's node: its name, role, program and limits. Plain values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/history/message.h"
#include "sim/nodes/container.h"

namespace gyre {

inline constexpr uint32_t kMostCpus = 64;  // the most processors that a node can see

using Environment = std::vector<std::pair<std::string, std::string>>;

inline constexpr char kBash[] = "/bin/bash";
inline constexpr char kContainerShell[] = "/bin/sh";  // an image may lack bash

struct Program {
  std::string bin = {};                       // absolute path; argv[0] is the same
  std::vector<std::string> args = {};         // without argv[0]
  Environment env = {};                       // complete, sorted by name
  std::vector<std::string> interpreter = {};  // of a script: absolute path, arguments; empty: the kernel finds it

  // Whether bash runs a user's command line, which is args[1].
  bool is_script() const { return bin == kBash && args.size() == 2 && args[0] == "-c"; }
  bool operator==(const Program& other) const = default;
};

// The default of NodeLimits::file_bytes for a node that can change the files of an image or of the project.
inline constexpr uint64_t kLargeFileBytes = uint64_t{4} << 30;

struct NodeLimits {
  uint32_t cpus = 2;                  // CPUs that the node sees (sim/host/tracee/processors.h)
  uint32_t max_threads = 1024;        // threads and processes
  uint64_t memory_bytes = 0;          // writable memory of each process; 0: no limit
  uint64_t output_bytes = 64u << 20;  // stdout of one step, and as much stderr
  uint64_t file_bytes = 256u << 20;   // total size of its files

  bool operator==(const NodeLimits& other) const = default;
};

// A program that runs once, as if from the user's shell, and speaks no protocol. Its stdin is empty, and stdout goes to
// the log with stderr. It has the user's ids, and writes to copies of its directory and of the home directory. A client
// (NodeRole::kClient) differs in one way: it can use stdin and stdout for messages.
struct UserCommand {
  std::string directory = {};            // absolute path of its working directory
  std::vector<std::string> hidden = {};  // absolute paths of directories that it finds empty
  // Both are unset in a cluster, where a command has the cluster's date and may wait for other nodes.
  std::optional<int64_t> date = {};         // at its start, in seconds since 1970
  std::optional<Duration> time_limit = {};  // in virtual time; the command is then killed

  bool operator==(const UserCommand& other) const = default;
};

// The user's project, which a node sees copy-on-write. Paths are absolute.
struct ProjectView {
  std::string root = {};                 // empty: only the program's directory
  std::string directory = {};            // a server starts there, and disk faults affect its writes; empty: neither
  std::vector<std::string> hidden = {};  // directories that such a server finds empty

  auto operator<=>(const ProjectView& other) const = default;
};

struct NodeSpec {
  std::string name = {};
  NodeRole role = NodeRole::kServer;
  Program program = {};
  NodeLimits limits = {};
  std::optional<Container> container = {};  // none: the program sees this machine's files
  std::optional<UserCommand> command = {};  // none: the program is a node of a cluster
  std::vector<std::string> files = {};      // absolute paths to copy into its working directory
  bool is_unprivileged = false;             // the node has the caller's user id, and not root's
  // Archives of the working directory (sim/host/files/given_files.h). The first replaces `files`, and the second gets
  // the directory when the program ends. Both may be nullptr.
  std::shared_ptr<const std::string> first_files = {};
  std::shared_ptr<std::string> last_files = {};
  // The version that an upgrade switches to; nullptr: none.
  std::shared_ptr<const NodeSpec> upgrade = {};
  ProjectView project = {};  // a container has its mounts instead

  bool operator==(const NodeSpec& other) const = default;  // compares pointers by address
};

// False for clients and for the user's test command.
inline bool IsServer(const NodeSpec& spec) { return spec.role == NodeRole::kServer && !spec.command.has_value(); }

// Empty for a container.
inline std::string ProjectOf(const NodeSpec& spec) {
  return spec.project.root.empty() && spec.command.has_value() ? spec.command->directory : spec.project.root;
}

}  // namespace gyre
