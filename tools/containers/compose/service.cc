#include "tools/containers/compose/service.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

template <std::string Service::* kMember>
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
        file.is_required = ReadBool("required", *required, part.remarks);
      if (const Yaml* format = item.Find("format")) {
        part.remarks->Refuse(
            format->place,
            "env_file does not support format: remove it, and put values that contain $ in single quotes.");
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
        part.Refuse(
            Concat(kSpared, " takes ", absl::StrJoin(kKinds, ", "), ", not \"", EscapeForTerminal(kind), "\"."));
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
    {"privileged", CheckPrivileges},
    {"provider", RefuseExtension},
    {"read_only", ReadReadOnly},
    {"restart", ReadRestart},
    {"scale", ReadReplicas},
    {"secrets", ReadFiles},
    {"shm_size", ReadShmSize},
    {"stop_grace_period", ReadStopGracePeriod},
    {"stop_signal", ReadStopSignal},
    {"sysctls", ReadSysctls},
    {"tmpfs", ReadTmpfs},
    {"ulimits", ReadUlimits},
    {"use_api_socket", CheckPrivileges},
    {"user", ReadAs<&Service::user>},
    {"userns_mode", CheckNamespace},
    {"uts", CheckNamespace},
    {"volumes", ReadVolumes},
    {"volumes_from", RefuseVolumesFrom},
    {"working_dir", ReadAs<&Service::directory>},
};

// Keys that change nothing in a run, and keys that were handled earlier (extends, profiles). Computing takes no virtual
// time.
constexpr std::string_view kIgnored[] = {"annotations",      "attach",         "cgroup_parent",
                                         "cpu_count",        "cpu_percent",    "cpu_period",
                                         "cpu_rt_period",    "cpu_rt_runtime", "cpu_shares",
                                         "credential_spec",  "develop",        "device_cgroup_rules",
                                         "expose",           "extends",        "init",
                                         "isolation",        "label_file",     "logging",
                                         "mem_reservation",  "mem_swappiness", "memswap_limit",
                                         "oom_kill_disable", "oom_score_adj",  "pre_stop",
                                         "profiles",         "pull_policy",    "pull_refresh_after"};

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

}  // namespace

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
