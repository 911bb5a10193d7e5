// Service: one service of a compose file. Plain values. Paths on this machine are absolute.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/nodes/container.h"
#include "tools/containers/compose/fields.h"

namespace gyre::compose {

// A file with variables (env_file).
struct VariableFile {
  std::string path = {};
  bool is_required = true;
  Place place = {};
};

// Overrides the image's health check. Unset fields keep the image's values.
struct ServiceHealth {
  bool is_disabled = false;
  Texts command = {};
  bool is_for_shell = false;  // the image's shell runs it
  std::optional<Duration> interval, timeout, start_period, start_interval;
  std::optional<uint32_t> retries;
};

struct ServiceDependency {
  std::string service = {};
  Dependency::Until until = Dependency::Until::kStarted;
  bool is_required = true;
  Place place = {};
};

// An additional name for another service (links).
struct ServiceLink {
  std::string service = {};
  std::string name = {};
  Place place = {};
};

// A command that runs once the service's program has started.
struct ServiceHook {
  Texts command = {};
  std::string user = {};  // empty: the service's
  Place place = {};
};

struct ServiceNetwork {
  std::string name = {};
  uint32_t address = 0;  // IPv4, in host order; 0: any
  Texts aliases = {};
  Place place = {};
};

// A name that the service has for an address (extra_hosts).
struct ServiceHost {
  std::string name = {};
  uint32_t address = 0;  // IPv4, in host order; 0: none, such as host-gateway
  Place place = {};
};

struct ServiceVolume {
  Mount mount = {};
  bool is_named = false;  // refers to the top-level `volumes`
  Place place = {};
};

// A file that several services may have (secrets, configs).
struct ServiceFile {
  std::string name = {};  // a key of the top-level `secrets` or `configs`
  bool is_secret = false;
  std::string target = {};
  Place place = {};
  // Docker applies these only to a file that it writes itself, and not to one that it mounts.
  std::optional<uint32_t> mode = {};
  uint32_t user = 0;
  uint32_t group = 0;
};

struct Service {
  std::string name = {};
  Place place = {};
  std::string image = {};  // empty: the image is built, and has Docker's default name
  Place image_place = {};  // the location of `image`, or of `build`
  bool is_built = false;
  std::optional<Texts> entrypoint = {};
  Texts command = {};
  Pairs environment = {};
  std::vector<VariableFile> env_files = {};
  std::string host_name = {};
  std::string user = {};
  Texts groups = {};  // supplementary groups, by name or id
  std::string directory = {};
  Texts names = {};
  std::vector<ServiceNetwork> networks = {};
  ContainerNetwork network = {};
  std::vector<ServiceHost> hosts = {};
  std::vector<ServiceVolume> volumes = {};
  std::vector<ServiceFile> files = {};
  ContainerLimits limits = {};
  ServiceHealth health = {};
  std::vector<ServiceDependency> after = {};
  std::vector<ServiceLink> links = {};
  Restart restart = {};
  std::optional<uint32_t> stop_signal = {};  // nullopt: the image's
  Duration stop_grace_period = GracefulStop().grace_period;
  std::vector<ServiceHook> after_start = {};
  Texts spared_from = {};
  uint32_t replicas = 1;
};

Service ReadService(const Yaml::Member& member, Remarks* remarks);

}  // namespace gyre::compose
