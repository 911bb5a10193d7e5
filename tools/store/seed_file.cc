#include "tools/store/seed_file.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/base/console.h"
#include "tools/resolve/run_options.h"
#include "tools/run/version.h"
#include "tools/store/json_lines.h"
#include "tools/store/migrate.h"
#include "tools/store/seed_directory.h"
#include "tools/store/seed_inputs.h"
#include "tools/store/seed_paths.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

// Objects and lists down to `depth` with a line for each member, what is below on one line.
void AppendPretty(const Json& json, int depth, const std::string& indent, std::string* out) {
  const std::string deeper = indent + "  ";
  const bool is_object = json.is_object() && !json.AsObject().empty();
  const bool is_array = json.is_array() && !json.AsArray().empty() && !json.AsArray()[0].is_number();
  if (depth == 0 || (!is_object && !is_array)) {
    *out += json.Dump();
    return;
  }
  *out += is_object ? "{" : "[";
  const char* separator = "\n";
  const auto next = [&] {
    *out += Concat(separator, deeper);
    separator = ",\n";
  };
  if (is_object) {
    for (const auto& [name, value] : json.AsObject()) {
      next();
      AppendJsonString(name, *out);
      *out += ": ";
      // People review the scenario, and not these.
      const bool is_detail = name == "result" || name == "nodes" || (!indent.empty() && value.is_object());
      AppendPretty(value, is_detail ? 0 : depth - 1, deeper, out);
    }
  } else {
    for (const Json& value : json.AsArray()) {
      next();
      AppendPretty(value, depth - 1, deeper, out);
    }
  }
  *out += Concat("\n", indent, is_object ? "}" : "]");
}

std::string PrettySeed(const Json& json) {
  std::string text;
  // Deep enough for each fault and each override to have its own line.
  AppendPretty(json, 3, "", &text);
  return text + "\n";
}

// A config without the members that are at their defaults.
Json WithoutDefaults(const Json& config) {
  const Json defaults = ConfigToJson(RunConfig());
  Json rest{Json::Object{}};
  for (const auto& [name, value] : config.AsObject()) {
    const Json* otherwise = defaults.Find(name);
    if (otherwise == nullptr || name == "seed" || name == "workload" || !(value == *otherwise)) rest.Set(name, value);
  }
  return rest;
}

// `line` is 0 if the problem has none.
absl::Status NotASeed(const std::string& path, std::string_view why, size_t line = 0) {
  if (line > 0) {
    return absl::InvalidArgumentError(
        Concat(EscapeForTerminal(path), ":", line, ": ", why, ". Correct that line, or restore the file."));
  }
  return absl::InvalidArgumentError(Concat(EscapeForTerminal(path), " cannot be read: ", why,
                                           "; give a file that `gyre save` of gyre ", kVersion, " wrote."));
}

// The parser's message is "not valid JSON at byte 12: reason", or has no place.
absl::Status SyntaxErrorOfSeed(const std::string& path, std::string_view text, const std::string& message) {
  size_t byte = 0;
  const std::pair<std::string, std::string> parts = absl::StrSplit(message, absl::MaxSplits(": ", 1));
  if (!absl::SimpleAtoi(parts.first.substr(parts.first.rfind(' ') + 1), &byte)) return NotASeed(path, message);
  text = text.substr(0, byte);
  const std::vector<JsonField> fields = FieldsOfJsonText(text);
  const std::string after =
      fields.empty() ? "" : Concat(" after the field '", EscapeForTerminal(fields.back().name), "'");
  return NotASeed(path, Concat("not valid JSON", after, ": ", parts.second), std::ranges::count(text, '\n') + 1);
}

// The line of the operation that the message numbers, or of the outermost field that it names; otherwise 0.
size_t LineOfProblem(const std::vector<JsonField>& fields, const std::string& why) {
  constexpr size_t kDepthOfOperation = 3;
  size_t number = 0;
  for (auto each = std::ranges::find(fields, "operations", &JsonField::name); each != fields.end(); ++each) {
    const bool is_operation = each->depth == kDepthOfOperation && each->name == "f";
    if (is_operation && absl::StrContains(why, Concat("operation, number ", ++number, ","))) return each->line;
  }
  for (const JsonField& field : fields) {
    const bool is_named = absl::StrContains(why, Concat("'", field.name, "'")) ||
                          (field.name == "faults" && absl::StrContains(why, " fault")) ||
                          (field.name == "overrides" && absl::StrContains(why, " override"));
    if (is_named && field.depth < kDepthOfOperation && !absl::StrContains(why, " lacks ")) return field.line;
  }
  return 0;
}

std::string ChecksumOfScenario(const Json& config) { return DigestOf(config.Canonical()).Hex().substr(0, 8); }

bool IsEdited(const Json& seed) {
  const Json *scenario = seed.Find("scenario"), *config = seed.Find("config");
  return scenario != nullptr && (config == nullptr || *scenario != ChecksumOfScenario(*config));
}

// A migration is not an edit of the scenario.
absl::Status MigrateSeed(Json* seed) {
  const bool is_intact = seed->Find("scenario") != nullptr && !IsEdited(*seed);
  absl::Status status = MigrateRun(seed);
  if (is_intact) seed->Set("scenario", ChecksumOfScenario(*seed->Find("config")));
  return status;
}

