#include "tools/run/container_json.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/base/concat.h"
#include "tools/base/json_fields.h"

namespace gyre {

constexpr const char* kMountKinds[] = {"files", "volume", "memory", "text"};
constexpr const char* kAwaitedStates[] = {"started", "healthy", "completed"};
constexpr const char* kRestartPolicies[] = {"never", "on-failure", "always"};
static const auto& NamesOfValues(Mount::Kind) { return kMountKinds; }
static const auto& NamesOfValues(Dependency::Until) { return kAwaitedStates; }
static const auto& NamesOfValues(Restart::When) { return kRestartPolicies; }

static void ListFields(User& of, auto visit) {
  visit("id", of.id), visit("group", of.group), visit("home", of.home), visit("groups", of.groups);
}

static void ListFields(Mount& of, auto visit) {
  visit("kind", of.kind), visit("target", of.target), visit("source", of.source), visit("read-only", of.read_only);
  visit("subpath", of.subpath), visit("content", of.content), visit("mode", of.mode), visit("user", of.user);
  visit("group", of.group), visit("noexec", of.no_exec), visit("size", of.size_bytes);
}

struct StoredUlimit {
  std::string name;
  int64_t soft = 0;  // unlimited is -1, as in a compose file
  int64_t hard = 0;
};

struct StoredSysctl {
  std::string name;
  std::string value;
};

static void ListFields(StoredUlimit& of, auto visit) {
  visit("name", of.name), visit("soft", of.soft), visit("hard", of.hard);
}

static void ListFields(StoredSysctl& of, auto visit) { visit("name", of.name), visit("value", of.value); }

// The two maps are stored as lists.
static void ListFields(ContainerLimits& of, auto visit) {
  std::vector<StoredUlimit> ulimits;
  std::vector<StoredSysctl> sysctls;
  for (const auto& [name, limit] : of.ulimits) {
    ulimits.push_back({name, static_cast<int64_t>(limit.soft), static_cast<int64_t>(limit.hard)});
  }
  for (const auto& [name, value] : of.sysctls) sysctls.push_back({name, value});
  visit("memory", of.memory_bytes), visit("millicpus", of.millicpus), visit("pids", of.pids);
  visit("shm", of.shm_bytes), visit("read-only", of.read_only), visit("ulimits", ulimits), visit("sysctls", sysctls);
  // NOLINTBEGIN(clang-analyzer-cplusplus.Move): encoding leaves the lists empty, and then discards `of`
  for (const auto& [name, soft, hard] : ulimits) {
    of.ulimits[name] = {static_cast<uint64_t>(soft), static_cast<uint64_t>(hard)};
  }
  for (const auto& [name, value] : sysctls) of.sysctls[name] = value;
  // NOLINTEND(clang-analyzer-cplusplus.Move)
}

static void ListFields(HealthCheck& of, auto visit) {
  visit("command", of.command), visit("interval", of.interval), visit("timeout", of.timeout);
  visit("start-period", of.start_period), visit("start-interval", of.start_interval), visit("retries", of.retries);
}

static void ListFields(PublishedPort& of, auto visit) {
  visit("published", of.published), visit("target", of.target), visit("udp", of.is_udp);
}

static void ListFields(ContainerNetwork& of, auto visit) {
  visit("ports", of.ports), visit("domain-name", of.domain_name), visit("ipv6", of.has_ipv6);
  visit("isolated", of.is_isolated);
}

static void ListFields(Dependency& of, auto visit) { visit("node", of.node), visit("until", of.until); }

static void ListFields(Container& of, auto visit) {
  visit("image", of.image), visit("digest", of.digest), visit("directory", of.directory);
  visit("host-name", of.host_name), visit("address", of.address), visit("user", of.user), visit("names", of.names);
  visit("network", of.network), visit("limits", of.limits), visit("health", of.health);
  visit("test-commands", of.test_commands), visit("spared-from", of.spared_from), visit("mounts", of.mounts);
  visit("after", of.after), visit("after-start", of.after_start);
  visit("restart", of.restart.when), visit("most-restarts", of.restart.most);
  visit("stop-signal", of.stop.signal), visit("stop-grace-period", of.stop.grace_period);
}

Json ToJson(const Container& container) {
  std::vector<std::string_view> kept = {"image", "digest"};
  if (container.restart != Restart()) kept.insert(kept.end(), {"restart", "most-restarts"});
  if (container.stop != GracefulStop()) kept.insert(kept.end(), {"stop-signal", "stop-grace-period"});
  Json json = EncodeChangedFields(container, kept);
  if (container.user != User()) json.Set("user", EncodeChangedFields(container.user, {"id", "group", "home"}));
  Json::Array mounts;
  for (const Mount& mount : container.mounts) mounts.push_back(EncodeChangedFields(mount, {"kind", "target"}));
  if (!mounts.empty()) json.Set("mounts", std::move(mounts));
  return json;
}

absl::StatusOr<Container> ContainerFromJson(const Json& json) {
  if (!json.is_object()) return absl::InvalidArgumentError("is not an object");
  Container container;
  std::string wrong;
  if (DecodeFields(json, &container, &wrong)) {
    if (container.digest.empty()) wrong = "digest";
    if (std::ranges::count(container.after_start, std::vector<std::string>()) > 0) wrong = "after-start";
    for (const Mount& mount : container.mounts) wrong = mount.target.starts_with('/') ? wrong : "target";
    for (const auto& [name, value] : container.limits.sysctls) wrong = IsSupportedSysctl(name) ? wrong : "name";
  }
  if (!wrong.empty()) return absl::InvalidArgumentError(Concat("has an invalid '", wrong, "'"));
  return container;
}

}  // namespace gyre
