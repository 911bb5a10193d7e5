#include "checkers/witness.h"

#include <algorithm>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/float64.h"
#include "sim/base/utf8.h"
#include "sim/history/message.h"

namespace gyre {
namespace {

// `seen` has the positions of all halves that were named.
void AddOperations(std::string_view member, const Json& named, std::set<int64_t>* seen,
                   std::vector<NamedOperation>* operations) {
  const Json::Array halves = named.is_array() ? named.AsArray() : Json::Array{named};
  if (halves.empty()) return;
  if (halves[0].is_array()) {
    for (const Json& each : halves) AddOperations(member, each, seen, operations);
    return;
  }
  if (halves[0].is_int() && !seen->contains(halves[0].AsInt())) operations->push_back({member, halves[0].AsInt()});
  for (const Json& half : halves) {
    if (half.is_int()) seen->insert(half.AsInt());
  }
}

}  // namespace

Json ToJson(const Op& op) {
  const Json process = op.process == kNemesis ? Json(":nemesis") : Json(int64_t{op.process.value()});
  Json json = Json::ObjectOf({{"index", static_cast<int64_t>(op.index.value())},
                              {"time", op.time.ns()},
                              {"type", Concat(":", ToString(op.type))},
                              {"process", process},
                              {"f", Concat(":", op.f.text())},
                              {"value", op.value}});
  if (op.final) json.Set("final?", true);
  if (!op.error.is_null()) json.Set("error", op.error);
  if (!op.exception.is_null()) json.Set("exception", op.exception);
  return json;
}

std::string_view NodeOf(const Op& op, const CheckOptions& options) {
  if (options.nodes.empty() || options.concurrency == 0) return "";
  const uint32_t thread = static_cast<uint32_t>(op.process.value()) % options.concurrency;
  return options.nodes[thread % options.nodes.size()];
}

std::string ClientOf(ProcessId process, const CheckOptions& options) {
  if (options.concurrency == 0) return "";
  const auto number = static_cast<uint32_t>(process.value());
  return ClientName((options.keeps_clients ? number % options.concurrency : number) + 1);
}

Json Positions(const History& history, uint32_t i) {
  const uint32_t pair = history.pair(i);
  if (pair == History::kNone) return Json::Array{int64_t{i}};
  return Json::Array{int64_t{std::min(i, pair)}, int64_t{std::max(i, pair)}};
}

std::vector<NamedOperation> OperationsOf(const Json& witness) {
  std::vector<NamedOperation> operations;
  std::set<int64_t> seen;
  for (const std::string_view member : kOperationMembers) {
    const Json* named = witness.is_object() ? witness.Find(member) : nullptr;
    if (named != nullptr) AddOperations(member, *named, &seen, &operations);
  }
  return operations;
}

std::string Quoted(const Json& value, size_t most_bytes) {
  std::string text = value.Dump();
  return text.size() <= most_bytes ? text : Concat(Utf8Prefix(text, most_bytes), "...");
}

bool SaysAbsent(const Op& end) {
  return end.type == OpType::kFail && end.error.is_array() && !end.error.AsArray().empty() &&
         end.error.AsArray()[0] == Json("key-does-not-exist");
}

bool ChangedToOrFromText(const Json& sent, const Json& received) {
  if (sent.is_string() == received.is_string()) return false;
  return sent.is_string() ? sent.AsString() == received.Dump() : received.AsString() == sent.Dump();
}

bool WasChanged(const Json& sent, const Json& received) {
  return ChangedToOrFromText(sent, received) || ChangedByFloat64(sent, received);
}

}  // namespace gyre
