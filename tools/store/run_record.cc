#include "tools/store/run_record.h"

#include <algorithm>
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
#include "tools/base/json_fields.h"
#include "tools/resolve/provenance.h"
#include "tools/resolve/run_options.h"
#include "tools/run/docker_run.h"
#include "tools/run/fault_schedule.h"
#include "tools/run/pack_root.h"
#include "tools/run/version.h"
#include "tools/store/call_file.h"
#include "tools/store/migrate.h"

namespace gyre {

static void ListFields(NodeDigest& of, auto visit) {
  visit("name", of.name), visit("call_digest", of.call_digest), visit("stops", of.stops), visit("calls", of.calls);
}

static void ListFields(SavedPause& of, auto visit) {
  visit("key", of.key), visit("file", of.line.file), visit("line", of.line.number), visit("function", of.line.function);
  visit("text", of.text), visit("thread", of.actor), visit("visit", of.visit), visit("ns", of.span);
}

static void ListFields(RunOrigin& of, auto visit) {
  visit("user", of.user), visit("group", of.group), visit("project", of.project), visit("store", of.store);
  visit("home", of.home), visit("account", of.account), visit("kernel", of.kernel), visit("cpu", of.cpu);
}

// `config` and `result` have their own readers and writers.
static void ListFields(RunRecord& of, auto visit) {
  visit("rules", of.rules), visit("version", of.version), visit("program", of.program), visit("nodes", of.nodes);
  visit("manifest", of.manifest), visit("listings", of.listings), visit("other-inputs", of.other_inputs);
  visit("project-depth", of.project_depth), visit("project-checksum", of.project_checksum);
  visit("pauses", of.pauses), visit("origin", of.origin);
}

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
  Json json = Json::ObjectOf({{"format", kStoreFormat},
                              {"rules", record.rules},
                              {"version", record.version},
                              {"config", ConfigToJson(record.config)},
                              {"program", record.program},
                              {"result", ToJson(record.result)}});
  Json others = EncodeChangedFields(record, {"nodes", "manifest"});
  for (auto& [name, value] : others.AsObject()) json.Set(name, std::move(value));
  return json;
}

std::string ToText(const RunRecord& record) { return ToJson(record).Dump() + "\n"; }

absl::StatusOr<RunRecord> RecordFromJson(Json json) {
  if (absl::Status status = MigrateRun(&json); !status.ok()) return status;
  RunRecord record;
  std::string wrong;
  DecodeFields(json, &record, &wrong);
  if (std::ranges::any_of(record.pauses, [](const SavedPause& pause) { return pause.span < 0; })) wrong = "ns";
  for (const char* name : {"rules", "version", "program", "config", "result", "nodes", "manifest"}) {
    if (wrong.empty() && json.Find(name) == nullptr) wrong = name;
  }
  if (!wrong.empty()) {
    return absl::InvalidArgumentError(Concat("its field '", wrong, "' is missing or has the wrong type"));
  }
  record.pauses.resize(std::min(record.pauses.size(), kMaxSavedPauses));
  absl::StatusOr<RunConfig> config = ConfigFromJson(*json.Find("config"));
  if (!config.ok()) return config.status();
  record.config = *std::move(config);
  absl::StatusOr<RunSummary> summary = SummaryFromJson(*json.Find("result"));
  if (!summary.ok()) return summary.status();
  record.result = *std::move(summary);
  return record;
}

static std::string WhyNoRun(const std::string& place, const absl::Status& unread) {
  const std::string name = ShellWord(place);
  if (IsDirectory(place)) {
    if (!absl::IsNotFound(unread)) return std::string(unread.message());
    return Concat("There is no stored run in ", name, "; give the directory of one run, or one seed file.");
  }
  if (Exists(place))
    return Concat(name, " is a file, not a stored run. If it is a seed file, run it first: gyre replay ", name);
  const std::filesystem::path path = place.substr(0, place.find_last_not_of('/') + 1);
  const std::string parent = path.has_parent_path() ? path.parent_path().string() + "/" : "";
  const Words nearest = NearestNames(path.filename().string(), ListDirectory(parent + ".").value_or(Words()));
  if (nearest.empty()) return Concat(name, " does not exist; give a stored run, a seed file or a pack.");
  return Concat(name, " does not exist; the closest match is ", ShellWord(parent + nearest[0]), ".");
}

absl::StatusOr<RunRecord> ReadRecord(const std::string& directory, const std::string& project) {
  const std::string path = Concat(directory, "/", kRunRecordFile);
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return absl::NotFoundError(WhyNoRun(directory, text.status()));
  absl::StatusOr<Json> json = ParseJson(*text);
  absl::StatusOr<RunRecord> record = json.ok() ? RecordFromJson(*std::move(json)) : json.status();
  if (!record.ok()) {
    const std::string advice = Concat("; give the directory of a run that gyre ", kVersion, " stored.");
    return absl::InvalidArgumentError(Concat(path, " cannot be read: ", record.status().message(),
                                             absl::IsUnimplemented(record.status()) ? "" : advice));
  }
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
