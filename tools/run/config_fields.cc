#include "tools/run/config_fields.h"

#include <utility>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/base/json_fields.h"
#include "tools/run/node_json.h"
#include "tools/run/script_json.h"
#include "tools/run/summary.h"

namespace gyre {

static void ListFields(FoundBy& of, auto visit) {
  visit("test", of.test), visit("words", of.words), visit("directory", of.directory);
  visit("first-seed", of.first_seed), visit("seed", of.seed), visit("time-limit", of.time_limit);
  visit("without-faults", of.without_faults), visit("definition", of.definition), visit("prepare", of.prepare);
  visit("command", of.command);
}

namespace {

Json StringOrNull(const std::string& text) { return text.empty() ? Json() : text; }
Json ListOrNull(const Texts& texts) { return texts.empty() ? Json() : JsonList(texts); }

template <typename Value>
absl::Status Assign(Value* field, Value value) {
  *field = std::move(value);
  return absl::OkStatus();
}

absl::Status ReadString(const Json& json, std::string* field) {
  return Assign(field, json.is_string() ? json.AsString() : std::string());
}

PathList PathsIn(std::initializer_list<Texts*> lists) {
  PathList paths;
  for (Texts* list : lists) {
    for (std::string& path : *list) paths.push_back(&path);
  }
  return paths;
}

Json WriteFaults(const RunConfig& config) {
  Json::Array faults;
  for (const Fault& fault : config.faults) faults.push_back(ToJson(fault));
  return faults;
}

absl::Status ReadFaults(const Json& json, RunConfig* config) {
  if (!json.is_array()) return absl::InvalidArgumentError("the faults are not a list");
  const Texts nodes = NodeNames(config->nodes);
  for (const Json& each : json.AsArray()) {
    absl::StatusOr<Fault> fault = FaultFromJson(each, nodes);
    if (!fault.ok()) return fault.status();
    if (!config->faults.empty() && fault->at < config->faults.back().at) {
      return absl::InvalidArgumentError("the faults are not sorted by time");
    }
    config->faults.push_back(*std::move(fault));
  }
  return absl::OkStatus();
}

Json WritePaceChanges(const RunConfig& config) {
  Json::Array times;
  for (const Duration time : config.pace_changes) times.emplace_back(time.ns());
  return times.empty() ? Json() : Json(std::move(times));
}

absl::Status ReadPaceChanges(const Json& json, RunConfig* config) {
  absl::Status wrong = absl::InvalidArgumentError("has 'slow-periods' that are not pairs of ascending times");
  if (!json.is_array() || json.AsArray().size() % 2 != 0) return wrong;
  for (const Json& time : json.AsArray()) {
    const int64_t least = config->pace_changes.empty() ? 0 : config->pace_changes.back().ns();
    if (!time.is_int() || time.AsInt() < least) return wrong;
    config->pace_changes.emplace_back(time.AsInt());
  }
  return absl::OkStatus();
}

// Lines as in decisions.jsonl.
Json WriteOverrides(const RunConfig& config) {
  Json::Array overrides;
  for (const Decision& decision : config.overrides) overrides.emplace_back(ToJsonLine(decision));
  return overrides;
}

absl::Status ReadOverrides(const Json& json, RunConfig* config) {
  for (const std::string& text : TextsOf(json)) {
    absl::StatusOr<Decision> decision = ParseDecision(text);
    if (!decision.ok()) {
      return absl::InvalidArgumentError(Concat("has an invalid override: ", decision.status().message()));
    }
    config->overrides.push_back(*std::move(decision));
  }
  return absl::OkStatus();
}

Json WriteStackInputs(const RunConfig& config) {
  const Texts& left_out = config.provenance.left_out;
  if (config.input_files.empty() && left_out.empty()) return {};
  Json inputs = Json::ObjectOf({{"archives", JsonList(config.provenance.archives)},
                                {"files", JsonList(config.input_files)},
                                {"variables", JsonList(config.input_variables)}});
  if (!left_out.empty()) inputs.Set("left-out", JsonList(left_out));
  return inputs;
}

absl::Status ReadStackInputs(const Json& json, RunConfig* config) {
  config->input_files = TextsIn(json, "files");
  config->input_variables = TextsIn(json, "variables");
  config->provenance.archives = TextsIn(json, "archives");
  return Assign(&config->provenance.left_out, TextsIn(json, "left-out"));
}

Json WriteRelocation(const RunConfig& config) {
  const Relocation& relocation = config.relocation;
  if (relocation == Relocation()) return {};
  Texts shown;
  Texts real;
  for (const MovedDirectory& each : relocation.directories) {
    shown.push_back(each.shown);
    real.push_back(each.real);
  }
  Json json = Json::ObjectOf({{"shown", JsonList(shown)}, {"real", JsonList(real)}, {"account", relocation.account}});
  if (relocation.user.has_value()) json.Set("user", uint64_t{*relocation.user});
  if (relocation.group.has_value()) json.Set("group", uint64_t{*relocation.group});
  return json;
}

absl::Status ReadRelocation(const Json& json, RunConfig* config) {
  Relocation& relocation = config->relocation;
  const Texts shown = TextsIn(json, "shown");
  const Texts real = TextsIn(json, "real");
  for (size_t i = 0; i < shown.size(); ++i) {
    if (i >= real.size() || !shown[i].starts_with('/') || !real[i].starts_with('/')) {
      return absl::InvalidArgumentError("has a 'relocation' that is not a pair of lists of absolute paths");
    }
    relocation.directories.push_back({shown[i], real[i]});
  }
  for (const auto& [name, id] : {std::pair("user", &relocation.user), std::pair("group", &relocation.group)}) {
    if (const Json* value = json.Find(name); value != nullptr && value->is_int()) *id = value->AsInt();
  }
  return Assign(&relocation.account, std::string(json.StringField("account")));
}

absl::Status ReadStartSeed(const Json& json, RunConfig* config) {
  if (!IsCount(json)) return absl::InvalidArgumentError("has a 'start-seed' that is not a seed");
  return Assign(&config->start_seed, std::optional(json.AsUint()));
}

absl::Status ReadFoundBy(const Json& json, RunConfig* config) {
  std::string wrong;
  if (DecodeFields(json, &config->found_by, &wrong)) return absl::OkStatus();
  return absl::InvalidArgumentError(Concat("has an invalid 'found-by'", wrong.empty() ? "" : ", in ", wrong));
}

std::string FilesArgumentOf(const RunConfig& config) {
  Texts files = config.files;
  if (!config.directory.empty()) files.insert(files.begin(), ".");
  return absl::StrJoin(files, ",");
}

constexpr ConfigField kConfigFields[] = {
    {.name = "found-by",
     .about = "The `test` of gyre.toml, its checksum `definition`, its `prepare` command, the other `words` of the "
              "command line, and the seeds that the sweep needed. A replay makes its fresh seeds from these.",
     .write = [](const RunConfig& config) { return config.found_by.seed ? EncodeFields(config.found_by) : Json(); },
     .read = ReadFoundBy,
     .argument = nullptr,
     .paths = [](RunConfig& config) { return PathList{&config.found_by.directory}; }},
    {.name = "args",
     .about = "The arguments of `bin`",
     .write = [](const RunConfig& config) { return JsonList(config.program.args); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->program.args, TextsOf(json)); },
     .argument = nullptr},
    {.name = "interpreter",
     .about = "The interpreter of a script",
     .write = [](const RunConfig& config) { return ListOrNull(config.program.interpreter); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->program.interpreter, TextsOf(json)); },
     .argument = nullptr,
     .is_safe = true},
    {.name = "programs",
     .about = "The programs of the nodes that have their own, as with `--node`",
     .write = WritePrograms,
     .read = ReadPrograms,
     .argument = nullptr},
    {.name = "clients",
     .about = "The programs of `--client`, and the workload program",
     .write = WriteClients,
     .read = ReadClients,
     .argument = nullptr},
    {.name = "containers",
     .about = "Each container's image, command and mounts",
     .write = WriteContainers,
     .read = ReadContainers,
     .argument = nullptr},
    {.name = "command",
     .about = "Of `gyre run`: its `directory`, `date` and `words`, the `seed` and `loads` of a shared `runner-start`, "
              "and the `machine` unless it is the plain one",
     .write = WriteCommand,
     .read = ReadCommand,
     .argument = nullptr},
    {.name = "docker",
     .about = "With `--docker`: the `digest` and `config` of each of the `images`",
     .write = WriteDocker,
     .read = ReadDocker,
     .argument = nullptr},
    {.name = "test",
     .about = "The `--client` that is the run's only test",
     .write = WriteTest,
     .read = ReadTest,
     .argument = nullptr},
    {.name = "upgrade-from",
     .about = "The old versions of its `nodes`",
     .write = WriteOldNodes,
     .read = ReadOldNodes,
     .argument =
         [](const RunConfig& config) { return config.old_nodes.empty() ? "" : config.provenance.upgrade_from; }},
    {.name = "serve",
     .about = "True if the nodes are servers. `bin` and `args` then have the command, with its placeholders.",
     .write = [](const RunConfig& config) { return HasNode(config, &NodeTraits::listens) ? Json(true) : Json(); },
     .read = ReadServe,
     .argument = nullptr},
    {.name = "services",
     .about = "Each service's `rank` in the order of starts, whether it `restarts`, and the program of its `setup`",
     .write = WriteServices,
     .read = ReadServices,
     .argument = nullptr},
    {.name = "keeps-clients",
     .about = "True if the workload program keeps its clients",
     .write = [](const RunConfig& config) { return config.keeps_clients ? Json(true) : Json(); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->keeps_clients, json == Json(true)); },
     .argument = nullptr},
    {.name = "has-trials",
     .about = "True if the checker is `serial`",
     .write = [](const RunConfig& config) { return config.has_trials ? Json(true) : Json(); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->has_trials, json == Json(true)); },
     .argument = nullptr},
    {.name = "workload-program",
     .about = "The protocol's `version`, the `typed` argument of `-w`, the program's `node`, the `nodes` of its "
              "clients (empty: all), its `directory`, and the `hidden` directories that appear empty",
     .write = WriteWorkloadProgram,
     .read = ReadWorkloadProgram,
     .argument = nullptr},
    {.name = "properties",
     .about = "The program's `typed` command, `directory`, `bin`, `args` and `interpreter`, and in `env` the "
              "variables that were typed before it",
     .write = WriteProperties,
     .read = ReadProperties,
     .argument = [](const RunConfig& config) { return config.provenance.properties; },
     .paths =
         [](RunConfig& config) { return config.properties ? PathList{&config.properties->directory} : PathList(); }},
    {.name = "client-place",
     .about = "The `typed` commands of `--client`, their `directory`, and the `hidden` directories",
     .write = WriteClientPlace,
     .read = ReadClientPlace,
     .argument = nullptr},
    {.name = "compose",
     .about = "The Compose files",
     .write = [](const RunConfig& config) { return ListOrNull(config.provenance.compose); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->provenance.compose, TextsOf(json)); },
     .argument = nullptr,
     .paths = [](RunConfig& config) { return PathsIn({&config.provenance.compose}); },
     .is_safe = true,
     .is_read_first = true},
    {.name = "files",
     .about = "The paths of `--files`",
     .write = [](const RunConfig& config) { return ListOrNull(config.files); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->files, TextsOf(json)); },
     .argument = FilesArgumentOf,
     .paths = [](RunConfig& config) { return PathsIn({&config.files}); },
     .is_safe = true},
    {.name = "directory",
     .about = "With `--files .`: the directory in which nodes start",
     .write = [](const RunConfig& config) { return StringOrNull(config.directory); },
     .read = [](const Json& json, RunConfig* config) { return ReadString(json, &config->directory); },
     .argument = nullptr,
     .paths = [](RunConfig& config) { return PathList{&config.directory}; },
     .is_safe = true},
    {.name = "project",
     .about = "The root of the checkout",
     .write = [](const RunConfig& config) { return StringOrNull(config.project); },
     .read = [](const Json& json, RunConfig* config) { return ReadString(json, &config->project); },
     .argument = nullptr,
     .paths = [](RunConfig& config) { return PathList{&config.project}; },
     .is_safe = true},
    {.name = "operations",
     .about = "The saved operations",
     .write = WriteScript,
     .read = ReadScript,
     .argument = nullptr},
    {.name = "overrides",
     .about = "The forced decisions, as in decisions.jsonl",
     .write = WriteOverrides,
     .read = ReadOverrides,
     .argument = nullptr,
     .is_safe = true},
    {.name = "faults",
     .about = "The injected faults, as in a fault file",
     .write = WriteFaults,
     .read = ReadFaults,
     .argument = [](const RunConfig& config) { return config.provenance.faults_file; },
     .is_safe = true},
    {.name = "slow-periods",
     .about = "The start and end of each slowdown of clients for a long outage. `time-limit` includes these periods.",
     .write = WritePaceChanges,
     .read = ReadPaceChanges,
     .argument = nullptr,
     .is_safe = true},
    {.name = "varied",
     .about = "True if the seed drew options, as `s7` does",
     .write = [](const RunConfig& config) { return config.is_varied ? Json(true) : Json(); },
     .read = [](const Json& json, RunConfig* config) { return Assign(&config->is_varied, json == Json(true)); },
     .argument = nullptr},
    {.name = "start-seed",
     .about = "In a variant or a fresh seed: the seed that decided everything until the setup was complete. Such a "
              "run has no `gyre test` command.",
     .write = [](const RunConfig& config) { return config.start_seed ? Json(*config.start_seed) : Json(); },
     .read = ReadStartSeed,
     .argument = nullptr,
     .is_safe = true},
    {.name = "episodes",
     .about = "A hash of the faults that the run chose, which shows whether a search has changed them",
     .write = [](const RunConfig& config) { return StringOrNull(config.provenance.episodes_digest); },
     .read = [](const Json& json, RunConfig* config) { return ReadString(json, &config->provenance.episodes_digest); },
     .argument = nullptr,
     .is_safe = true},
    {.name = "stack",
     .about = "The `files`, `variables` and image `archives` from which the nodes were read",
     .write = WriteStackInputs,
     .read = ReadStackInputs,
     .argument = nullptr,
     .paths = [](RunConfig& config) { return PathsIn({&config.provenance.archives, &config.input_files}); },
     .is_read_first = true},
    {.name = "relocation",
     .about = "In the replay of a moved run: the `shown` and the `real` directories, and the user",
     .write = WriteRelocation,
     .read = ReadRelocation,
     .argument = nullptr,
     .is_safe = true},
    {.name = "pack",
     .about = "The directory of the pack whose files the run used",
     .write = [](const RunConfig& config) { return StringOrNull(config.pack); },
     .read = [](const Json& json, RunConfig* config) { return ReadString(json, &config->pack); },
     .argument = nullptr,
     .is_safe = true},
};

}  // namespace

absl::Span<const ConfigField> ConfigFields() { return kConfigFields; }

PathList PathsOfFields(RunConfig& config) {
  PathList paths;
  for (const ConfigField& field : kConfigFields) {
    for (std::string* path : field.paths(config)) paths.push_back(path);
  }
  return paths;
}

}  // namespace gyre
