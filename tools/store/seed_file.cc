#include "tools/store/seed_file.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/base/console.h"
#include "tools/resolve/run_options.h"
#include "tools/run/version.h"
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
      AppendPretty(value, depth - 1, deeper, out);
    }
  } else {
    for (const Json& value : json.AsArray()) {
      next();
      AppendPretty(value, depth - 1, deeper, out);
    }
  }
  *out += Concat("\n", indent, is_object ? "}" : "]");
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

absl::Status NotASeed(const std::string& path, std::string_view why) {
  return absl::InvalidArgumentError(Concat(EscapeForTerminal(path), " cannot be read: ", why,
                                           "; give a file that `gyre save` of gyre ", kVersion, " wrote."));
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
  const std::string& anomaly = seed.expect.anomaly;
  Json json = Json::ObjectOf({{"story", seed.story},
                              {"expect", Json::ObjectOf({{"valid", ToJson(seed.expect.valid)},
                                                         {"anomaly", anomaly.empty() ? Json() : Json(anomaly)}})}});
  if (seed.failure.has_value()) json.Set("failure", ToJson(*seed.failure));
  const Json run = ToJson(record);
  for (const auto& [name, value] : run.AsObject()) {
    json.Set(name, name == "config" ? WithoutDefaults(value) : value);
  }
  std::string text;
  // Deep enough for each fault and each override to have its own line.
  AppendPretty(json, 3, "", &text);
  return text + "\n";
}

absl::StatusOr<SeedFile> ReadSeedFile(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return absl::NotFoundError(Concat(text.status().message(), "; give a file that `gyre save` wrote."));
  const absl::StatusOr<Json> json = ParseJson(*text);
  if (!json.ok()) return NotASeed(path, ToStd(json.status().message()));
  SeedFile seed;
  const Json* story = json->Find("story");
  if (story == nullptr || !story->is_string()) return NotASeed(path, "it has no story");
  seed.story = story->AsString();
  if (!ReadExpectation(json->Find("expect"), &seed.expect)) {
    return NotASeed(path, R"(it has no "expect" such as {"valid": false, "anomaly": "lost"})");
  }
  if (const Json* failure = json->Find("failure")) {
    seed.failure = SavedFailureFromJson(*failure);
    if (!seed.failure.has_value()) return NotASeed(path, R"(its "failure" has a missing or invalid field)");
  }
  absl::StatusOr<RunRecord> record = RecordFromJson(*json);
  if (!record.ok()) return NotASeed(path, ToStd(record.status().message()));
  seed.record = *std::move(record);
  MakePathsAbsolute(path, &seed.record);
  return seed;
}

bool IsSeedFile(const std::string& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

absl::StatusOr<std::vector<std::string>> SeedFilesIn(const std::string& directory) {
  const absl::StatusOr<std::vector<std::string>> names = ListDirectory(directory);
  if (!names.ok()) return names.status();
  std::vector<std::string> paths;
  for (const std::string& name : *names) {
    if (name[0] != '.' && absl::EndsWith(name, ".json")) {
      paths.push_back(Concat(directory, absl::EndsWith(directory, "/") ? "" : "/", name));
    }
  }
  if (!paths.empty()) return paths;
  return absl::NotFoundError(Concat("There is neither a stored run nor a seed file in ", EscapeForTerminal(directory),
                                    ": give a run directory, or a directory of files that `gyre save` wrote."));
}

}  // namespace gyre
