#include "tools/run/script_json.h"

#include <algorithm>
#include <utility>

#include "absl/types/span.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/run/summary.h"

namespace gyre {
namespace {

constexpr std::string_view kFields[] = {"id",    "at",  "phase",    "client",  "node", "f",
                                        "value", "was", "overlaps", "follows", "order"};

// The order of a value's fields reaches the program, but a formatter may change it. So it is written down as well.
void AddFieldNames(const Json& value, Json::Array* names) {
  for (size_t i = 0; value.is_array() && i < value.AsArray().size(); ++i) AddFieldNames(value.AsArray()[i], names);
  for (size_t i = 0; value.is_object() && i < value.AsObject().size(); ++i) {
    names->emplace_back(value.AsObject()[i].first);
    AddFieldNames(value.AsObject()[i].second, names);
  }
}

Json WithFieldOrder(Json op) {
  Json::Array names;
  AddFieldNames(*op.Find("value"), &names);
  if (names.size() > 1) op.Set("order", std::move(names));
  return op;
}

// Consumes the names that AddFieldNames has listed. An edited value keeps its order from the first difference on.
void RestoreFieldOrder(absl::Span<const Json>* names, Json* value) {
  for (size_t i = 0; value->is_array() && i < value->AsArray().size(); ++i)
    RestoreFieldOrder(names, &value->AsArray()[i]);
  if (!value->is_object()) return;
  Json::Object& fields = value->AsObject();
  for (auto next = fields.begin(); next != fields.end() && !names->empty(); ++next) {
    const auto named =
        std::find_if(next, fields.end(), [&](const auto& each) { return names->front() == Json(each.first); });
    if (named == fields.end()) return;
    std::rotate(next, named, named + 1);
    names->remove_prefix(1);
    RestoreFieldOrder(names, &next->second);
  }
}

// The node that the client sends its requests to. Empty for test commands, whose values name their nodes.
std::string NodeOfClient(const RunConfig& config, const std::vector<std::string>& asked, uint64_t client) {
  if (config.workload == kCommandsWorkload || asked.empty() || config.concurrency == 0) return "";
  return asked[client % config.concurrency % asked.size()];
}

Json ToJson(const ScriptedOp& op, const std::string& node) {
  Json json = Json::ObjectOf({{"id", op.id}, {"at", op.at.ns()}, {"client", uint64_t{op.client}}});
  if (!node.empty()) json.Set("node", node);
  json.Set("f", op.f);
  json.Set("value", op.value);
  json.Set("was", ToString(op.outcome));
  if (op.overlaps.has_value()) json.Set("overlaps", *op.overlaps);
  Json::Array links;
  for (const ResultLink& link : op.follows) {
    links.push_back(Json::ObjectOf({{"argument", link.is_condition ? Json() : Json(link.argument)},
                                    {"id", link.operation},
                                    {"result", link.result},
                                    {"was", link.was}}));
  }
  if (!links.empty()) json.Set("follows", std::move(links));
  return WithFieldOrder(std::move(json));
}

bool HasCount(const Json& json, std::string_view name, uint64_t most) {
  const Json* value = json.Find(name);
  return value != nullptr && IsCount(*value) && value->AsUint() <= most;
}

bool ReadLinks(const Json& json, ScriptedOp* op) {
  if (!json.is_array()) return false;
  for (const Json& link : json.AsArray()) {
    const Json* argument = link.Find("argument");
    const Json* result = link.Find("result");
    const Json* was = link.Find("was");
    const bool has_paths =
        argument != nullptr && (argument->is_array() || argument->is_null()) && result != nullptr && result->is_array();
    if (!has_paths || was == nullptr || op->id == 0 || !HasCount(link, "id", op->id - 1)) return false;
    if (argument->is_null()) {
      op->follows.push_back({{}, link.Find("id")->AsUint(), result->AsArray(), *was, true});
      continue;
    }
    const Json* leaf = FindByPath(op->value, argument->AsArray());
    if (leaf == nullptr || leaf->is_array() || leaf->is_object()) return false;
    op->follows.push_back({argument->AsArray(), link.Find("id")->AsUint(), result->AsArray(), *was});
  }
  return true;
}

// Returns the problem as a clause, or an empty text.
std::string ReadSchedule(const Json& json, const ScriptedOp* previous, ScriptedOp* op) {
  if (!HasCount(json, "id", INT64_MAX) || !HasCount(json, "at", INT64_MAX / 8) ||
      !HasCount(json, "client", INT32_MAX)) {
    return R"(needs "id", "at" (nanoseconds) and "client", each a number from 0)";
  }
  op->id = json.Find("id")->AsUint();
  op->at = Duration(json.Find("at")->AsInt());
  op->client = static_cast<uint32_t>(json.Find("client")->AsUint());
  if (previous != nullptr && (op->id <= previous->id || op->at < previous->at)) {
    return R"(is out of order: "id" and "at" must ascend)";
  }
  for (const OpType outcome : {OpType::kOk, OpType::kFail}) {
    if (json.Field("was") == Json(ToString(outcome))) op->outcome = outcome;
  }
  if (json.Find("overlaps") != nullptr) {
    if (!HasCount(json, "overlaps", INT32_MAX)) return R"(needs a number from 0 in "overlaps")";
    op->overlaps = json.Find("overlaps")->AsUint();
  }
  const Json* links = json.Find("follows");
  return links == nullptr || ReadLinks(*links, op) ? "" : R"(has a "follows" that names no argument or no earlier id)";
}

std::string ReadOperation(const Json& json, const RunConfig& config, const std::vector<std::string>& asked,
                          Script* script) {
  const Json* f = json.Find("f");
  if (f == nullptr || !f->is_string() || json.Find("value") == nullptr) return R"(needs "f" and "value")";
  for (const auto& [name, value] : json.AsObject()) {
    if (std::ranges::count(kFields, name) == 0) {
      return Concat("has the unknown field \"", EscapeForTerminal(name), "\"");
    }
  }
  ScriptedOp op = {.at = {}, .f = f->AsString(), .value = *json.Find("value")};
  if (const Json* order = json.Find("order"); order != nullptr && order->is_array()) {
    absl::Span<const Json> names = order->AsArray();
    RestoreFieldOrder(&names, &op.value);
  }
  if (const Json* phase = json.Find("phase")) {
    if (*phase != Json("first") && *phase != Json("final")) return R"(has a "phase" other than "first" or "final")";
    (*phase == Json("first") ? script->first : script->last).push_back(std::move(op));
    return "";
  }
  std::string problem = ReadSchedule(json, script->main.empty() ? nullptr : &script->main.back(), &op);
  const std::string node = NodeOfClient(config, asked, op.client);
  if (problem.empty() && json.Find("node") != nullptr && *json.Find("node") != Json(node)) {
    problem = Concat("names another node than ", EscapeForTerminal(node), ", which client ", op.client, " uses");
  }
  if (problem.empty() && op.at >= config.time_limit) problem = R"(comes after the "time-limit")";
  script->main.push_back(std::move(op));
  return problem;
}

}  // namespace

Json WriteScript(const RunConfig& config) {
  if (!config.script.has_value()) return {};
  const std::vector<std::string> asked = AskedNodes(config);
  Json::Array all;
  const auto add = [&](const std::vector<ScriptedOp>& ops, const char* phase) {
    for (const ScriptedOp& op : ops) {
      all.push_back(WithFieldOrder(Json::ObjectOf({{"phase", phase}, {"f", op.f}, {"value", op.value}})));
    }
  };
  add(config.script->first, "first");
  for (const ScriptedOp& op : config.script->main) {
    if (op.at < config.time_limit) all.push_back(ToJson(op, NodeOfClient(config, asked, op.client)));
  }
  add(config.script->last, "final");
  return all;
}

absl::Status ReadScript(const Json& json, RunConfig* config) {
  if (!json.is_array()) return absl::InvalidArgumentError("has 'operations' that are not a list");
  const std::vector<std::string> asked = AskedNodes(*config);
  Script script;
  for (size_t i = 0; i < json.AsArray().size(); ++i) {
    const std::string problem = ReadOperation(json.AsArray()[i], *config, asked, &script);
    if (!problem.empty()) {
      return absl::InvalidArgumentError(Concat("has an operation, number ", i + 1, ", that ", problem));
    }
  }
  config->script = std::move(script);
  return absl::OkStatus();
}

}  // namespace gyre
