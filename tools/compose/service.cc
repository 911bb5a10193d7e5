#include "tools/compose/service.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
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
    {"models", RefuseExtension},
    {"network_mode", ReadNetworkMode},
    {"networks", ReadNetworks},
    {"pid", CheckNamespace},
    {"platform", CheckPlatform},
    {"ports", ReadPorts},
    {"post_start", ReadPostStart},
    {"pre_start", RefusePreStart},
    {"privileged", CheckRights},
    {"provider", RefuseExtension},
    {"restart", ReadRestart},
    {"scale", ReadReplicas},
    {"secrets", ReadFiles},
    {"tmpfs", ReadTmpfs},
    {"use_api_socket", CheckRights},
    {"user", ReadAs<&Service::user>},
    {"userns_mode", CheckNamespace},
    {"uts", CheckNamespace},
    {"volumes", ReadVolumes},
    {"volumes_from", RefuseVolumesFrom},
    {"working_dir", ReadAs<&Service::directory>},
};

// Keys that change nothing in a run, and those that are followed before (extends, profiles).
constexpr std::string_view kIgnored[] = {"annotations",
                                         "attach",
                                         "blkio_config",
                                         "cap_add",
                                         "cap_drop",
                                         "cgroup_parent",
                                         "cpu_count",
                                         "cpu_percent",
                                         "cpu_period",
                                         "cpu_quota",
                                         "cpu_rt_period",
                                         "cpu_rt_runtime",
                                         "cpu_shares",
                                         "cpus",
                                         "cpuset",
                                         "credential_spec",
                                         "develop",
                                         "device_cgroup_rules",
                                         "dns",
                                         "dns_opt",
                                         "dns_search",
                                         "expose",
                                         "extends",
                                         "external_links",
                                         "init",
                                         "isolation",
                                         "label_file",
                                         "logging",
                                         "mac_address",
                                         "mem_limit",
                                         "mem_reservation",
                                         "mem_swappiness",
                                         "memswap_limit",
                                         "oom_kill_disable",
                                         "oom_score_adj",
                                         "pids_limit",
                                         "pre_stop",
                                         "profiles",
                                         "pull_policy",
                                         "pull_refresh_after",
                                         "read_only",
                                         "runtime",
                                         "security_opt",
                                         "shm_size",
                                         "stdin_open",
                                         "stop_grace_period",
                                         "stop_signal",
                                         "storage_opt",
                                         "sysctls",
                                         "tty",
                                         "ulimits"};

void RefuseUnknown(const Yaml::Member& member, Remarks* remarks) {
  Texts known(std::begin(kIgnored), std::end(kIgnored));
  for (const Key& key : kKeys) known.emplace_back(key.name);
  RefuseKey(member, known, "a service", remarks);
}

}  // namespace

Service ReadService(const Yaml::Member& member, Remarks* remarks) {
  Service service = {.name = member.name, .place = member.place};
  for (const Yaml::Member& each : member.value.members) {
    const auto has_name = [&](const Key& key) { return key.name == each.name; };
    const auto key = std::find_if(std::begin(kKeys), std::end(kKeys), has_name);
    if (key != std::end(kKeys) && !each.value.is_null()) {
      key->read({.key = key->name, .value = each.value, .service = &service, .remarks = remarks});
    } else if (key == std::end(kKeys) && !each.name.starts_with("x-") &&
               std::find(std::begin(kIgnored), std::end(kIgnored), each.name) == std::end(kIgnored)) {
      RefuseUnknown(each, remarks);
    }
  }
  for (const ServiceLink& link : service.links) AddDependency({.service = link.service, .place = link.place}, &service);
  if (service.image.empty() && !service.is_built && remarks->ok()) {
    remarks->Refuse(member.place, Concat("the service ", EscapeForTerminal(member.name), " has no image."));
  }
  return service;
}

}  // namespace gyre::compose
