// NodeConfig: one node of a run, with its traits, program and filesystem. Every kind of run is a list of these:
// `--bin`, `--compose`, `--adapter`, `--client` and `gyre run` differ only in the list that they build. Plain values.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/nodes/node_spec.h"
#include "tools/base/option.h"

namespace gyre {

// The adapter of the service "db" is the node "db-client".
inline constexpr char kAdapterEnding[] = "-client";

// The properties that code may ask a node for. The type has no operator==, so nothing can ask for a node's kind.
struct NodeTraits {
  bool is_server = false;  // part of the system under test
  bool listens = false;    // an ordinary server: it is ready when it listens on a port (tools/run/serve.h)
  bool forwards = false;   // passes the workload's requests on to a container

  bool is_client = false;           // not a member of the cluster, so ServerNames omits it
  bool defines_operations = false;  // generates, invokes and checks them; RunConfig::workload is not a built-in name
  bool paces_itself = false;        // a user's program with its own length and timeouts

  bool runs_test = false;            // the user's test, which is the only operation of the run
  bool program_is_test = false;      // the container is idle until the test starts its program
  bool is_standalone = false;        // it gets no generated operations and no planned faults
  bool stops_at_time_limit = false;  // its test fails if it is still running then
  bool lists_failed_tests = false;   // gyre reads their names from its output
  bool takes_aimed_pauses = false;   // a run without pauses shows where to pause it (tools/search/aim.h)

  bool creates_containers = false;  // it has a Docker engine (tools/run/docker_run.h)
  bool is_created = false;          // by that engine; only the record of a finished run lists it
};
static_assert(!std::equality_comparable<NodeTraits>);
using NodeTrait = bool NodeTraits::*;

// The combinations that the command line and run.json can express. Only tools/resolve and that file's reader use them.
namespace node_kind {
inline constexpr NodeTraits kServer{.is_server = true, .listens = true};
inline constexpr NodeTraits kAdapter{.forwards = true};
inline constexpr NodeTraits kClient{.is_client = true, .paces_itself = true};
inline constexpr NodeTraits kWorkload{.is_client = true, .defines_operations = true};
inline constexpr NodeTraits kTest{.paces_itself = true, .runs_test = true};
inline constexpr NodeTraits kTestService{.paces_itself = true, .runs_test = true, .program_is_test = true};
inline constexpr NodeTraits kCommand{.paces_itself = true,
                                     .runs_test = true,
                                     .is_standalone = true,
                                     .stops_at_time_limit = true,
                                     .lists_failed_tests = true,
                                     .takes_aimed_pauses = true};
}  // namespace node_kind

// The settings of a node that listens.
struct ServiceSettings {
  uint64_t rank = 0;  // services start in this order, and the nodes of one rank are replicas
  std::optional<Program> setup = {};
  bool restarts = false;    // after an exit
  bool is_counted = false;  // of --serve: a run may have any number of replicas, and each must listen
};

struct NodeConfig {
  std::string name;
  NodeTraits traits = {.is_server = true};
  std::optional<Program> program = {};  // nullopt: RunConfig::program

  // The filesystem. With neither of these, the node sees this machine's files and starts in an empty directory.
  std::optional<Container> container = {};
  std::optional<UserCommand> workspace = {};  // a private copy of the user's directory

  OwnTest test = {};  // the command line of its test; without words, the test is named after its program
  std::optional<ServiceSettings> service = {};
};

// INVARIANT: clients come last, sorted by name. The order decides addresses and process IDs, and so digests.
using NodeList = std::vector<NodeConfig>;

// Servers that run the program of --bin.
NodeList ServersNamed(const std::vector<std::string>& names);

// Adds the node at the position that NodeList requires.
NodeConfig& AddNode(NodeConfig node, NodeList* nodes);

// Returns nullptr if no node has that name.
const NodeConfig* FindNode(const NodeList& nodes, std::string_view name);
NodeConfig* FindNode(NodeList& nodes, std::string_view name);
// The first node with that trait, or nullptr.
const NodeConfig* FindNode(const NodeList& nodes, NodeTrait trait);
bool HasContainers(const NodeList& nodes);
inline bool HasNamedServices(const NodeList& nodes) {
  return !nodes.empty() && nodes[0].service.has_value() && !nodes[0].service->is_counted;
}
uint64_t LastRankOf(const NodeList& nodes);
bool IsContainer(const NodeList& nodes, std::string_view name);

std::vector<const NodeConfig*> SortedByName(const NodeList& nodes);

// The names of all nodes, and of all nodes except clients.
std::vector<std::string> NodeNames(const NodeList& nodes);
std::vector<std::string> ServerNames(const NodeList& nodes);

// As an option, the list is its ServerNames.
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, NodeList* value);
Json ShowOption(const OptionSpec& spec, const NodeList& value);

// By --supervise, or by the restart policy of its container.
inline bool RestartsAfterExit(const NodeConfig& node) {
  return node.container ? node.container->restart.when != Restart::When::kNever
                        : node.service && node.service->restarts;
}

}  // namespace gyre
