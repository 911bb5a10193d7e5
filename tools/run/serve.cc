#include "tools/run/serve.h"

#include <algorithm>
#include <map>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

using NodeLists = std::map<std::string, std::vector<std::string>>;

// Replaces {name} by the list, joined by commas, and {name:format} by the list of `format` with each element for %s.
// All other braces stay, so that an argument can be JSON or a shell script.
std::string WithPlaceholdersFilled(const std::string& word, const NodeLists& lists, bool is_script = false) {
  std::string filled;
  for (size_t i = 0; i < word.size(); ++i) {
    const size_t close = word[i] == '{' && (i == 0 || word[i - 1] != '$') ? word.find('}', i) : std::string::npos;
    const std::string inner = close == std::string::npos ? "" : word.substr(i + 1, close - i - 1);
    const size_t colon = inner.find(':');
    const auto list = lists.find(inner.substr(0, colon));
    if (list == lists.end()) {
      filled += word[i];
      continue;
    }
    const std::string format = colon == std::string::npos ? "%s" : inner.substr(colon + 1);
    filled += absl::StrJoin(list->second, ",", [&](std::string* out, const std::string& element) {
      *out += absl::StrReplaceAll(format, {{"%s", element}});
    });
    // bash would drop an empty word that has no quotes.
    const bool is_quoted = std::ranges::count(filled, '"') % 2 == 1 || std::ranges::count(filled, '\'') % 2 == 1;
    if (is_script && list->second.empty() && !is_quoted) filled += "''";
    i = close;
  }
  return filled;
}

}  // namespace

Program ServedProgramOf(const RunConfig& config, const NodeConfig& node) {
  NodeLists lists = {{"node", {node.name}}, {"nodes", {}}, {"peers", {}}};
  for (const NodeConfig& other : config.nodes) {
    if (!other.service || other.service->rank != node.service->rank) continue;
    if (other.name == node.name) lists["index"] = {Concat(lists["nodes"].size())};
    lists["nodes"].push_back(other.name);
    if (other.name != node.name) lists["peers"].push_back(other.name);
  }
  Program program = ProgramOf(config, node);
  std::map<std::string, std::string> variables(program.env.begin(), program.env.end());
  variables.insert(
      {{"GYRE_INDEX", "{index}"}, {"GYRE_NODE", "{node}"}, {"GYRE_NODES", "{nodes}"}, {"GYRE_PEERS", "{peers}"}});
  program.env.assign(variables.begin(), variables.end());
  for (auto& [name, value] : program.env) value = WithPlaceholdersFilled(value, lists);
  for (std::string& argument : program.args) argument = WithPlaceholdersFilled(argument, lists, program.is_script());
  return program;
}

std::vector<SetupRequest> SetupWithServers(const RunConfig& config, std::vector<SetupRequest> setup) {
  const auto listen = [&](const NodeConfig& node, std::optional<Duration> patience, std::vector<size_t> after) {
    setup.push_back({node.name, Json::ObjectOf({{"type", "listen"}}), "listen_ok", std::move(after)});
    if (patience.has_value()) setup.back().body.Set("patience", patience->ns());
  };
  const std::vector<std::string> asked =
      HasNode(config, &NodeTraits::defines_operations) ? AskedNodes(config) : config.asked;
  const bool is_ordered = StartsInOrder(config);
  std::map<uint64_t, std::vector<size_t>> requests;  // by rank
  for (const NodeConfig& node : config.nodes) {
    if (!node.service.has_value()) continue;
    // The program of --node may be a worker.
    const bool must_listen = std::ranges::count(asked, node.name) > 0 || (node.service->is_counted && !node.program);
    if (is_ordered || !must_listen) {
      requests[node.service->rank + 1].push_back(setup.size());
      listen(node, kTimeToListen, requests[node.service->rank]);
      setup.back().starts_program = is_ordered;
    }
    if (must_listen) listen(node, std::nullopt, is_ordered ? std::vector{setup.size() - 1} : std::vector<size_t>());
  }
  return setup;
}

}  // namespace gyre
