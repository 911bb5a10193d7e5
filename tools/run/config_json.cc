// A RunConfig as the `config` field of run.json (config.h).
#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/run/config.h"
#include "tools/run/config_fields.h"
#include "tools/secrets/detection.h"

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
  // A missing option keeps its default.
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

}  // namespace

Json ConfigToJson(const RunConfig& config) {
  Described<RunConfig> described;
  described.value = config;
  Json json{Json::Object{}};
  for (const OptionEntry& entry : described.entries()) json.Set(entry.spec.name, entry.show());
  FieldNames safe;
  for (const ConfigField& field : ConfigFields()) {
    if (Json value = field.write(config); !value.is_null()) json.Set(field.name, std::move(value));
    if (field.is_safe) safe.emplace_back(field.name);
  }
  for (const OptionEntry& entry : described.entries()) {
    const bool is_safe = entry.is_number || entry.spec.is_safe || !entry.spec.choices.names().empty();
    if (is_safe) safe.emplace_back(entry.spec.name);
  }
  HideSecrets(config.secrets, safe, &json);
  return json;
}

absl::StatusOr<RunConfig> ConfigFromJson(const Json& json) {
  Described<RunConfig> described;
  // Seed files omit defaults, and a run of containers has no bin.
  const bool needs_bin = json.Find("containers") == nullptr && json.Find("compose") == nullptr;
  const FieldNames needed = needs_bin ? FieldNames{"bin", "seed", "workload"} : FieldNames{"seed", "workload"};
  FieldNames others = {"secrets"};
  for (const ConfigField& field : ConfigFields()) others.emplace_back(field.name);
  if (absl::Status read = ReadMembers(json, described.entries(), needed, others); !read.ok()) return read;
  RunConfig config = std::move(described.value);
  config.secrets = SecretsIn(json);
  for (const bool is_first : {true, false}) {
    for (const ConfigField& field : ConfigFields()) {
      const Json* value = json.Find(field.name);
      if (value == nullptr || field.is_read_first != is_first) continue;
      if (const absl::Status read = field.read(*value, &config); !read.ok()) return WrongConfig(ToStd(read.message()));
    }
  }
  if (const absl::Status status = CheckRun(config); !status.ok()) {
    return WrongConfig(Concat("cannot be run: ", absl::StripSuffix(status.message(), ".")));
  }
  return config;
}

void AddCallersSecrets(RunConfig* config) {
  for (Secret& secret : CallersSecrets()) {
    const std::string quoted = Json(secret.value).Dump();
    const std::string value = quoted.substr(1, quoted.size() - 2);
    std::string text = ConfigToJson(*config).Dump();
    if (text.find(value) == std::string::npos || std::ranges::count(config->secrets, secret.value, &Secret::value) > 0)
      continue;
    // Commands do not inherit a variable that looks secret.
    absl::StrReplaceAll({{Json(Concat(secret.name, "=", secret.value)).Dump(), ""}}, &text);
    if (!LooksSecret(secret.name, secret.value) && text.find(value) == std::string::npos)
      secret.inherited_size = secret.value.size();
    config->secrets.push_back(std::move(secret));
  }
}

absl::StatusOr<RunConfig> WithSecrets(const RunConfig& stored) {
  absl::StatusOr<std::vector<Secret>> secrets = FindSecrets(stored.secrets);
  if (!secrets.ok()) return secrets.status();
  absl::StatusOr<RunConfig> config = stored;
  if (!secrets->empty()) {
    Json json = ConfigToJson(stored);
    RevealSecrets(*secrets, &json);
    config = ConfigFromJson(json);
  }
  if (!config.ok()) return config;
  config->secrets = *std::move(secrets);
  AddCallersSecrets(&*config);  // the commands of a seed file inherit today's variables
  return config;
}

}  // namespace gyre
