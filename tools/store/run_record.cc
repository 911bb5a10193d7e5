#include "tools/store/run_record.h"

#include <cstring>
#include <filesystem>
#include <map>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/spelling.h"
#include "sim/history/edn_json.h"
#include "sim/history/history_files.h"
#include "sim/host/manifest.h"
#include "tools/base/console.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/run_options.h"
#include "tools/run/docker_run.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/pack_root.h"
#include "tools/run/version.h"
#include "tools/store/call_file.h"

namespace gyre {
namespace {

absl::Status NotARecord(const std::string& path, std::string_view why) {
  return absl::InvalidArgumentError(
      Concat(path, " cannot be read: ", why, "; give the directory of a run that gyre ", kVersion, " stored."));
}

absl::Status Wrong(std::string_view why) { return absl::InvalidArgumentError(ToAbsl(why)); }

const Json* MemberOfKind(const Json& json, const char* name, Json::Kind kind) {
  const Json* value = json.Find(name);
  return value != nullptr && value->kind() == kind ? value : nullptr;
}

bool ReadNodes(const Json& json, std::vector<NodeDigest>* nodes) {
  const Json* array = MemberOfKind(json, "nodes", Json::Kind::kArray);
  if (array == nullptr) return false;
  for (const Json& each : array->AsArray()) {
    const Json* name = MemberOfKind(each, "name", Json::Kind::kString);
    const Json* digest = MemberOfKind(each, "call_digest", Json::Kind::kString);
    const Json* stops = each.Find("stops");
    const Json* calls = each.Find("calls");
    const bool counted = stops != nullptr && IsCount(*stops) && calls != nullptr && IsCount(*calls);
    if (name == nullptr || digest == nullptr || !counted) return false;
    nodes->push_back({name->AsString(), digest->AsString(), stops->AsUint(), calls->AsUint()});
  }
  return true;
}

bool ReadManifest(const Json& json, std::vector<std::pair<std::string, std::string>>* manifest) {
  const Json* files = MemberOfKind(json, "manifest", Json::Kind::kObject);
  if (files == nullptr) return false;
  for (const auto& [path, hash] : files->AsObject()) {
    if (!hash.is_string()) return false;
    manifest->emplace_back(path, hash.AsString());
  }
  return true;
}

}  // namespace

RunRecord MakeRecord(const RunConfig& config, const RunResult& result) {
  RunRecord record;
  record.version = kVersion;
  record.config = WithCreatedNodes(WithInjectedFaults(config, result.simulation), result);
  if (FoundBy& by = record.config.found_by; !by.seed.has_value() && (by.first_seed || !by.directory.empty())) {
    by.seed = config.seed;
    by.time_limit = LoadTimeOf(config);
  }
  record.origin = OriginOf(config);
  const ScopedPackRoot root(config.pack);
  const absl::StatusOr<Digest> program = DigestOfFile(config.program.bin);
  record.program = program.ok() ? program->Hex() : "";
  record.result = Summarize(config, result);
  for (const NodeReport& node : result.nodes) {
    record.nodes.push_back({node.name, node.call_digest.Hex(), node.stops, node.calls});
  }
  std::map<std::string, std::string> files(result.manifest.begin(), result.manifest.end());
  for (const std::string& path : config.input_files) files[path] = HashOfInput(path);
  record.manifest.assign(files.begin(), files.end());
  record.listings = result.listings;
  return record;
}

Json ToJson(const RunRecord& record) {
  Json::Array nodes;
  for (const NodeDigest& node : record.nodes) {
    nodes.push_back(Json::ObjectOf(
        {{"name", node.name}, {"call_digest", node.call_digest}, {"stops", node.stops}, {"calls", node.calls}}));
  }
  Json manifest{Json::Object{}};
  for (const auto& [path, hash] : record.manifest) manifest.AsObject().emplace_back(path, hash);
  Json json = Json::ObjectOf({{"format", kRunRecordFormat},
                              {"rules", record.rules},
                              {"version", record.version},
                              {"config", ConfigToJson(record.config)},
                              {"program", record.program},
                              {"result", ToJson(record.result)},
                              {"nodes", std::move(nodes)},
                              {"manifest", std::move(manifest)}});
  if (!record.listings.empty()) json.Set("listings", Json::Object(record.listings.begin(), record.listings.end()));
  if (!record.other_inputs.empty()) json.Set("other-inputs", record.other_inputs);
  if (!record.project_checksum.empty()) json.Set("project-checksum", record.project_checksum);
  if (!record.pauses.empty()) json.Set("pauses", ToJson(record.pauses));
  if (record.origin.has_value()) json.Set("origin", ToJson(*record.origin));
  return json;
}

std::string ToText(const RunRecord& record) { return ToJson(record).Dump() + "\n"; }

absl::StatusOr<RunRecord> RecordFromJson(const Json& json) {
  const Json* format = MemberOfKind(json, "format", Json::Kind::kInt);
  if (format == nullptr) return Wrong("it has no format number");
  if (format->AsInt() < 1 || format->AsInt() > kRunRecordFormat) {
    return Wrong(Concat("its format is ", format->AsInt(), ", but this version of gyre reads 1 to ", kRunRecordFormat));
  }
  const Json* version = MemberOfKind(json, "version", Json::Kind::kString);
  const Json* program = MemberOfKind(json, "program", Json::Kind::kString);
  const Json* config = MemberOfKind(json, "config", Json::Kind::kObject);
  const Json* result = MemberOfKind(json, "result", Json::Kind::kObject);
  if (version == nullptr || program == nullptr || config == nullptr || result == nullptr) {
    const char* const name = !version ? "version" : !program ? "program" : !config ? "config" : "result";
    return Wrong(Concat("its field '", name, "' is missing or has the wrong type"));
  }
  RunRecord record;
  // Runs from before rules had numbers: each format had its own.
  const Json* rules = json.Find("rules");
  if (rules != nullptr && !rules->is_int()) return Wrong("its rules version is not a number");
  record.rules = (rules == nullptr ? format : rules)->AsInt();
  record.version = version->AsString();
  record.program = program->AsString();
  absl::StatusOr<RunConfig> run = ConfigFromJson(*config);
  if (!run.ok()) return run.status();
  record.config = *std::move(run);
  // An older run keeps its timing, so that it still shows its failure.
  constexpr int64_t kFirstRulesWithStartGap = 60;
  if (record.rules < kFirstRulesWithStartGap && !config->Find("start-gap")) record.config.start_gap = Duration();
  absl::StatusOr<RunSummary> summary = SummaryFromJson(*result);
  if (!summary.ok()) return summary.status();
  record.result = *std::move(summary);
  // These releases had no recovery check. Its operations would turn a passing test into a different test.
  constexpr int64_t kLastRulesWithoutRecovery = 26;
  constexpr int64_t kLastRulesThatNameSymptoms = 60;
  record.result.failure.may_be_symptom = record.rules <= kLastRulesThatNameSymptoms;
  if (record.rules <= kLastRulesWithoutRecovery && record.result.valid == Validity::kValid &&
      config->Find("recover-within") == nullptr) {
    record.config.recover_within = Duration();
  }
  if (!ReadNodes(json, &record.nodes) || !ReadManifest(json, &record.manifest)) {
    return Wrong("its nodes or its manifest are invalid");
  }
  if (const Json* listings = MemberOfKind(json, "listings", Json::Kind::kObject)) {
    for (const auto& [path, hash] : listings->AsObject())
      record.listings[path] = hash.is_string() ? hash.AsString() : "";
  }
  if (const Json* hash = MemberOfKind(json, "other-inputs", Json::Kind::kString))
    record.other_inputs = hash->AsString();
  if (const Json* checksum = MemberOfKind(json, "project-checksum", Json::Kind::kString))
    record.project_checksum = checksum->AsString();
  record.pauses = SavedPausesFromJson(json.Find("pauses"));
  record.origin = OriginFromJson(json.Find("origin"));
  return record;
}

static absl::Status NoRunError(const std::string& place, const absl::Status& unread) {
  const std::string name = ShellWord(place);
  if (!absl::IsNotFound(unread) && IsDirectory(place)) return absl::NotFoundError(Concat(unread.message(), "."));
  if (Exists(place) && !IsDirectory(place))
    return absl::NotFoundError(Concat(name, " is a file, not a stored run. If it is a seed file, run it first: gyre replay ", name));
  if (Exists(place))
    return absl::NotFoundError(Concat("There is no stored run in ", name, "; give the directory of one run, or one seed file."));
  const std::filesystem::path path = place.substr(0, place.find_last_not_of('/') + 1);
  const std::string parent = path.has_parent_path() ? path.parent_path().string() + "/" : "";
  const Words nearest = NearestNames(path.filename().string(), ListDirectory(parent + ".").value_or(Words()));
  return absl::NotFoundError(Concat(name, " does not exist", nearest.empty() ? "; give a stored run, a seed file or a pack" : "; the closest match is " + ShellWord(parent + nearest[0]), "."));
}

absl::StatusOr<RunRecord> ReadRecord(const std::string& directory, const std::string& project) {
  const std::string path = Concat(directory, "/", kRunRecordFile);
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return NoRunError(directory, text.status());
  const absl::StatusOr<Json> json = ParseJson(*text);
  if (!json.ok()) return NotARecord(path, ToStd(json.status().message()));
  absl::StatusOr<RunRecord> record = RecordFromJson(*json);
  if (!record.ok()) return NotARecord(path, ToStd(record.status().message()));
  record->result.store = directory;
  std::error_code ignored;
  if (const std::string real = std::filesystem::canonical(directory, ignored); real.ends_with(kRunOfPack)) {
    record->config.pack = real.substr(0, real.size() - std::strlen(kRunOfPack));
  }
  if (record->config.pack.empty()) Relocate(directory, project, &*record);
  return record;
}

absl::Status WriteRun(const std::string& directory, const RunRecord& record, const RunResult& result) {
  const auto in = [&](std::string_view name) { return Concat(directory, "/", name); };
  RunRecord placed = record;
  std::error_code ignored;
  if (placed.origin.has_value()) placed.origin->store = std::filesystem::canonical(directory, ignored).parent_path();
  absl::Status status = WriteFileAtomically(in(kRunRecordFile), ToText(placed));
  status.Update(WriteFileAtomically(in("results.json"), PlainResults(result.results).Dump() + "\n"));
  status.Update(WriteFileAtomically(in("results.edn"), PrettyPrint(ResultsToEdn(result.results))));
  status.Update(WriteHistory(result.simulation.history, {in("history.jsonl"), in("history.edn"), in("history.txt")}));
  status.Update(WriteCalls(in(kCallFile), result.nodes));
  return status;
}

}  // namespace gyre
