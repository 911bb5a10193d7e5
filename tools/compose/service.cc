#include "tools/compose/service.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "tools/compose/service_part.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

template <std::string Service::*kMember>
void ReadAs(const ServicePart& part) {
  part.service->*kMember = ReadText(part.key, part.value, part.remarks);
}

void ReadBuild(const ServicePart& part) {
  part.service->is_built = true;
  if (part.service->image.empty()) part.service->image_place = part.value.place;
}

void ReadContainerName(const ServicePart& part) {
  const std::string name = ReadText(part.key, part.value, part.remarks);
  if (!name.empty()) part.service->names.push_back(name);
}

void ReadEnvFiles(const ServicePart& part) {
  const std::vector<Yaml> alone = {part.value};
  for (const Yaml& item : part.value.is_list() ? part.value.items : alone) {
    VariableFile file = {.path = item.text, .place = item.place};
    if (item.is_map()) {
      CheckKeys(part.key, item, {"format", "path", "required"}, part.remarks);
      if (const Yaml* path = item.Find("path")) file.path = ReadText("path", *path, part.remarks);
      if (const Yaml* required = item.Find("required"))
        file.is_required = ReadTruth("required", *required, part.remarks);
      if (const Yaml* format = item.Find("format")) {
        part.remarks->Refuse(format->place,
                             "env_file takes no format: leave it out, and put values with $ into single quotes.");
      }
    }
    if (file.path.empty()) {
      part.Refuse("env_file takes the path of a file.");
      return;
    }
    file.path = PathAt(file.place, file.path);
    part.service->env_files.push_back(std::move(file));
  }
}

void ReadImage(const ServicePart& part) {
  part.service->image = ReadText(part.key, part.value, part.remarks);
  part.service->image_place = part.value.place;
}

void ReadLabels(const ServicePart& part) {
  constexpr std::string_view kSpared = "com.antithesis.exclude_from_faults";
  static const Texts kKinds = {"clock", "disk", "kill", "network", "pause", "stop", "throttle"};
  for (const auto& [name, value] : ReadPairs(part.key, part.value, part.remarks)) {
    if (name != kSpared) continue;
    const Texts kinds = absl::StrSplit(value.value_or(""), absl::ByAnyChar(", "), absl::SkipEmpty());
    for (const std::string& kind : kinds) {
      if (std::find(kKinds.begin(), kKinds.end(), kind) != kKinds.end()) {
        part.service->spared_from.push_back(kind);
      } else {
        part.Refuse(Concat(kSpared, " takes ", absl::StrJoin(kKinds, ", "), ", not \"", EscapeForTerminal(kind),
                           "\"."));
      }
    }
  }
}

void ReadEntrypoint(const ServicePart& part) {
  part.service->entrypoint = ReadCommand(part.key, part.value, part.remarks);
}

void ReadEnvironment(const ServicePart& part) {
  part.service->environment = ReadPairs(part.key, part.value, part.remarks);
}

void ReadGroups(const ServicePart& part) { part.service->groups = ReadTexts(part.key, part.value, part.remarks); }

void ReadWords(const ServicePart& part) { part.service->command = ReadCommand(part.key, part.value, part.remarks); }

struct Key {
  std::string_view name;
  void (*read)(const ServicePart& part);
};

