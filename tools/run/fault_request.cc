#include "tools/run/fault_request.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/crash_point.h"
#include "sim/faults/fault_names.h"
#include "sim/faults/some_nodes.h"
#include "tools/run/fault_file.h"
#include "tools/run/fault_schedule.h"

namespace gyre {
namespace {

constexpr char kFaultUsage[] =
    "expected kill, pause, replace, reset, stop or upgrade with node names, partition NODE [PEER...], "
    "lag TIME NODE [PEER...], hold NODE [PEER...], heal, or a fault as a JSON object.";

constexpr char kHoldVerb[] = "hold";  // a lag without a limit

Json GrudgeBetween(const std::string& node, const Texts& peers) {
  Json grudge = Json::ObjectOf({{node, Json::Array(peers.begin(), peers.end())}});
  for (const std::string& peer : peers) grudge.Set(peer, Json::Array{Json(node)});
  return grudge;
}

absl::StatusOr<Json> FaultOfWords(const Texts& words, const Texts& nodes) {
  const std::string verb = words.empty() ? "" : words[0];
  const auto has_verb = [&](const Nemesis& each) {
    return verb == kHoldVerb ? each.begin.f == std::string_view(act_name::kStartLag) : verb == each.verb;
  };
  const auto* const nemesis = std::find_if(Nemeses().begin(), Nemeses().end(), has_verb);
  if (verb.empty() || nemesis == Nemeses().end()) return absl::InvalidArgumentError(kFaultUsage);
  const std::string_view f = nemesis->begin.f;
  const ptrdiff_t first_name = f == act_name::kStartLag && verb != kHoldVerb ? 2 : 1;
  if (std::ssize(words) <= first_name) return absl::InvalidArgumentError(kFaultUsage);
  const Texts names(words.begin() + first_name, words.end());
  for (const std::string& name : names) {
    if (absl::Status status = CheckIsNode(verb, name, nodes); !status.ok()) return status;
  }
  Texts peers = names.size() == 1 ? nodes : names;
  std::erase(peers, names[0]);
  Json fault = Json::ObjectOf({{"f", f}});
  if (f == act_name::kStartPartition) {
    fault.Set("grudge", GrudgeBetween(names[0], peers));
  } else if (f == act_name::kStartLag) {
    fault.Set(kNodes, Json::Array{Json(names[0])});
    fault.Set("way", "out-of");
    fault.Set(verb == kHoldVerb ? kHoldVerb : "by", verb == kHoldVerb ? Json(true) : Json(words[1]));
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
  const Nemesis& nemesis = NemesisOf(fault);
  for (const std::string& name : NamesIn(fault)) {
    const NodeTraits& traits = FindNode(config.nodes, name)->traits;
    if (!nemesis.is_of_network && (traits.runs_test || traits.defines_operations)) {
      return absl::FailedPreconditionError(Concat(name, " runs the test; choose another node."));
    }
    if (nemesis.changes_version && FindNode(config.old_nodes, name) == nullptr) {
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
  if (DurationIn(*json) != nullptr) {
    return absl::InvalidArgumentError("a test ends its faults itself, with heal or a \"fault-id\"; remove \"for\".");
  }
  json->Set("at", 0);
  absl::StatusOr<Fault> fault = ParseFault(*std::move(json), nodes);
  if (!fault.ok()) return absl::InvalidArgumentError(Concat(fault.status().message(), "."));
  if (absl::Status status = CheckCanApply(*fault, config); !status.ok()) return status;
  return *std::move(fault);
}

}  // namespace gyre
