#include "tools/run/node_config.h"

#include <algorithm>
#include <utility>

namespace gyre {

NodeList ServersNamed(const std::vector<std::string>& names) {
  NodeList nodes;
  nodes.reserve(names.size());
  for (const std::string& name : names) nodes.push_back({name});
  return nodes;
}

NodeConfig& AddNode(NodeConfig node, NodeList* nodes) {
  const auto comes_later = [&](const NodeConfig& other) {
    return other.traits.is_client && (!node.traits.is_client || node.name < other.name);
  };
  const auto position = std::find_if(nodes->begin(), nodes->end(), comes_later);
  return *nodes->insert(position, std::move(node));
}

const NodeConfig* FindNode(const NodeList& nodes, std::string_view name) {
  const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const auto& node) { return node.name == name; });
  return found == nodes.end() ? nullptr : &*found;
}

NodeConfig* FindNode(NodeList& nodes, std::string_view name) {
  return const_cast<NodeConfig*>(FindNode(std::as_const(nodes), name));
}

const NodeConfig* FindNode(const NodeList& nodes, NodeTrait trait) {
  const auto found = std::find_if(nodes.begin(), nodes.end(), [&](const auto& node) { return node.traits.*trait; });
  return found == nodes.end() ? nullptr : &*found;
}

bool HasContainers(const NodeList& nodes) {
  return std::ranges::any_of(nodes, [](const NodeConfig& node) { return node.container.has_value(); });
}

uint64_t LastRankOf(const NodeList& nodes) {
  uint64_t last = 0;
  for (const NodeConfig& node : nodes) last = std::max(last, node.service ? node.service->rank : 0);
  return last;
}

bool IsContainer(const NodeList& nodes, std::string_view name) {
  const NodeConfig* node = FindNode(nodes, name);
  return node != nullptr && node->container.has_value();
}

std::vector<const NodeConfig*> SortedByName(const NodeList& nodes) {
  std::vector<const NodeConfig*> sorted;
  for (const NodeConfig& node : nodes) sorted.push_back(&node);
  std::sort(sorted.begin(), sorted.end(), [](const auto* a, const auto* b) { return a->name < b->name; });
  return sorted;
}

std::vector<std::string> NodeNames(const NodeList& nodes) {
  std::vector<std::string> names;
  for (const NodeConfig& node : nodes) names.push_back(node.name);
  return names;
}

std::vector<std::string> ServerNames(const NodeList& nodes) {
  std::vector<std::string> names;
  for (const NodeConfig& node : nodes) {
    if (!node.traits.is_client) names.push_back(node.name);
  }
  return names;
}

absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, NodeList* value) {
  std::vector<std::string> names;
  absl::Status status = ReadOption(spec, texts, &names);
  if (status.ok()) *value = ServersNamed(names);
  return status;
}

Json ShowOption(const OptionSpec& spec, const NodeList& value) { return ShowOption(spec, ServerNames(value)); }

}  // namespace gyre