constexpr Key kKeys[] = {
    {"build", ReadBuild},
    {"cgroup", CheckNamespace},
    {"command", ReadWords},
    {"configs", ReadFiles},
    {"container_name", ReadContainerName},
    {"cpus", ReadCpus},
    {"depends_on", ReadDependencies},
    {"deploy", ReadDeploy},
    {"devices", CheckDevices},
    {"domainname", ReadDomainName},
    {"entrypoint", ReadEntrypoint},
    {"env_file", ReadEnvFiles},
    {"environment", ReadEnvironment},
    {"extra_hosts", ReadExtraHosts},
    {"gpus", CheckDevices},
    {"group_add", ReadGroups},
    {"healthcheck", ReadHealth},
    {"hostname", ReadAs<&Service::host_name>},
    {"image", ReadImage},
    {"ipc", CheckNamespace},
    {"labels", ReadLabels},
    {"links", ReadLinks},
    {"mem_limit", ReadMemoryLimit},
    {"models", RefuseExtension},
    {"network_mode", ReadNetworkMode},
    {"networks", ReadNetworks},
    {"pid", CheckNamespace},
    {"pids_limit", ReadPidsLimit},
    {"platform", CheckPlatform},
    {"ports", ReadPorts},
    {"post_start", ReadPostStart},
    {"pre_start", RefusePreStart},
    {"privileged", CheckRights},
    {"provider", RefuseExtension},
    {"read_only", ReadReadOnly},
    {"restart", ReadRestart},
    {"scale", ReadReplicas},
    {"secrets", ReadFiles},
    {"shm_size", ReadShmSize},
    {"sysctls", ReadSysctls},
    {"tmpfs", ReadTmpfs},
    {"ulimits", ReadUlimits},
    {"use_api_socket", CheckRights},
    {"user", ReadAs<&Service::user>},
    {"userns_mode", CheckNamespace},
    {"uts", CheckNamespace},
    {"volumes", ReadVolumes},
    {"volumes_from", RefuseVolumesFrom},
    {"working_dir", ReadAs<&Service::directory>},
};

// Keys that change nothing in a run, and those that are followed before (extends, profiles). Computing takes no virtual
// time, and gyre never stops a container gracefully.
constexpr std::string_view kIgnored[] = {
    "annotations", "attach", "cgroup_parent", "cpu_count", "cpu_percent", "cpu_period", "cpu_rt_period",
    "cpu_rt_runtime", "cpu_shares", "credential_spec", "develop", "device_cgroup_rules", "expose", "extends", "init",
    "isolation", "label_file", "logging", "mem_reservation", "mem_swappiness", "memswap_limit", "oom_kill_disable",
    "oom_score_adj", "pre_stop", "profiles", "pull_policy", "pull_refresh_after", "stop_grace_period", "stop_signal"};

// Keys that change what a program can do under Docker, and not in a run.
struct Unapplied {
  std::string_view name;
  std::string_view instead;
};

constexpr Unapplied kUnapplied[] = {
    {"blkio_config", "disks have no speed limit"},
    {"cap_add", "containers cannot mount file systems, set the clock or trace processes"},
    {"cap_drop", "root keeps its capabilities"},
    {"cpu_quota", "use cpus instead"},
    {"cpuset", "--cpus sets the number of CPUs"},
    {"dns", "only the names of services resolve"},
    {"dns_opt", "the resolver has its default options"},
    {"dns_search", "names resolve without a search domain"},
    {"external_links", "a run has no other containers"},
    {"mac_address", "gyre chooses the address"},
    {"runtime", "gyre runs every container itself"},
    {"security_opt", "no profile or option is applied"},
    {"stdin_open", "stdin is empty"},
    {"storage_opt", "--max-files limits the disk"},
    {"tty", "programs have no terminal"},
};

bool IsSet(const Yaml& value) {
  if (value.is_text()) return value.text != "false" && !value.text.empty();
  return !value.items.empty() || !value.members.empty();
}

void RefuseUnknown(const Yaml::Member& member, Remarks* remarks) {
  Texts known(std::begin(kIgnored), std::end(kIgnored));
  for (const Key& key : kKeys) known.emplace_back(key.name);
  for (const Unapplied& key : kUnapplied) known.emplace_back(key.name);
  RefuseKey(member, known, "a service", remarks);
}

