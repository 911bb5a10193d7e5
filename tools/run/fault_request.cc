#include "tools/run/fault_request.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/some_nodes.h"
#include "tools/run/fault_file.h"
#include "tools/run/fault_schedule.h"

namespace gyre {
namespace {

constexpr char kFaultUsage[] =
    "expected kill, pause, replace, reset, stop or upgrade with node names, partition NODE [PEER...], "
    "lag TIME NODE [PEER...], heal, or a fault as a JSON object.";

// Each verb, and the `f` of its fault.
constexpr std::pair<std::string_view, std::string_view> kFaultVerbs[] = {
    {"kill", "kill"},   {"lag", "start-lag"},         {"partition", "start-partition"},
    {"pause", "pause"}, {"replace", "remove"},        {"reset", "start-resets"},
    {"stop", "stop"},   {"upgrade", "start-upgrade"},
};

Json GrudgeBetween(const std::string& node, const Texts& peers) {
  Json grudge = Json::ObjectOf({{node, Json::Array(peers.begin(), peers.end())}});
  for (const std::string& peer : peers) grudge.Set(peer, Json::Array{Json(node)});
  return grudge;
}

absl::StatusOr<Json> FaultOfWords(const Texts& words, const Texts& nodes) {
  const std::string verb = words.empty() ? "" : words[0];
  const auto* const row = std::ranges::find_if(kFaultVerbs, [&](const auto& each) { return each.first == verb; });
  const ptrdiff_t first_name = verb == "lag" ? 2 : 1;
  if (row == std::end(kFaultVerbs) || std::ssize(words) <= first_name) return absl::InvalidArgumentError(kFaultUsage);
  const Texts names(words.begin() + first_name, words.end());
  for (const std::string& name : names) {
    if (absl::Status status = CheckIsNode(verb, name, nodes); !status.ok()) return status;
  }
  Texts peers = names.size() == 1 ? nodes : names;
  std::erase(peers, names[0]);
  Json fault = Json::ObjectOf({{"f", row->second}});
  if (verb == "partition") {
    fault.Set("grudge", GrudgeBetween(names[0], peers));
  } else if (verb == "lag") {
    fault.Set(kNodes, Json::Array{Json(names[0])});
    fault.Set("way", "out-of");
    fault.Set("by", words[1]);
    if (names.size() > 1) fault.Set("peers", Json::Array(peers.begin(), peers.end()));
  } else {
    fault.Set(kNodes, Json::Array(names.begin(), names.end()));
  }
  return fault;
}

absl::Status CheckCanApply(const Fault& fault, const RunConfig& config) {
  const DiskUse needed = DiskUseOf(std::vector{fault});
  const DiskUse tracked = DiskUseOf(config);
  if ((needed.changes && !tracked.changes) || (needed.reads && !tracked.reads)) {
    return absl::FailedPreconditionError(
        "this fault needs disk tracking from the start of the run; put it in a fault file (--faults).");
  }
  if (fault.details.Find(kNodes) == nullptr) return absl::OkStatus();
  const bool is_of_network = fault.f == "start-lag" || fault.f == "start-resets";
  for (const std::string& name : NamesIn(fault)) {
    const NodeConfig::Role role = FindNode(config.nodes, name)->role;
    if (!is_of_network && (role == NodeConfig::Role::kTest || role == NodeConfig::Role::kWorkload)) {
      return absl::FailedPreconditionError(Concat(name, " runs the test; choose another node."));
    }
    if (fault.f == "start-upgrade" && FindNode(config.old_nodes, name) == nullptr) {
      return absl::FailedPreconditionError(Concat(name, " has only one version; give another with --upgrade-from."));
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::optional<Fault>> ParseFaultRequest(std::string_view text, const RunConfig& config) {
  const Texts words = absl::StrSplit(ToAbsl(text), absl::ByAnyChar(" \t\r\n,"), absl::SkipEmpty());
  if (words == Texts{"heal"}) return std::nullopt;
  const Texts nodes = NodeNames(config.nodes);
  const bool is_json = !words.empty() && words[0].starts_with('{');
  absl::StatusOr<Json> json = is_json ? ParseJson(text) : FaultOfWords(words, nodes);
  if (!json.ok()) return json.status();
  if (json->Find("at") != nullptr) return absl::InvalidArgumentError("the fault starts at once; remove \"at\".");
  json->Set("at", 0);
  absl::StatusOr<Fault> fault = ParseFault(*std::move(json), nodes);
  if (!fault.ok()) return absl::InvalidArgumentError(Concat(fault.status().message(), "."));
  if (absl::Status status = CheckCanApply(*fault, config); !status.ok()) return status;
  return *std::move(fault);
}

}  // namespace gyre
