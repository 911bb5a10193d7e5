#include "tools/containers/engine/create_request.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/faults/some_nodes.h"
#include "sim/init/runtime_line.h"
#include "tools/base/signal_name.h"
#include "tools/containers/compose/node.h"
#include "tools/containers/images/reference.h"

namespace gyre::docker {
namespace {

// The fields of HostConfig that a key of a compose service reads, checks or reports.
constexpr std::pair<std::string_view, std::string_view> kComposeKeys[] = {{"BlkioWeight", "blkio_config"},
                                                                          {"CapAdd", "cap_add"},
                                                                          {"CapDrop", "cap_drop"},
                                                                          {"CgroupnsMode", "cgroup"},
                                                                          {"CpuQuota", "cpu_quota"},
                                                                          {"CpusetCpus", "cpuset"},
                                                                          {"DeviceRequests", "gpus"},
                                                                          {"Devices", "devices"},
                                                                          {"Dns", "dns"},
                                                                          {"DnsOptions", "dns_opt"},
                                                                          {"DnsSearch", "dns_search"},
                                                                          {"GroupAdd", "group_add"},
                                                                          {"IpcMode", "ipc"},
                                                                          {"Memory", "mem_limit"},
                                                                          {"PidMode", "pid"},
                                                                          {"PidsLimit", "pids_limit"},
                                                                          {"Privileged", "privileged"},
                                                                          {"ReadonlyRootfs", "read_only"},
                                                                          {"Runtime", "runtime"},
                                                                          {"SecurityOpt", "security_opt"},
                                                                          {"ShmSize", "shm_size"},
                                                                          {"StorageOpt", "storage_opt"},
                                                                          {"Sysctls", "sysctls"},
                                                                          {"UTSMode", "uts"},
                                                                          {"UsernsMode", "userns_mode"},
                                                                          {"VolumesFrom", "volumes_from"}};

// The other fields that the engine reads, and then the fields that cannot affect a run.
constexpr char kKnownFields[] =
    "AttachStderr AttachStdin AttachStdout AutoRemove Binds Cmd Domainname Entrypoint Env ExposedPorts ExtraHosts "
    "Healthcheck HostConfig Hostname Image Init Labels Links Mounts Name NanoCpus NetworkDisabled NetworkMode "
    "NetworkingConfig OpenStdin Platform PortBindings PublishAllPorts RestartPolicy StdinOnce StopSignal StopTimeout "
    "Tmpfs Tty Ulimits User Volumes WorkingDir "
    "Annotations ArgsEscaped CgroupParent ConsoleSize ContainerIDFile CpuCount CpuPercent CpuPeriod CpuShares "
    "Isolation LogConfig MemoryReservation MemorySwap MemorySwappiness OomKillDisable OomScoreAdj";

void NoteUnknownFields(const Json& object, EngineState* engine) {
  WordList known = absl::StrSplit(kKnownFields, ' ');
  for (const auto& [field, key] : kComposeKeys) known.emplace_back(field);
  for (const auto& [name, value] : object.is_object() ? object.AsObject() : Json::Object()) {
    const auto is_this = [&name = name](const std::string& each) { return absl::EqualsIgnoreCase(each, name); };
    if (IsUnused(value) || std::ranges::any_of(known, is_this)) continue;
    engine->Note(Concat("gyre ignores the container option ", name, "."));
  }
}

Json ComposeKeysOf(const Json& request) {
  const Json& host = Field(request, "HostConfig");
  Json keys = Json::ObjectOf({{"image", TextField(request, "Image")}});
  for (const auto& [field, key] : kComposeKeys) {
    if (!IsUnused(Field(host, field))) keys.Set(key, Field(host, field));
  }
  if (!TextField(request, "Platform").empty()) keys.Set("platform", TextField(request, "Platform"));
  if (const int64_t cpus = IntField(host, "NanoCpus"); cpus > 0) keys.Set("cpus", static_cast<double>(cpus) / 1e9);
  Json ulimits = Json::Object();
  for (const Json& each : ListField(host, "Ulimits")) {
    ulimits.Set(TextField(each, "Name"),
                Json::ObjectOf({{"soft", IntField(each, "Soft")}, {"hard", IntField(each, "Hard")}}));
  }
  keys.Set("ulimits", std::move(ulimits));
  WordList tmpfs;
  for (const auto& [path, options] : MapField(host, "Tmpfs")) {
    tmpfs.push_back(IsUnused(options) || !options.is_string() ? path : Concat(path, ":", options.AsString()));
  }
  keys.Set("tmpfs", ListOf(tmpfs));
  return keys;
}

void ReadHealthcheck(const Json& check, compose::ServiceHealth* health) {
  const WordList test = WordsField(check, "Test");
  health->is_disabled = !test.empty() && test[0] == "NONE";
  health->is_for_shell = !test.empty() && test[0] == "CMD-SHELL";
  if (!test.empty()) health->command.assign(test.begin() + 1, test.end());
  // A shorter interval would keep the container busy with its checks. Docker has the same minimum.
  const auto time = [&](const char* name) {
    const int64_t ns = IntField(check, name);
    return ns <= 0 ? Duration() : std::clamp(Duration(ns), Milliseconds(1), kYear);
  };
  health->interval = time("Interval");
  health->timeout = time("Timeout");
  health->start_period = time("StartPeriod");
  health->start_interval = time("StartInterval");
  health->retries = static_cast<uint32_t>(IntField(check, "Retries"));
}

void ReadProcess(const Json& request, const std::string& id, compose::Service* service) {
  if (!Field(request, "Entrypoint").is_null()) service->entrypoint = WordsField(request, "Entrypoint");
  service->command = WordsField(request, "Cmd");
  for (const std::string& variable : WordsField(request, "Env")) {
    const size_t equals = variable.find('=');
    if (equals == std::string::npos) continue;
    service->environment.emplace_back(variable.substr(0, equals), variable.substr(equals + 1));
  }
  service->host_name = TextField(request, "Hostname").empty() ? id.substr(0, 12) : TextField(request, "Hostname");
  service->user = TextField(request, "User");
  service->directory = TextField(request, "WorkingDir");
  service->stop_signal = ParseSignal(TextField(request, "StopSignal"));
  if (const int64_t seconds = IntField(request, "StopTimeout"); Field(request, "StopTimeout").is_int()) {
    service->stop_grace_period = seconds < 0 ? kYear : Seconds(std::min<int64_t>(seconds, UINT32_MAX));
  }
  ReadHealthcheck(Field(request, "Healthcheck"), &service->health);
}

// Binds and Volumes, in the form of the newer Mounts.
Json::Array MountRequestsOf(const Json& request) {
  const Json& host = Field(request, "HostConfig");
  Json::Array mounts;
  for (const auto& [path, unused] : MapField(request, "Volumes")) {
    mounts.push_back(Json::ObjectOf({{"Type", "volume"}, {"Target", path}}));
  }
  for (const std::string& bind : WordsField(host, "Binds")) {
    WordList parts = absl::StrSplit(bind, ':');
    if (parts.size() == 1) parts.insert(parts.begin(), "");
    parts.resize(3);
    mounts.push_back(Json::ObjectOf({{"Type", parts[0].starts_with('/') ? "bind" : "volume"},
                                     {"Source", parts[0]},
                                     {"Target", parts[1]},
                                     {"ReadOnly", absl::StrContains(Concat(",", parts[2], ","), ",ro,")},
                                     {"BindOptions", Json::ObjectOf({{"CreateMountpoint", true}})}}));
  }
  mounts.insert(mounts.end(), ListField(host, "Mounts").begin(), ListField(host, "Mounts").end());
  return mounts;
}

absl::StatusOr<Mount> ReadMount(const Json& wanted, EngineState* engine, DockerContainer* container) {
  const std::string type = TextField(wanted, "Type");
  const std::string source = TextField(wanted, "Source");
  Mount mount = {.target = compose::NormalPath(TextField(wanted, "Target")),
                 .read_only = BoolField(wanted, "ReadOnly")};
  if (!TextField(wanted, "Target").starts_with('/') || mount.target == "/") {
    return absl::InvalidArgumentError(Concat("invalid mount path: '", TextField(wanted, "Target"), "'"));
  }
  if (type == "tmpfs") {
    const Json& options = Field(wanted, "TmpfsOptions");
    mount.kind = Mount::Kind::kMemory;
    mount.no_exec = std::ranges::count(ListField(options, "Options"), Json(ListOf({"exec"}))) == 0;
    mount.size_bytes = static_cast<uint64_t>(std::max<int64_t>(IntField(options, "SizeBytes"), 0));
    if (IntField(options, "Mode") > 0) mount.mode = IntField(options, "Mode") & 07777;
  } else if (type == "bind") {
    const absl::StatusOr<std::string> found = engine->bind_sources.Find(compose::NormalPath(source));
    if (found.ok()) mount = {Mount::Kind::kFiles, *found, mount.target, mount.read_only};
    if (!found.ok() && !absl::IsNotFound(found.status())) return found.status();
    if (!found.ok() && !BoolField(Field(wanted, "BindOptions"), "CreateMountpoint")) {
      return absl::InvalidArgumentError(Concat("bind source path does not exist: ", source));
    }
    // Docker creates the missing directory, and all containers that mount it share it.
    if (!found.ok()) mount.source = compose::NormalPath(source);
    if (!mount.read_only) container->writable_binds.push_back(mount);
  } else if (type != "volume") {
    return absl::UnimplementedError(Concat("Mounts of the type \"", type, "\" are not supported."));
  } else if (!source.empty()) {
    mount.source = engine->UseVolume(source).key;
    mount.subpath = compose::NormalPath(TextField(Field(wanted, "VolumeOptions"), "Subpath")).substr(1);
    container->volumes.push_back(source);
  }
  std::erase_if(container->mounts, [&](const Json& each) { return TextField(each, "Destination") == mount.target; });
  container->mounts.push_back(Json::ObjectOf({{"Type", type},
                                              {type == "volume" ? "Name" : "Source", source},
                                              {"Destination", mount.target},
                                              {"Mode", mount.read_only ? "ro" : ""},
                                              {"RW", !mount.read_only}}));
  return mount;
}

// The compose reader's messages begin with a line and a column, which a request does not have.
std::string WithoutPlace(const std::string& name, absl::string_view message) {
  return Concat("Container ", name, message.substr(message.find(": ")));
}

absl::Status BuildNode(EngineState* engine, DockerContainer* container) {
  const Json& request = container->request;
  const std::string& name = container->spec.name;
  const compose::Place place = {.file = "request", .directory = std::make_shared<std::string>("/")};
  const absl::StatusOr<std::vector<compose::Yaml>> keys = compose::ParseYaml(place, ComposeKeysOf(request).Dump());
  if (!keys.ok()) return absl::InvalidArgumentError(WithoutPlace(name, keys.status().message()));
  compose::Remarks remarks;
  compose::Service service = compose::ReadService({name, place, keys->front()}, &remarks);
  if (!remarks.ok()) return absl::UnimplementedError(WithoutPlace(name, remarks.error().message()));
  ReadProcess(request, container->id, &service);
  for (const Json& wanted : MountRequestsOf(request)) {
    const absl::StatusOr<Mount> mount = ReadMount(wanted, engine, container);
    if (!mount.ok()) return mount.status();
    // docker-py lists the target of each bind and tmpfs in Volumes too.
    const auto is_same = [&](const compose::ServiceVolume& each) { return each.mount.target == mount->target; };
    if (!TextField(wanted, "Source").empty() || std::ranges::none_of(service.volumes, is_same)) {
      service.volumes.push_back({*mount, false, place});
    }
  }
  const absl::StatusOr<std::string> root = engine->options.find_root(container->image);
  if (!root.ok()) return absl::ResourceExhaustedError(root.status().message());
  container->image.root = *root;
  ContainerNode node = compose::MakeNode(name, service, container->image, {}, {}, &remarks);
  if (!remarks.ok()) return absl::InvalidArgumentError(WithoutPlace(name, remarks.error().message()));
  for (const std::string& note : remarks.notes()) engine->Note(WithoutPlace(name, note));
  node.container.is_of_engine = true;
  node.container.network.domain_name = TextField(request, "Domainname");
  container->spec.program = std::move(node.program);
  container->spec.container = std::move(node.container);
  container->spec.limits = engine->options.limits;
  // The init sends a copy within one step, and escapes at most double its size.
  container->spec.limits.output_bytes = 3 * kMaxArchiveBytes;
  return absl::OkStatus();
}

bool ParsePort(absl::string_view text, uint16_t* port) {
  uint32_t number = 0;
  if (!absl::SimpleAtoi(text, &number) || number > UINT16_MAX) return false;
  *port = static_cast<uint16_t>(number);
  return true;
}

absl::Status AddPort(const std::string& name, const Json& bindings, DockerContainer* container) {
  const std::pair<std::string, std::string> parts = absl::StrSplit(absl::AsciiStrToLower(name), '/');
  uint16_t inner = 0;
  if (!ParsePort(parts.first, &inner) || inner == 0)
    return absl::InvalidArgumentError(Concat("invalid port \"", name, "\""));
  if (parts.second == "sctp") return absl::UnimplementedError("SCTP ports are not supported.");
  std::vector<PortBinding>& all = container->ports[Concat(inner, parts.second == "udp" ? "/udp" : "/tcp")];
  for (const Json& each : bindings.is_array() ? bindings.AsArray() : Json::Array()) {
    const std::pair<std::string, std::string> range = absl::StrSplit(TextField(each, "HostPort"), '-');
    PortBinding& binding = all.emplace_back(PortBinding{TextField(each, "HostIp")});
    if (range.first.empty()) continue;
    if (!ParsePort(range.first, &binding.first) ||
        !ParsePort(range.second.empty() ? range.first : range.second, &binding.last)) {
      return absl::InvalidArgumentError(Concat("invalid port specification: \"", TextField(each, "HostPort"), "\""));
    }
  }
  return absl::OkStatus();
}

absl::Status ReadPorts(DockerContainer* container) {
  const Json& host = Field(container->request, "HostConfig");
  const Json image = Field(ParseJson(container->image.description).value_or(Json()), "config");
  absl::Status status;
  for (const auto& [name, bindings] : MapField(host, "PortBindings")) status.Update(AddPort(name, bindings, container));
  for (const Json* config : {&image, &std::as_const(container->request)}) {
    for (const auto& [name, unused] : MapField(*config, "ExposedPorts")) status.Update(AddPort(name, {}, container));
  }
  for (auto& [name, bindings] : container->ports) {
    if (bindings.empty() && BoolField(host, "PublishAllPorts")) bindings.emplace_back();
  }
  return status;
}

absl::Status ReadNetworks(const EngineState& engine, DockerContainer* container) {
  std::string mode = TextField(Field(container->request, "HostConfig"), "NetworkMode");
  if (BoolField(container->request, "NetworkDisabled")) mode = "none";
  if (mode.starts_with("container:")) {
    return absl::UnimplementedError("Containers cannot share a network namespace; put them into one network instead.");
  }
  Json::Object wanted = MapField(Field(container->request, "NetworkingConfig"), "EndpointsConfig");
  const bool is_default = mode.empty() || mode == "default";
  if (!is_default || wanted.empty()) wanted.emplace_back(is_default ? "bridge" : mode, Json());
  for (const auto& [name, settings] : wanted) {
    const absl::StatusOr<const DockerNetwork*> network = engine.FindNetwork(name);
    if (!network.ok()) return network.status();
    if (absl::Status joined = JoinNetwork(**network, settings, container); !joined.ok()) return joined;
  }
  container->spec.container->network.is_isolated = mode == "none";
  return absl::OkStatus();
}

// Reports and faults need a name that is the same in each seed. Clients usually choose none.
std::string NodeNameFor(const EngineState& engine, const std::string& name, const std::string& image) {
  if (!name.empty() && engine.options.is_free_name(name)) return name;
  std::string stem = WholeName(image);
  stem = stem.substr(stem.rfind('/') + 1, 50);
  stem = stem.substr(0, stem.find(':'));
  if (!engine.options.is_free_name(Concat(stem, "-0")) || !DigestDigits(image).empty()) stem = "container";
  std::string unique = stem;
  for (int count = 2; !engine.options.is_free_name(unique); ++count) unique = Concat(stem, "-", count);
  return unique;
}

}  // namespace

absl::Status JoinNetwork(const DockerNetwork& network, const Json& settings, DockerContainer* container) {
  if (network.name == "host") {
    return absl::UnimplementedError("A container cannot use the host's network; publish its ports instead.");
  }
  if (!TextField(Field(settings, "IPAMConfig"), "IPv4Address").empty()) {
    return absl::UnimplementedError("A container cannot have a fixed address; give it a network alias instead.");
  }
  WordList& aliases = container->aliases[network.id];
  for (const std::string& alias : WordsField(settings, "Aliases")) aliases.push_back(alias);
  return absl::OkStatus();
}

absl::StatusOr<ContainerPtr> ReadCreateRequest(const Json& request, const std::string& name, EngineState* engine) {
  const std::string reference = TextField(request, "Image");
  if (reference.empty()) return absl::InvalidArgumentError("config cannot be empty in order to create a container");
  absl::StatusOr<Image> image = engine->FindImage(reference);
  if (absl::IsNotFound(image.status())) {
    return absl::NotFoundError(Concat(image.status().message(), ". ", engine->RefuseMissingImage(reference)));
  }
  if (!image.ok()) return image.status();
  auto container = std::make_shared<DockerContainer>();
  container->id = engine->NewId();
  container->request = request;
  container->image = *std::move(image);
  container->created_at = engine->RealTime();
  container->spec.name = NodeNameFor(*engine, name, reference);
  container->name = name.empty() ? Concat(container->spec.name, "_", container->id.substr(0, 6)) : name;
  container->spec.container.emplace();
  absl::Status status = ReadPorts(container.get());
  if (!IsRyuk(reference)) {
    container->node = static_cast<uint32_t>(engine->by_node.size());
    NoteUnknownFields(request, engine);
    NoteUnknownFields(Field(request, "HostConfig"), engine);
    if (status.ok()) status = BuildNode(engine, container.get());
  }
  if (status.ok()) status = ReadNetworks(*engine, container.get());
  if (!status.ok()) return status;
  return container;
}

}  // namespace gyre::docker