void ReadKey(const Yaml::Member& member, Service* service, Remarks* remarks) {
  const auto key = std::ranges::find(kKeys, member.name, &Key::name);
  const auto unapplied = std::ranges::find(kUnapplied, member.name, &Unapplied::name);
  if (key != std::end(kKeys)) {
    if (!member.value.is_null()) key->read({key->name, member.value, service, remarks});
  } else if (unapplied != std::end(kUnapplied)) {
    if (!IsSet(member.value)) return;
    remarks->Note(member.place, Concat("gyre ignores ", member.name, ": ", unapplied->instead, "."));
  } else if (!member.name.starts_with("x-") && std::ranges::find(kIgnored, member.name) == std::end(kIgnored)) {
    RefuseUnknown(member, remarks);
  }
}

std::string Quoted(const Yaml& value) { return Concat("\"", EscapeForTerminal(Shortened(value.text, 60)), "\""); }

// UINT64_MAX for -1, which is unlimited.
uint64_t ReadLimit(std::string_view name, const Yaml& value, Remarks* remarks) {
  int64_t limit = 0;
  if (!value.is_text() || !absl::SimpleAtoi(value.text, &limit) || limit < -1) {
    remarks->Refuse(value.place, Concat(name, " takes a whole number, or -1 for no limit, not ", Quoted(value), "."));
  }
  return static_cast<uint64_t>(limit);
}

Ulimit ReadUlimit(const Yaml::Member& member, Remarks* remarks) {
  const std::string name = Concat("the ulimit ", EscapeForTerminal(member.name));
  const bool is_pair = member.value.is_map();
  CheckKeys(name, member.value, {"hard", "soft"}, remarks);
  const Yaml* soft = is_pair ? member.value.Find("soft") : &member.value;
  const Yaml* hard = is_pair ? member.value.Find("hard") : &member.value;
  if (soft == nullptr || hard == nullptr) {
    remarks->Refuse(member.place, Concat(name, " needs both soft and hard."));
    return {};
  }
  const Ulimit limit = {ReadLimit(name, *soft, remarks), ReadLimit(name, *hard, remarks)};
  if (limit.soft > limit.hard) remarks->Refuse(member.place, Concat(name, ": soft must not be greater than hard."));
  return limit;
}

}  // namespace

uint64_t ReadBytes(std::string_view name, const Yaml& value, Remarks* remarks) {
  constexpr std::string_view kUnits = "kmgtp";
  const std::string lower = absl::AsciiStrToLower(value.text);
  absl::string_view text = lower;
  if (!absl::ConsumeSuffix(&text, "ib")) absl::ConsumeSuffix(&text, "b");
  const size_t unit = text.empty() ? std::string_view::npos : kUnits.find(text.back());
  if (unit != std::string_view::npos) text.remove_suffix(1);
  double number = -1;
  if (!absl::SimpleAtod(text, &number)) number = -1;
  const double bytes = unit == std::string_view::npos ? number : std::ldexp(number, 10 * static_cast<int>(unit + 1));
  if (bytes >= 0 && bytes < 9e18) return static_cast<uint64_t>(bytes);
  remarks->Refuse(value.place, Concat(name, " takes a size such as 256m or 1.5g, not ", Quoted(value), "."));
  return 0;
}

void ReadCpus(const ServicePart& part) {
  double cpus = 0;
  if (!absl::SimpleAtod(part.value.text, &cpus) || !(cpus >= 0 && cpus <= 1e6)) {
    return part.Refuse(Concat("cpus takes a number such as 2 or 0.5, not ", Quoted(part.value), "."));
  }
  part.service->limits.millicpus = static_cast<uint32_t>(std::lround(cpus * 1000));
}

void ReadMemoryLimit(const ServicePart& part) {
  const uint64_t bytes = part.value.text == "-1" ? 0 : ReadBytes(part.key, part.value, part.remarks);
  part.service->limits.memory_bytes = bytes;
  if (bytes == 0) return;
  part.remarks->Note(part.value.place, "programs can read the memory limit from their cgroup, but gyre does not kill a "
                                       "container that exceeds it.");
}

