// Each step converts JSON of one format to the next format. A step describes files that exist, so it has their field
// names and values as literals, and does not change after its release.
//
// Format 2 lasted for eight releases. Its step tells them apart by their `rules`, and by the fields that they lack.
#include "tools/store/migrate.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/resolve/node_command.h"
#include "tools/run/config.h"
#include "tools/run/failure.h"

namespace gyre {
namespace {

// Null if there is no such field.
const Json& At(const Json& object, std::string_view name) {
  static const Json* const none = new Json;
  return object.Find(name) == nullptr ? *none : *object.Find(name);
}

Texts TextsAt(const Json& object, std::string_view name) {
  return At(object, name).is_null() ? Texts() : TextsOf(At(object, name));
}

void SetIfMissing(Json* object, std::string_view name, Json value) {
  if (object->Find(name) == nullptr) object->Set(name, std::move(value));
}

// Calls `edit` if the field is an object.
void EditObject(Json* object, std::string_view name, absl::FunctionRef<void(Json*)> edit) {
  for (auto& [each, value] : object->AsObject()) {
    if (each == name && value.is_object()) edit(&value);
  }
}

void RunFrom1(Json* run) {
  SetIfMissing(run, "rules", 1);
  EditObject(run, "result", [](Json* result) { SetIfMissing(result, "packets", 0); });
}

void ClaimFrom1(Json* claim) {
  SetIfMissing(claim, "fixed", false);
  // No default depended on other options.
  claim->Set("defaults", ConfigToJson(RunConfig()));
  EditObject(claim, "defaults", [](Json* defaults) { defaults->Set("nemesis-interval", "10"); });
  // Nodes had the caller's PATH, which does not identify a sweep.
  EditObject(claim, "config", [](Json* config) {
    Texts env = TextsAt(*config, "env");
    std::erase_if(env, [](const std::string& variable) { return variable.starts_with("PATH="); });
    config->Set("env", Json::Array(env.begin(), env.end()));
  });
}

void OutcomeFrom1(Json* outcome) {
  SetIfMissing(outcome, "rules", 1);
  SetIfMissing(outcome, "packets", 0);
}

// A word such as * or a;b reached the program unchanged, unless gyre chose a shell. The stored arguments show which of
// the two happened. A line that began with an option continued the command.
void QuoteLiteralWords(const std::string& stored, Json* typed) {
  for (size_t i = 0; typed->is_array() && i < typed->AsArray().size() && typed->AsArray()[i] != "--"; ++i)
    QuoteLiteralWords(stored, &typed->AsArray()[i]);
  if (!typed->is_string()) return;
  std::string text = typed->AsString();
  for (size_t at = text.find_first_of(" \t\n"); at < text.size();) {
    const size_t begin = std::min(text.find_first_not_of(" \t\n", at), text.size());
    const std::string word = text.substr(begin, text.find_first_of(" \t\n", begin) - begin);
    const bool is_argument = absl::StrContains(stored, Json(word).Dump());
    const bool continues = is_argument && word.starts_with('-') && at > 0 && text[at - 1] != '\\';
    const bool is_special = is_argument && word.find_first_of("#$&()*;<>?[`{|~") != word.npos;
    const std::string now = (continues ? " " : text.substr(at, begin - at)) + (is_special ? SingleQuoted(word) : word);
    text.replace(at, begin + word.size() - at, now);
    at += now.size();
  }
  *typed = text;
}

void ConfigFrom2(Json* config) {
  const std::string stored = config->Dump();
  for (const char* name :
       {"client-place", "command", "found-by", "properties", "test", "upgrade-from", "workload-program"}) {
    EditObject(config, name, [&](Json* part) {
      for (auto& [field, value] : part->AsObject()) {
        if (field == "typed" || (field == "words" && part->Find("typed") == nullptr)) QuoteLiteralWords(stored, &value);
      }
    });
  }
  // `containers` also had those that the shrinker had removed from `nodes`.
  const Texts nodes = TextsAt(*config, "nodes");
  Json::Array left_out;
  EditObject(config, "containers", [&](Json* containers) {
    std::erase_if(containers->AsObject(), [&](const Json::Member& each) {
      const bool is_removed = !nodes.empty() && std::ranges::count(nodes, each.first) == 0;
      if (is_removed) left_out.emplace_back(each.first);
      return is_removed;
    });
  });
  if (left_out.empty()) return;
  SetIfMissing(config, "stack", Json::Object());
  EditObject(config, "stack", [&](Json* stack) { stack->Set("left-out", left_out); });
}

// Rebuilds the argument of each --client from its program. A seed file's `bin` is relative to the file.
void AddTypedClients(Json* config) {
  const Json& clients = At(*config, "clients");
  if (!clients.is_object() || config->Find("client-place") || config->Find("workload-program")) return;
  Json::Array typed;
  for (const auto& [name, client] : clients.AsObject()) {
    Program program = {At(client, "bin").is_string() ? At(client, "bin").AsString() : "", TextsAt(client, "args")};
    if (!program.bin.starts_with('/')) program.bin.insert(0, "{here}/");
    for (const std::string& variable : TextsAt(client, "env")) {
      if (config->Find("compose") || std::ranges::count(TextsAt(*config, "env"), variable) > 0) continue;
      program.env.push_back(absl::StrSplit(variable, absl::MaxSplits('=', 1)));
    }
    typed.emplace_back(ShowNodeCommand({name}, program, {}));
  }
  config->Set("client-place", Json::ObjectOf({{"typed", std::move(typed)}}));
}

// Without a stored witness, each kind of saved operation that succeeded stands in for it.
Json WitnessOfOperations(const Json& config) {
  Json::Array witness;
  if (!At(config, "operations").is_array() || At(config, "workload") == "commands") return witness;
  for (const Json& op : At(config, "operations").AsArray()) {
    const Json step = Json::ObjectOf({{"f", At(op, "f")}});
    const bool is_needed = At(op, "was") == "ok" && At(op, "f").is_string() && op.Find("phase") == nullptr;
    if (is_needed && std::ranges::count(witness, step) == 0) witness.push_back(step);
  }
  return witness;
}

// Only a new run could give the identity that the failure has today. So this marks what cannot be compared.
void FailureFrom2(const Json& rules, const Json& config, Json* failure) {
  const Json anomaly = At(*failure, "anomaly");
  if (!anomaly.is_string()) return;
  const Json site = At(*failure, "site").is_string() ? At(*failure, "site") : "";
  SetIfMissing(failure, "identity",
               Json::ObjectOf({{anomaly == "invariant-violated" ? "place" : "message", site},
                               {"witness", WitnessOfOperations(config)},
                               {"approximate", true}}));
  EditObject(failure, "identity", [&](Json* identity) {
    const Json checksum = identity->Find("checksum") == nullptr ? "" : At(*identity, "checksum");
    const bool has_message = identity->Find("message") != nullptr || checksum != "";
    // A crash was named by the last line of its stack trace, or by the anomaly that followed it.
    const bool has_other_name = rules.is_int() && rules.AsInt() <= 60;
    // Outages were not told apart, and the messages of some test runners were not read.
    const bool lacks_message = anomaly == "no-recovery" ? !has_message || checksum == ShortChecksumOf("")
                                                        : !has_message && identity->Find("test") != nullptr;
    if (has_other_name || lacks_message) identity->Set("approximate", true);
    // Only whole values were masked, and no connection strings.
    if (has_message) identity->Set("partly_masked", true);
  });
}

void RunFrom2(Json* run) {
  SetIfMissing(run, "rules", 2);
  const Json rules = At(*run, "rules");
  const bool is_valid = At(At(*run, "result"), "valid") == true;
  EditObject(run, "config", [&](Json* config) {
    // A run keeps its timing, so that it still shows its failure.
    if (rules.is_int() && rules.AsInt() <= 59) SetIfMissing(config, "start-gap", "0");
    // There was no recovery check. Its operations would turn a passing test into a different test.
    if (rules.is_int() && rules.AsInt() <= 26 && is_valid) SetIfMissing(config, "recover-within", "0");
    AddTypedClients(config);
  });
  for (const char* name : {"result", "failure"}) {
    EditObject(run, name, [&](Json* failure) { FailureFrom2(rules, At(*run, "config"), failure); });
  }
}

void ClaimFrom2(Json* claim) {
  SetIfMissing(claim, "fixed", true);
  const Json config = At(*claim, "config");
  Json defaults = At(*claim, "defaults").is_object() ? At(*claim, "defaults") : Json::Object();
  // The releases without --start-crash had a fixed wait.
  if (config.Find("start-crash") == nullptr) defaults.Set("converge-within", "10");
  // --serve and --service had different defaults.
  if (config.Find("serve") && At(config, "init-timeout") == "10") defaults.Set("init-timeout", "10");
  if (config.Find("services") && At(config, "nemesis-schedule") == "episodes")
    defaults.Set("nemesis-schedule", "episodes");
  if (!defaults.AsObject().empty()) claim->Set("defaults", std::move(defaults));
}

void OutcomeFrom2(Json* outcome) {
  SetIfMissing(outcome, "rules", 2);
  FailureFrom2(Json(At(*outcome, "rules")), Json(), outcome);
}

using Conversion = void (*)(Json*);
constexpr Conversion kUnchanged = [](Json*) {};

struct FormatStep {
  Conversion config = kUnchanged;  // the `config` of a run or a claim, before the rest of it
  Conversion run = kUnchanged;
  Conversion claim = kUnchanged;
  Conversion outcome = kUnchanged;
};

// From format 1 to 2, from 2 to 3, and so on.
constexpr FormatStep kSteps[] = {
    {.run = RunFrom1, .claim = ClaimFrom1, .outcome = OutcomeFrom1},
    {.config = ConfigFrom2, .run = RunFrom2, .claim = ClaimFrom2, .outcome = OutcomeFrom2},
};
static_assert(std::size(kSteps) == kStoreFormat - 1);

// `unnumbered` is the format of a `json` without a number.
absl::Status Migrate(Conversion FormatStep::* conversion, const Json& unnumbered, Json* json) {
  const Json format = json->Find("format") == nullptr ? unnumbered : At(*json, "format");
  if (!json->is_object() || !format.is_int() || format.AsInt() < 1) {
    return absl::InvalidArgumentError("it has no format number");
  }
  if (format.AsInt() > kStoreFormat) {
    return absl::UnimplementedError(Concat("its format is ", format.AsInt(), ", but this version of gyre reads 1 to ",
                                           kStoreFormat, ". Update gyre."));
  }
  for (const FormatStep* step = kSteps + (format.AsInt() - 1); step != std::end(kSteps); ++step) {
    EditObject(json, "config", step->config);
    (step->*conversion)(json);
  }
  json->Set("format", kStoreFormat);
  return absl::OkStatus();
}

}  // namespace

absl::Status MigrateRun(Json* run) { return Migrate(&FormatStep::run, Json(), run); }

// Claims and outcomes have had a number since format 3.
absl::Status MigrateClaim(Json* claim) {
  return Migrate(&FormatStep::claim, At(*claim, "config").Find("cpus") == nullptr ? 1 : 2, claim);
}

absl::Status MigrateOutcome(Json* outcome) {
  return Migrate(&FormatStep::outcome, outcome->Find("packets") == nullptr ? 1 : 2, outcome);
}

void MigrateFinding(Json* finding) {
  if (!At(*finding, "text").is_string()) return;
  SetIfMissing(finding, "facts", Json::ObjectOf({{"what", "text"}, {"text", At(*finding, "text")}}));
}

}  // namespace gyre
