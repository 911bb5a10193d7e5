// What all nodes of a run have in common.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/base/rng.h"
#include "sim/base/time.h"
#include "sim/host/clock/virtual_clock.h"
#include "sim/host/tracee/brief_pauses.h"
#include "sim/host/tracee/code_event.h"
#include "sim/host/tracee/machine_properties.h"
#include "sim/host/tracee/pause_points.h"
#include "sim/host/tracee/relocation.h"
#include "sim/host/tracee/thread_event.h"
#include "sim/nodes/node.h"
#include "sim/nodes/node_spec.h"

namespace gyre {

// The door to decisions of the run: the value of (kind, key), drawn if nobody overrides it. `otherwise` is the value
// that is not worth recording.
using Chooser = std::function<int64_t(std::string_view kind, uint64_t key, Instant now, int64_t otherwise,
                                      absl::FunctionRef<int64_t(Draw&)> draw)>;

inline constexpr char kNodeDirectory[] = "/tmp/gyre-node";  // home and working directory of a node
// The variable that names the file to which an SDK writes assertions (sim/loop/assertions.h), and that file.
inline constexpr char kAssertionsVariable[] = "ANTITHESIS_SDK_LOCAL_OUTPUT";
inline constexpr char kAssertionsFile[] = "/tmp/gyre-node/.assertions.jsonl";
// Where containers write assertions; not in /tmp, which their scripts may empty.
inline constexpr char kContainerOutput[] = "/.gyre";

// What a power failure may take from a node's disk (docs/reference/faults.md).
enum class DiskModel : uint8_t { kExt4, kOrdered, kPosix };

struct PortOfNode {
  uint32_t node = 0;  // its place in the list
  uint16_t port = 0;
};

// How a node is attached to the network of the run.
enum class Attachment : uint8_t { kBoth, kIpv4, kNone };

using PublishedPorts = std::map<uint16_t, PortOfNode>;  // by the port on localhost

// The other hosts that a container can resolve, as lines of /etc/hosts.
struct KnownHosts {
  std::string in_file;
  std::string in_dns;
};

struct LineReport;
class ThreadDriver;

struct HostConfig {
  Attachment AttachmentOf(uint32_t node) const {
    return node < attachments.size() ? attachments[node] : Attachment::kBoth;
  }
  // Whether the node finds ports of containers on its localhost.
  bool PublishesPortsTo(const NodeSpec& spec) const {
    return !spec.container.has_value() && !allow_network && (!published_tcp.empty() || !published_udp.empty());
  }
  // Whether any system call or instruction may end a turn. The fast path and other shortcuts are then off.
  bool PreemptsAnywhere() const { return choose != nullptr && brief == nullptr; }
  bool PausesAnywhere() const { return late > Duration() && brief == nullptr; }
  bool Pauses(const NodeSpec& spec) const { return PausesAnywhere() || (brief != nullptr && IsServer(spec)); }

  uint64_t seed = 0;
  std::vector<std::string> nodes;             // all of the run: their names lead to each other's sockets
  std::map<std::string, std::vector<std::string>> other_names;  // of these nodes
  std::vector<uint32_t> addresses;            // of these nodes, for SetNodeAddresses; empty: the usual ones
  std::vector<Attachment> attachments;        // of these nodes; empty: all have IPv4 and IPv6
  bool has_name_server = false;               // for nodes that are not containers
  bool addresses_change = false;              // servers then find each other only through DNS
  PublishedPorts published_tcp;
  PublishedPorts published_udp;
  std::function<KnownHosts(uint32_t node)> known_hosts;  // replaces the names of `nodes`; optional
  Duration date_offset;                       // added to `date`
  std::optional<int64_t> date;                // at which clocks start, in seconds since 1970; unset: 2030-01-01
  Duration service_time = Microseconds(50);   // busy time of each line read
  bool starts_differ = false;                 // each start of a server has other process ids and addresses
  Duration step_wall_limit = Seconds(10);     // wall time
  bool allow_network = false;                 // nodes may reach outside: such a run is leaky
  size_t keep_calls = 0;                      // so many of each node's call digest, in the report
  int core = -1;                              // pin to it; -1: the core it happens to be on
  const volatile int* interrupted = nullptr;  // non-zero ends a step that goes on for long; optional
  Chooser choose;                             // explores interleavings of threads; empty: FIFO
  bool thread_priorities = false;             // and does so by priorities (thread_order.cc)
  Duration late;                              // or by pauses, up to this long (late_threads.cc); 0: none
  std::shared_ptr<BriefPauses> brief;         // limits the pauses to a few points of servers; optional
  bool draws_long_pauses = true;              // false: those that time-outs notice are left to overrides
  Duration aimed_late;                        // the part of `late` that is kept for overrides
  uint32_t runner_loads = 0;                  // no pause before this load of the user's code (runner_start.h)
  std::optional<MachineChoice> machine;       // with pauses, the seed draws the machine too; unset: the plain machine
  std::function<void(const MachineEvent&)> varied;  // optional
  bool charges_real_time = false;             // a computation takes its real CPU time, so the run is not repeatable
  std::function<void(const ThreadEvent&)> watch;  // gets what happens around these; optional
  std::function<void(const PassedPoint&)> at_point;  // optional
  LineListener at_line;                              // optional
  std::vector<LinePrint> prints;
  PrintListener printed;
  std::shared_ptr<std::vector<CodeEvent>> code_events;  // gets each crash; optional
  std::optional<int64_t> watches_code_from;             // ns; from then on it gets all kinds of events
  ThreadDriver* driver = nullptr;             // borrowed; optional
  bool has_native_cpu = false;                // programs see this machine's CPU model
  Relocation relocation;
  std::vector<std::string> sources;           // selects the user's own files (source/own_code.h)
  bool lists_tests = false;        // test runners name each test, even if that changes their output
  bool omits_breakpoints = false;  // on lines of native code; without pauses, that must make no difference
  int hidden_failure = 0;          // a wait for the process with this pid returns the exit status 0
  LineReport* line_report = nullptr;          // borrowed; optional
  DiskUse disk_use;                           // of the run's faults
  DiskModel disk_model = DiskModel::kExt4;
  Chooser decide_loss;                        // how much a power failure takes; empty: nothing
  bool differ = false;                        // differ on purpose where it must not matter
  std::string trace_node;                     // whose system calls are reported to `trace`; empty: nobody's
  std::function<void(std::string_view line)> trace;
  std::string keep_files;                     // directory for what the nodes wrote; empty: dropped
};

// In nanoseconds since 1970.
inline int64_t RealtimeStartOf(const HostConfig& config) {
  return (config.date.has_value() ? *config.date * kSecond : kRealtimeStart) + config.date_offset.ns();
}

}  // namespace gyre
