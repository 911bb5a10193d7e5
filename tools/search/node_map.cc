// A variant must stay within the faults that the user's sweep could have drawn. Otherwise a correct program might fail.
#include "tools/search/node_map.h"

#include <algorithm>
#include <utility>

#include "tools/run/containers.h"
#include "tools/run/fault_schedule.h"
#include "tools/search/changes.h"

namespace gyre {
namespace {

using Renaming = std::map<std::string, std::string>;

const std::string& Renamed(const std::string& name, const Renaming& renaming) {
  const auto found = renaming.find(name);
  return found == renaming.end() ? name : found->second;
}

// Lists come out sorted, so that equal faults compare equal.
Json Renamed(Json json, const Renaming& renaming) {
  if (json.is_string()) return Renamed(json.AsString(), renaming);
  if (json.is_array()) {
    for (Json& each : json.AsArray()) each = Renamed(std::move(each), renaming);
    if (std::ranges::all_of(json.AsArray(), &Json::is_string)) std::ranges::sort(json.AsArray(), JsonLess());
  }
  for (size_t i = 0; json.is_object() && i < json.AsObject().size(); ++i) {
    auto& [name, value] = json.AsObject()[i];
    name = Renamed(name, renaming);
    value = Renamed(std::move(value), renaming);
  }
  return json;
}

// An adapter moves with its service.
Renaming SwapOf(const std::string& a, const std::string& b) {
  return {{a, b}, {b, a}, {a + kAdapterEnding, b + kAdapterEnding}, {b + kAdapterEnding, a + kAdapterEnding}};
}

}  // namespace

bool HasFaultsByHand(const RunConfig& config) {
  return std::ranges::any_of(config.faults, [&](const Fault& fault) {
    return fault.kind == "by-hand" || std::ranges::count(config.nemesis.faults, NemesisOf(fault).name) == 0;
  });
}

NodeMap::NodeMap(const RunConfig* config) : config_(*config), asked_(AskedNodes(*config)) {
  for (const NodeConfig& node : config_.nodes) actors_[node.name] = node.name;
}

const std::string& NodeMap::ActorOf(const std::string& part) const { return Renamed(part, actors_); }

bool NodeMap::AreInterchangeable(const std::string& a, const std::string& b) const {
  const NodeConfig* first = FindNode(config_.nodes, a);
  const NodeConfig* second = FindNode(config_.nodes, b);
  const auto is_plain_server = [](const NodeConfig* node) {
    return node != nullptr && node->traits.is_server &&
           (!node->container.has_value() || node->container->test_commands.empty());
  };
  if (!is_plain_server(first) || !is_plain_server(second) || !AreReplicas(config_, *first, *second)) return false;
  if (!first->container.has_value() && ProgramOf(config_, *first) != ProgramOf(config_, *second)) return false;
  const auto has_both_or_neither = [&](const std::vector<std::string>& names, const char* ending = "") {
    return std::ranges::count(names, a + ending) == std::ranges::count(names, b + ending);
  };
  const bool is_chosen = HasFaultsByHand(config_);
  const auto allows_swap = [&](const Fault& fault) {
    const Nemesis& nemesis = NemesisOf(fault);
    const bool is_risky = HasUsersTest(config_) || !nemesis.needs_operator(fault).empty();
    return !nemesis.changes_version && !(is_chosen && is_risky) && has_both_or_neither(StruckBy(nemesis.name, config_));
  };
  const bool has_clients_for_all = config_.concurrency >= asked_.size() || !HasShortScript(config_);
  return has_clients_for_all && has_both_or_neither(asked_) && has_both_or_neither(asked_, kAdapterEnding) &&
         has_both_or_neither(config_.nemesis.targets) && std::ranges::all_of(config_.faults, allows_swap);
}

void NodeMap::Swap(const std::string& a, const std::string& b) {
  const Renaming swap = SwapOf(a, b);
  for (auto& [part, actor] : actors_) actor = Renamed(actor, swap);
}

bool NodeMap::Bind(const std::string& part, const std::string& actor, const std::vector<Fault>& past) {
  if (const std::string current = ActorOf(part); current != actor) {
    if (bound_.contains(current) || bound_.contains(actor)) return false;
    const Renaming swap = SwapOf(current, actor);
    const auto is_symmetric = [&](const Fault& fault) {
      return Renamed(fault.details, swap) == Renamed(fault.details, {});
    };
    if (!std::ranges::all_of(past, is_symmetric) || !AreInterchangeable(current, actor)) return false;
    Swap(current, actor);
  }
  bound_.insert(actor);
  return true;
}

void NodeMap::Shuffle(Draw& draw) {
  if (HasFaultsByHand(config_)) return;
  const std::vector<std::string> names = ServerNames(config_.nodes);
  for (size_t i = names.size(); i > 1; --i) {
    const std::string& other = names[draw.Below(i)];
    if (other != names[i - 1] && AreInterchangeable(other, names[i - 1])) Swap(other, names[i - 1]);
  }
}

Fault NodeMap::Mapped(Fault fault) const {
  const bool is_moved = std::ranges::any_of(actors_, [](const auto& each) { return each.first != each.second; });
  if (is_moved) fault.details = Renamed(std::move(fault.details), actors_);
  return fault;
}

// Client c uses node c modulo the number of nodes. A client has a session, so it moves only before its first operation.
ScriptedOp NodeMap::Mapped(ScriptedOp op) {
  const auto nodes = static_cast<uint32_t>(asked_.size());
  const uint32_t client = op.client % config_.concurrency;
  const auto node = static_cast<uint32_t>(std::ranges::find(asked_, ActorOf(asked_[client % nodes])) - asked_.begin());
  const uint32_t moved = client - client % nodes + node;
  const bool can_move = node < nodes && node < config_.concurrency;
  op.client = clients_.emplace(client, !can_move                     ? client
                                       : moved < config_.concurrency ? moved
                                                                     : moved - nodes)
                  .first->second;
  return op;
}

}  // namespace gyre