bool ReadExpectation(const Json* json, SeedExpectation* expect) {
  const Json* valid = json == nullptr ? nullptr : json->Find("valid");
  if (valid == nullptr) return false;
  const Validity all[] = {Validity::kValid, Validity::kUnknown, Validity::kInvalid};
  const auto named = std::find_if(std::begin(all), std::end(all), [&](Validity v) { return *valid == ToJson(v); });
  if (named == std::end(all)) return false;
  expect->valid = *named;
  const Json* anomaly = json->Find("anomaly");
  if (anomaly == nullptr || anomaly->is_null()) return true;
  if (!anomaly->is_string()) return false;
  expect->anomaly = anomaly->AsString();
  return true;
}

}  // namespace

SeedExpectation ExpectationOf(const RunSummary& summary) { return {summary.valid, summary.failure.anomaly}; }

std::string ToString(const SeedExpectation& expectation) {
  const std::string_view valid = ToString(expectation.valid);
  return expectation.anomaly.empty() || expectation.anomaly == valid ? std::string(valid)
                                                                     : Concat(valid, " (", expectation.anomaly, ")");
}

bool MustHold(const SeedExpectation& expectation, const RunRecord& recorded) {
  return recorded.rules == kRules || expectation.valid == Validity::kValid;
}

std::string ToText(const SeedFile& seed, const std::string& path) {
  RunRecord record = seed.record;
  MakePathsRelative(path, &record);
  record.result.obligations.clear();  // their evidence may quote private output
  const std::string& anomaly = seed.expect.anomaly;
  Json json = Json::ObjectOf({{"story", seed.story},
                              {"expect", Json::ObjectOf({{"valid", ToJson(seed.expect.valid)},
                                                         {"anomaly", anomaly.empty() ? Json() : Json(anomaly)}})}});
  if (seed.failure.has_value()) json.Set("failure", ToJson(*seed.failure));
  const Json run = ToJson(record);
  for (const auto& [name, value] : run.AsObject()) {
    json.Set(name, name == "config" ? WithoutDefaults(value) : value);
  }
  json.Set("scenario", record.is_edited ? "edited" : ChecksumOfScenario(*json.Find("config")));
  return PrettySeed(json);
}

absl::Status EditSeedFile(const std::string& path, absl::FunctionRef<void(Json*)> edit) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  absl::StatusOr<Json> json = text.ok() ? ParseJson(*text) : text.status();
  if (!json.ok()) return json.status();
  if (absl::Status status = MigrateSeed(&*json); !status.ok()) return NotASeed(path, ToStd(status.message()));
  const Json before = *json;
  edit(&*json);
  return *json == before ? absl::OkStatus() : WriteFileAtomically(path, PrettySeed(*json));
}

absl::StatusOr<SeedFile> ReadSeedFile(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return absl::NotFoundError(Concat(text.status().message(), "; give a file that `gyre save` wrote."));
  return ParseSeedFile(*text, path);
}

absl::StatusOr<SeedFile> ParseSeedFile(const std::string& text, const std::string& path) {
  absl::StatusOr<Json> json = ParseJson(text);
  if (!json.ok()) return SyntaxErrorOfSeed(path, text, std::string(json.status().message()));
  const std::vector<JsonField> fields = FieldsOfJsonText(text);
  if (const auto repeated = std::ranges::find_if(fields, &JsonField::is_repeated); repeated != fields.end()) {
    return NotASeed(path, Concat("the field '", EscapeForTerminal(repeated->name), "' appears twice"), repeated->line);
  }
  const auto reject = [&](const std::string& why) { return NotASeed(path, why, LineOfProblem(fields, why)); };
  // RecordFromJson reports any other error of the migration.
  if (const absl::Status status = MigrateSeed(&*json); absl::IsUnimplemented(status)) {
    return absl::InvalidArgumentError(Concat(EscapeForTerminal(path), " cannot be read: ", status.message()));
  }
  SeedFile seed;
  const Json* story = json->Find("story");
  if (story == nullptr || !story->is_string()) return reject("it needs a text as its 'story'");
  seed.story = story->AsString();
  if (!ReadExpectation(json->Find("expect"), &seed.expect)) {
    return reject(R"(it needs an 'expect' such as {"valid": false, "anomaly": "lost"})");
  }
  if (const Json* failure = json->Find("failure")) {
    seed.failure = SavedFailureFromJson(*failure);
    if (!seed.failure.has_value()) return reject("its 'failure' has a missing or invalid field");
  }
  absl::StatusOr<RunRecord> record = RecordFromJson(*json);
  if (!record.ok()) return reject(absl::StrReplaceAll(record.status().message(), {{" in run.json", ""}}));
  seed.record = *std::move(record);
  seed.record.is_edited = IsEdited(*json);
  MakePathsAbsolute(path, &seed.record);
  if (!seed.record.other_inputs.empty()) InheritVariables(&seed.record.config);
  ShowMixedSeedDirectory(path, &seed.record.config);
  return seed;
}

bool IsSeedFile(const std::string& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

}  // namespace gyre
