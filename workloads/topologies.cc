#include "workloads/topologies.h"

#include <string>
#include <utility>

namespace gyre {
namespace {

using NodeNames = std::vector<std::string>;

// {node: [nodes[i] for i in neighbours(place of node), where there is such a node], ...}
template <typename Neighbours>
Json MakeTopology(const NodeNames& nodes, const Neighbours& neighbours) {
  const int64_t count = static_cast<int64_t>(nodes.size());
  Json::Object topology;
  for (int64_t i = 0; i < count; ++i) {
    Json::Array names;
    for (const int64_t neighbour : neighbours(i)) {
      if (neighbour >= 0 && neighbour < count) names.push_back(nodes[static_cast<size_t>(neighbour)]);
    }
    topology.emplace_back(nodes[static_cast<size_t>(i)], std::move(names));
  }
  return topology;
}

Json MakeLine(const NodeNames& nodes) {
  return MakeTopology(nodes, [](int64_t i) { return std::vector<int64_t>{i - 1, i + 1}; });
}

// Rows of a square as small as holds all nodes; the last rows may be missing or short.
Json MakeGrid(const NodeNames& nodes) {
  int64_t side = 0;
  while (side * side < static_cast<int64_t>(nodes.size())) ++side;
  return MakeTopology(nodes, [side](int64_t i) {
    std::vector<int64_t> neighbours{i + side, i - side};
    if (i % side + 1 < side) neighbours.push_back(i + 1);
    if (i % side > 0) neighbours.push_back(i - 1);
    return neighbours;
  });
}

// Breadth first: the children of i are the `branching` nodes from branching * i + 1 on.
template <int64_t branching>
Json MakeTree(const NodeNames& nodes) {
  return MakeTopology(nodes, [](int64_t i) {
    std::vector<int64_t> neighbours{i == 0 ? -1 : (i - 1) / branching};
    for (int64_t child = 1; child <= branching; ++child) neighbours.push_back(branching * i + child);
    return neighbours;
  });
}

Json MakeTotal(const NodeNames& nodes) {
  const int64_t count = static_cast<int64_t>(nodes.size());
  return MakeTopology(nodes, [count](int64_t i) {
    std::vector<int64_t> neighbours;
    for (int64_t other = 0; other < count; ++other) {
      if (other != i) neighbours.push_back(other);
    }
    return neighbours;
  });
}

constexpr TopologyKind kTopologies[] = {
    {"grid", MakeGrid},
    {"line", MakeLine},
    {"total", MakeTotal},
    {"tree", MakeTree<2>},
    {"tree2", MakeTree<2>},
    {"tree3", MakeTree<3>},
    {"tree4", MakeTree<4>},
};

}  // namespace

absl::Span<const TopologyKind> Topologies() { return kTopologies; }

const TopologyKind* FindTopology(std::string_view name) {
  for (const TopologyKind& kind : kTopologies) {
    if (name == kind.name) return &kind;
  }
  return nullptr;
}

}  // namespace gyre