void ReadPidsLimit(const ServicePart& part) {
  const uint64_t pids = ReadLimit(part.key, part.value, part.remarks);
  part.service->limits.pids = pids > UINT32_MAX ? 0 : static_cast<uint32_t>(pids);
}

void ReadReadOnly(const ServicePart& part) {
  part.service->limits.read_only = ReadTruth(part.key, part.value, part.remarks);
}

void ReadResources(const ServicePart& part) {
  CheckKeys("resources", part.value, {"limits", "reservations"}, part.remarks);
  const Yaml* reservations = part.value.Find("reservations");
  if (const Yaml* devices = reservations == nullptr ? nullptr : reservations->Find("devices")) {
    part.remarks->Note(devices->place, "gyre ignores reserved devices: a run has no devices of this machine.");
  }
  const Yaml* limits = part.value.Find("limits");
  if (limits == nullptr) return;
  CheckKeys("limits", *limits, {"cpus", "memory", "pids"}, part.remarks);
  for (const auto& [name, place, value] : limits->members) {
    if (value.is_null()) continue;
    const ServicePart limit = {.key = name, .value = value, .service = part.service, .remarks = part.remarks};
    if (name == "cpus") ReadCpus(limit);
    if (name == "memory") ReadMemoryLimit(limit);
    if (name == "pids") ReadPidsLimit(limit);
  }
}

void ReadShmSize(const ServicePart& part) {
  part.service->limits.shm_bytes = ReadBytes(part.key, part.value, part.remarks);
}

void ReadSysctls(const ServicePart& part) {
  for (const auto& [name, value] : ReadPairs(part.key, part.value, part.remarks)) {
    uint32_t parsed = 0;
    if (!IsSupportedSysctl(name)) {
      part.remarks->Note(part.value.place, Concat("gyre ignores the sysctl ", EscapeForTerminal(name), "."));
    } else if (absl::SimpleAtoi(value.value_or(""), &parsed) && parsed <= UINT16_MAX) {
      part.service->limits.sysctls[name] = Concat(parsed);
    } else {
      part.Refuse(Concat("the sysctl ", name, " takes a whole number up to 65535."));
    }
  }
}

void ReadUlimits(const ServicePart& part) {
  constexpr std::string_view kApplied[] = {"memlock", "nofile", "nproc", "stack"};
  if (!part.value.is_map()) part.Refuse("ulimits takes a map, such as {nofile: 1024}.");
  for (const Yaml::Member& member : part.value.members) {
    const Ulimit limit = ReadUlimit(member, part.remarks);
    if (std::ranges::find(kApplied, member.name) == std::end(kApplied)) {
      part.remarks->Note(member.place, Concat("gyre ignores the ulimit ", EscapeForTerminal(member.name), "."));
    } else if (member.name == "nofile") {
      // Linux allows no more (fs.nr_open), and programs allocate tables of this size.
      constexpr uint64_t kMaxOpenFiles = 1 << 20;
      part.service->limits.ulimits[member.name] = {std::min(limit.soft, kMaxOpenFiles),
                                                   std::min(limit.hard, kMaxOpenFiles)};
    } else {
      part.service->limits.ulimits[member.name] = limit;
    }
  }
}

Service ReadService(const Yaml::Member& member, Remarks* remarks) {
  Service service = {.name = member.name, .place = member.place};
  // deploy overrides restart and the limits, wherever it is written.
  for (const bool is_deploy : {false, true}) {
    for (const Yaml::Member& each : member.value.members) {
      if ((each.name == "deploy") == is_deploy) ReadKey(each, &service, remarks);
    }
  }
  for (const ServiceLink& link : service.links) AddDependency({.service = link.service, .place = link.place}, &service);
  if (service.image.empty() && !service.is_built && remarks->ok()) {
    remarks->Refuse(member.place, Concat("the service ", EscapeForTerminal(member.name), " has no image."));
  }
  return service;
}

}  // namespace gyre::compose
