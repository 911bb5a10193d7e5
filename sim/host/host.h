// Host: runs unmodified Linux programs as nodes, deterministically (docs/internals/host.md). One Host for a run;
// it owns the watchdog and what the nodes share. The thread that makes it is the ptracer of all its nodes and
// must make all calls.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/digest.h"
#include "sim/host/arch/cpu_model.h"
#include "sim/host/debug/standing.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/files/project_scan.h"
#include "sim/host/source/line_report.h"
#include "sim/host/start/capabilities.h"
#include "sim/host/start/machine_view.h"
#include "sim/host/start/user_namespace.h"
#include "sim/host/tracee/host_config.h"
#include "sim/host/tracee/logged_call.h"
#include "sim/nodes/node_spec.h"
#include "sim/nodes/start_step.h"

namespace gyre {

class Node;

// What the host saw of one node, for the report.
struct ProcessReport {
  std::vector<LoggedCall> call_log;  // the first ones, if they are kept
  Digest call_digest;
  uint64_t stops = 0;
  uint64_t calls = 0;
  std::vector<std::string> connects;  // of a user's command: addresses, such as "127.0.0.1:5432", and paths
  std::vector<std::string> unsupported;  // as in NodeState
  std::set<std::string> unpaused;        // as in PauseAudit
  bool has_threads = false;              // and is a server
  bool has_paused = false;
  bool has_sanitizer = false;  // as in NodeState
  // The process of each sanitizer report, except those of Go's race detector. It is 0 for the node's main process.
  std::vector<int> sanitizer_pids;
  Json leak;  // facts of the first leaking event, as a finding has them, or null
};

// False if javac or ASM was missing when gyre was built.
bool HasJavaAgent();

class Host {
 public:
  // Lets the runs in later forks share what they read from the machine's files.
  static void PrepareForForks();
  // An error: the machine forbids ptrace (says what to do).
  static absl::StatusOr<std::unique_ptr<Host>> Create(HostConfig config);
  virtual ~Host() = default;

  // `index` is its place in the list (it keys the randomness). Borrows the host. An error: its program does not exist
  // or is not executable.
  virtual absl::StatusOr<std::unique_ptr<Node>> MakeNode(NodeSpec spec, uint32_t index) = 0;
  // Adds a container while the run is in progress. The host owns the node. It shares the clock of the first node, and
  // its only thread pauses are `delays`. REQUIRES: the first node is running, and HostConfig::nodes has a place for
  // `index`.
  virtual Node* AddContainer(NodeSpec spec, uint32_t index, StartDelays delays) = 0;
  // Frees the node and its files. REQUIRES: it has ended.
  virtual void RemoveContainer(uint32_t index) = 0;
  // The added containers reach the TCP ports `on_gateway` at the address of the first node.
  virtual void Publish(PublishedPorts tcp, PublishedPorts udp, PublishedPorts on_gateway) = 0;
  // A path that leads to the root directory of an added container. Empty while the container is not running.
  virtual std::string RootOfContainer(uint32_t index) const = 0;
  // A path that leads to a named volume or a mounted directory of the added containers, with their changes. It is
  // valid after they have ended. Empty if none of them has started.
  virtual std::string PathOfMount(const Mount& mount) const = 0;
  // For the first node: a path that leads to its root directory, and its real time at the start of the run.
  virtual std::string RootOfFirstNode() const = 0;
  virtual int64_t RealtimeOfFirstNode() const = 0;
  // REQUIRES: `index` was made. Valid after the node's end too.
  virtual ProcessReport Report(uint32_t index) const = 0;
  // Lets go of the nodes that live, all stopped, so that a debugger can look at them. They can only be killed then.
  virtual void LeaveStanding() = 0;
  virtual std::vector<StandingProcess> Processes() const = 0;
  // The stack of every thread, as text. A JVM has to run for that, so the simulation cannot continue afterward.
  virtual std::string Stacks() = 0;
  // The files that the nodes read (manifest.h). Reads them again, to hash them.
  virtual std::vector<std::pair<std::string, std::string>> Manifest() const = 0;
  // As ListingsOf in manifest.h.
  virtual std::map<std::string, std::string> Listings(const std::string& /*project*/) const { return {}; }

  // Saves the started nodes in a snapshot and kills their processes (docs/internals/snapshots.md). The caller may then
  // fork, and each child may thaw its own copy. After an error the nodes are unchanged. The error is "unimplemented" if
  // the nodes have state that a snapshot cannot hold; every other error depends on the machine.
  virtual absl::Status Freeze() = 0;
  // Restores the nodes and frees the snapshot. After an error all nodes have ended. REQUIRES: frozen.
  virtual absl::Status Thaw() = 0;
  // Hands a frozen host to another run. REQUIRES: the nodes would have started in the same way under `config`.
  virtual void Reconfigure(HostConfig config) = 0;
  // The nodes get their random bytes from `seed` from now on.
  virtual void Reseed(uint64_t seed) = 0;
  // Makes the run leaky, because the machine lacks a feature.
  virtual void ReportLoss(const std::string& loss) = 0;
  // The mean number of digested system calls of the running nodes. It is the same in each run of a seed.
  virtual uint64_t CallsPerNode() const = 0;
};

}  // namespace gyre
