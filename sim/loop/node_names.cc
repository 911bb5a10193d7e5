#include "sim/loop/node_names.h"

#include "absl/container/flat_hash_set.h"
#include "absl/strings/str_cat.h"
#include "sim/history/message.h"

namespace gyre {

std::vector<std::string> ProgramsIn(const SimulationConfig& config) {
  std::vector<std::string> names = config.nodes;
  for (const NodeSpec& other : config.others) {
    if (other.role == NodeRole::kClient) names.push_back(other.name);
  }
  return names;
}

absl::Status CheckNodeNames(const std::vector<std::string>& names) {
  absl::flat_hash_set<std::string> seen;
  for (const std::string& name : names) {
    if (name.empty()) return absl::InvalidArgumentError("a node's name is empty: give every node a name");
    if (IsClientName(name)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "the node name \"", name, "\" is reserved: c0, c1, ... are the clients; choose another, such as n1"));
    }
    if (!seen.insert(name).second) {
      return absl::InvalidArgumentError(absl::StrCat("the node name \"", name, "\" is given twice: names must differ"));
    }
  }
  return absl::OkStatus();
}

}  // namespace gyre
