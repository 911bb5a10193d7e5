// The readers of single keys of a service, and what they share.
#pragma once

#include <string>
#include <string_view>

#include "tools/containers/compose/service.h"

namespace gyre::compose {

// One service that is being read. Borrows everything.
struct ServicePart {
  std::string_view key;
  const Yaml& value;
  Service* service;
  Remarks* remarks;

  void Refuse(std::string_view sentence) const { remarks->Refuse(value.place, sentence); }
};

// health.cc
void ReadHealth(const ServicePart& part);

// lifetime.cc
// Does nothing if `service` already depends on the same service.
void AddDependency(ServiceDependency dependency, Service* service);
void ReadDependencies(const ServicePart& part);
void ReadDeploy(const ServicePart& part);
void ReadLinks(const ServicePart& part);
void ReadPostStart(const ServicePart& part);
void ReadReplicas(const ServicePart& part);
void ReadRestart(const ServicePart& part);
void ReadStopGracePeriod(const ServicePart& part);
void ReadStopSignal(const ServicePart& part);

// service_limits.cc
// "256m" or "1.5gb", in bytes.
uint64_t ReadBytes(std::string_view name, const Yaml& value, Remarks* remarks);
void ReadCpus(const ServicePart& part);
void ReadMemoryLimit(const ServicePart& part);
void ReadPidsLimit(const ServicePart& part);
void ReadReadOnly(const ServicePart& part);
// The part's value is that of deploy.resources.
void ReadResources(const ServicePart& part);
void ReadShmSize(const ServicePart& part);
void ReadSysctls(const ServicePart& part);
void ReadUlimits(const ServicePart& part);

// networks.cc
// IPv4, in host order.
std::optional<uint32_t> ParseAddress(const std::string& text);
std::string ShowAddress(uint32_t address);
void ReadDomainName(const ServicePart& part);
void ReadExtraHosts(const ServicePart& part);
void ReadNetworkMode(const ServicePart& part);
void ReadNetworks(const ServicePart& part);
void ReadPorts(const ServicePart& part);

// refusals.cc
void CheckDevices(const ServicePart& part);
void CheckNamespace(const ServicePart& part);
void CheckNetworkMode(const ServicePart& part);
void CheckPlatform(const ServicePart& part);
void CheckPrivileges(const ServicePart& part);
void RefuseExtension(const ServicePart& part);
void RefusePreStart(const ServicePart& part);
void RefuseVolumesFrom(const ServicePart& part);

// volumes.cc
void ReadFiles(const ServicePart& part);
// Reads the options of a tmpfs, such as "size=64m,mode=1770,uid=999".
void ReadMemoryOptions(const std::string& options, const Place& place, Mount* mount, Remarks* remarks);
void ReadTmpfs(const ServicePart& part);
void ReadVolumes(const ServicePart& part);

}  // namespace gyre::compose
