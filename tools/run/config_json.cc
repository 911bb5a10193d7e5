// A RunConfig as the `config` field of run.json (config.h).
#include <algorithm>
#include <utility>

#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/run/config.h"
#include "tools/run/node_json.h"

namespace gyre {
namespace {

absl::Status WrongConfig(std::string_view why) {
  return absl::InvalidArgumentError(Concat("the config in run.json ", why));
}

using FieldNames = std::vector<std::string_view>;

// Reads the fields of `json` that are options. The `needed` fields must exist. Only `others` are allowed in addition.
absl::Status ReadMembers(const Json& json, const std::vector<OptionEntry>& entries, const FieldNames& needed,
                         const FieldNames& others) {
  if (!json.is_object()) return WrongConfig("is not an object");
  for (const std::string_view name : needed) {
    if (json.Find(name) == nullptr) return WrongConfig(Concat("lacks '", name, "'"));
  }
  for (const auto& [name, value] : json.AsObject()) {
    const auto is_this = [&name = name](const OptionEntry& entry) { return name == entry.spec.name; };
    const bool known = std::find(others.begin(), others.end(), name) != others.end() ||
                       std::any_of(entries.begin(), entries.end(), is_this);
    if (!known) {
      return WrongConfig(Concat("has '", EscapeForTerminal(name), "', which this version of gyre does not support"));
    }
  }
  // A missing option keeps its default, so a new option does not make old records unreadable.
  for (const OptionEntry& entry : entries) {
    const std::string_view name = entry.spec.name;
    const Json* value = json.Find(name);
    // The empty text is how "not given" is recorded.
    if (value == nullptr || (value->is_string() && value->AsString().empty())) continue;
    if (value->is_array() != entry.show().is_array()) {
      return WrongConfig(Concat("has an invalid '", name, "': it is ", value->is_array() ? "a" : "not a", " list"));
    }
    if (absl::Status status = entry.read(TextsOf(*value)); !status.ok()) {
      return WrongConfig(Concat("has an invalid '", name, "': ", status.message()));
    }
  }
  return absl::OkStatus();
}

// run.json's `faults`.
absl::StatusOr<std::vector<Fault>> FaultsFromJson(const Json& json, const std::vector<std::string>& nodes) {
  std::vector<Fault> faults;
  if (!json.is_array()) return absl::InvalidArgumentError("the faults are not a list");
  for (const Json& each : json.AsArray()) {
    absl::StatusOr<Fault> fault = FaultFromJson(each, nodes);
    if (!fault.ok()) return fault.status();
    if (!faults.empty() && fault->at < faults.back().at) {
      return absl::InvalidArgumentError("the faults are not sorted by time");
    }
    faults.push_back(*std::move(fault));
  }
  return faults;
}

// run.json's `overrides`: lines as in decisions.jsonl.
absl::StatusOr<std::vector<Decision>> OverridesFromJson(const Json& json) {
  std::vector<Decision> overrides;
  for (const std::string& text : TextsOf(json)) {
    absl::StatusOr<Decision> decision = ParseDecision(text);
    if (!decision.ok()) return decision.status();
    overrides.push_back(*std::move(decision));
  }
  return overrides;
}

// Writes the fields that say where the inputs of the run came from.
void WriteInputs(const RunConfig& config, Json* json) {
  const auto list = [](const Texts& texts) { return Json::Array(texts.begin(), texts.end()); };
  if (config.is_varied) json->Set("varied", true);
  if (!config.episodes_digest.empty()) json->Set("episodes", config.episodes_digest);
  if (const StackInputs& stack = config.stack; !stack.files.empty() || !stack.left_out.empty()) {
    Json inputs = Json::ObjectOf(
        {{"archives", list(stack.archives)}, {"files", list(stack.files)}, {"variables", list(stack.variables)}});
    if (!stack.left_out.empty()) inputs.Set("left-out", list(stack.left_out));
    json->Set("stack", std::move(inputs));
  }
}

void ReadInputs(const Json& json, RunConfig* config) {
  config->is_varied = json.Find("varied") != nullptr && *json.Find("varied") == Json(true);
  if (const Json* digest = json.Find("episodes"); digest != nullptr && digest->is_string()) {
    config->episodes_digest = digest->AsString();
  }
  config->compose = TextsIn(json, "compose");
  config->files = TextsIn(json, "files");
  if (const Json* stack = json.Find("stack")) {
    config->stack = {TextsIn(*stack, "archives"), TextsIn(*stack, "files"), TextsIn(*stack, "variables"),
                     TextsIn(*stack, "left-out")};
  }
  config->secrets = SecretsIn(json);
}

}  // namespace

Json ConfigToJson(const RunConfig& config) {
  Described<RunConfig> described;
  described.value = config;
  Json json{Json::Object{}};
  for (const OptionEntry& entry : described.entries()) json.Set(entry.spec.name, entry.show());
  WriteArguments(config.program, &json);
  WriteNodes(config, &json);
  if (!config.compose.empty()) json.Set("compose", Json::Array(config.compose.begin(), config.compose.end()));
  if (!config.files.empty()) json.Set("files", Json::Array(config.files.begin(), config.files.end()));
  Json::Array overrides;
  for (const Decision& decision : config.overrides) overrides.emplace_back(ToJsonLine(decision));
  json.Set("overrides", std::move(overrides));
  Json::Array faults;
  for (const Fault& fault : config.faults) faults.push_back(ToJson(fault));
  json.Set("faults", std::move(faults));
  WriteInputs(config, &json);
  FieldNames safe = {"compose", "episodes", "faults", "files", "interpreter", "overrides"};
  for (const OptionEntry& entry : described.entries()) {
    if (entry.is_number || entry.spec.is_safe || !entry.spec.choices.names().empty()) safe.emplace_back(entry.spec.name);
  }
  HideSecrets(config.secrets, safe, &json);
  return json;
}

absl::StatusOr<RunConfig> ConfigFromJson(const Json& json) {
  Described<RunConfig> described;
  // Seed files omit defaults, and a run of containers has no bin.
  const bool needs_bin = json.Find("containers") == nullptr && json.Find("compose") == nullptr;
  const FieldNames needed = needs_bin ? FieldNames{"bin", "seed", "workload"} : FieldNames{"seed", "workload"};
  absl::Status read = ReadMembers(json, described.entries(), needed,
                                  {"args", "client-place", "clients", "command", "compose", "containers", "episodes",
                                   "faults", "files", "interpreter", "overrides", "programs", "secrets", "serve",
                                   "stack", "test", "upgrade-from", "varied", "workload-program"});
  if (!read.ok()) return read;
  RunConfig config = std::move(described.value);
  const Json none{Json::Array()};
  const auto list = [&](const char* name) -> const Json& {
    const Json* given = json.Find(name);
    return given == nullptr ? none : *given;
  };
  ReadArguments(json, &config.program);
  ReadInputs(json, &config);
  if (const absl::Status nodes = ReadNodes(json, &config); !nodes.ok()) return WrongConfig(ToStd(nodes.message()));
  absl::StatusOr<std::vector<Decision>> decisions = OverridesFromJson(list("overrides"));
  if (!decisions.ok()) return WrongConfig(Concat("has an invalid override: ", decisions.status().message()));
  config.overrides = *std::move(decisions);
  absl::StatusOr<std::vector<Fault>> plan = FaultsFromJson(list("faults"), NodeNames(config.nodes));
  if (!plan.ok()) return WrongConfig(ToStd(plan.status().message()));
  config.faults = *std::move(plan);
  if (const absl::Status status = CheckRun(config); !status.ok()) {
    return WrongConfig(Concat("cannot be run: ", absl::StripSuffix(status.message(), ".")));
  }
  return config;
}

absl::StatusOr<RunConfig> WithSecrets(const RunConfig& stored) {
  if (stored.secrets.empty()) return stored;
  absl::StatusOr<std::vector<Secret>> secrets = FindSecrets(stored.secrets);
  if (!secrets.ok()) return secrets.status();
  Json json = ConfigToJson(stored);
  RevealSecrets(*secrets, &json);
  absl::StatusOr<RunConfig> config = ConfigFromJson(json);
  if (config.ok()) config->secrets = *std::move(secrets);
  return config;
}

}  // namespace gyre
