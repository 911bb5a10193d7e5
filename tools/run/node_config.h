// NodeConfig: one node of a run, with its role, lifetime, program and filesystem. Every kind of run is a list of these:
// `--bin`, `--compose`, `--adapter`, `--client` and `gyre run` differ only in the list that they build. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/nodes/node_spec.h"
#include "tools/base/option.h"

namespace gyre {

// The adapter of the service "db" is the node "db-client".
inline constexpr char kAdapterEnding[] = "-client";

struct NodeConfig {
  enum class Role : uint8_t {
    kServer,    // part of the system under test
    kAdapter,   // forwards the workload's requests to a container
    kTest,      // runs the user's test, which is the only operation of the run
    kClient,    // a user's client that runs in addition to the workload's clients
    kWorkload,  // the user's workload program, which invokes the operations of all clients
  };
  // When the node's program runs.
  enum class Lifetime : uint8_t {
    kWholeRun,   // from the setup on
    kTest,       // once, as the test, until it exits
    kTimeLimit,  // once, as the test, until it exits or the run reaches its time limit
    kCreated,    // the test has created this container; only the record of a finished run lists it
  };

  std::string name;
  Role role = Role::kServer;
  Lifetime lifetime = Lifetime::kWholeRun;
  std::optional<Program> program = {};  // nullopt: RunConfig::program

  // The filesystem. With neither of these, the node sees this machine's files and starts in an empty directory.
  std::optional<Container> container = {};
  std::optional<UserCommand> workspace = {};  // a private copy of the user's directory

  OwnTest test = {};  // the command line of Role::kTest; without words, the test is named after its program

  bool is_client() const { return role == Role::kClient || role == Role::kWorkload; }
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
// The first node with that role, or nullptr.
const NodeConfig* FindNode(const NodeList& nodes, NodeConfig::Role role);
bool HasContainers(const NodeList& nodes);
bool IsContainer(const NodeList& nodes, std::string_view name);

std::vector<const NodeConfig*> SortedByName(const NodeList& nodes);

// The names of all nodes, and of all nodes except clients.
std::vector<std::string> NodeNames(const NodeList& nodes);
std::vector<std::string> ServerNames(const NodeList& nodes);

// As an option, the list is its ServerNames.
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, NodeList* value);
Json ShowOption(const OptionSpec& spec, const NodeList& value);

}  // namespace gyre
