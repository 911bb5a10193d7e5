#include "tools/run/container_json.h"

#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tools/base/option.h"

namespace gyre {
namespace {

constexpr const char* kMounts[] = {"files", "volume", "memory", "text"};  // Mount::Kind
constexpr const char* kUntil[] = {"started", "healthy", "completed"};     // Dependency::Until
constexpr const char* kRestarts[] = {"never", "on-failure", "always"};    // Restart::When

Json ToJson(const std::vector<std::string>& texts) { return Json::Array(texts.begin(), texts.end()); }

Json ToJson(const User& user) {
  Json json = Json::ObjectOf({{"id", int64_t{user.id}}, {"group", int64_t{user.group}}, {"home", user.home}});
  Json::Array groups;
  for (const uint32_t group : user.groups) groups.emplace_back(int64_t{group});
  if (!groups.empty()) json.Set("groups", std::move(groups));
  return json;
}

Json ToJson(const Mount& mount) {
  Json json = Json::ObjectOf({{"kind", kMounts[static_cast<size_t>(mount.kind)]}, {"target", mount.target}});
  if (!mount.source.empty()) json.Set("source", mount.source);
  if (mount.read_only) json.Set("read-only", true);
  if (!mount.subpath.empty()) json.Set("subpath", mount.subpath);
  if (!mount.content.empty()) json.Set("content", mount.content);
  if (mount.mode.has_value()) json.Set("mode", int64_t{*mount.mode});
  if (mount.user != 0) json.Set("user", int64_t{mount.user});
  if (mount.group != 0) json.Set("group", int64_t{mount.group});
  if (mount.no_exec) json.Set("noexec", true);
  if (mount.size_bytes != 0) json.Set("size", static_cast<int64_t>(mount.size_bytes));
  return json;
}

Json ToJson(const ContainerLimits& limits) {
  Json::Array ulimits, sysctls;
  for (const auto& [name, limit] : limits.ulimits) {  // unlimited is -1, as in a compose file
    ulimits.push_back(Json::ObjectOf(
        {{"name", name}, {"soft", static_cast<int64_t>(limit.soft)}, {"hard", static_cast<int64_t>(limit.hard)}}));
  }
  for (const auto& [name, value] : limits.sysctls) {
    sysctls.push_back(Json::ObjectOf({{"name", name}, {"value", value}}));
  }
  return Json::ObjectOf({{"memory", static_cast<int64_t>(limits.memory_bytes)},
                         {"millicpus", int64_t{limits.millicpus}},
                         {"pids", int64_t{limits.pids}},
                         {"shm", static_cast<int64_t>(limits.shm_bytes)},
                         {"read-only", limits.read_only},
                         {"ulimits", std::move(ulimits)},
                         {"sysctls", std::move(sysctls)}});
}

Json ToJson(const HealthCheck& health) {
  return Json::ObjectOf({{"command", ToJson(health.command)},
                         {"interval", health.interval.ns()},
                         {"timeout", health.timeout.ns()},
                         {"start-period", health.start_period.ns()},
                         {"start-interval", health.start_interval.ns()},
                         {"retries", int64_t{health.retries}}});
}

Json ToJson(const ContainerNetwork& network) {
  Json::Array ports;
  for (const PublishedPort& port : network.ports) {
    ports.push_back(Json::ObjectOf(
        {{"published", int64_t{port.published}}, {"target", int64_t{port.target}}, {"udp", port.is_udp}}));
  }
  return Json::ObjectOf({{"ports", std::move(ports)},
                         {"domain-name", network.domain_name},
                         {"ipv6", network.has_ipv6},
                         {"isolated", network.is_isolated}});
}

// Reads the fields of an object, and remembers the first invalid one.
class Reader {
 public:
  explicit Reader(const Json& json) : json_(json) {
    if (!json.is_object()) wrong_ = "is not an object";
  }

  void Read(const char* name, std::string* value) {
    if (const Json* found = Find(name, &Json::is_string)) *value = found->AsString();
  }
  void Read(const char* name, bool* value) {
    if (const Json* found = Find(name, &Json::is_bool)) *value = found->AsBool();
  }
  void Read(const char* name, uint32_t* value) {
    const Json* found = Find(name, &Json::is_int);
    if (found == nullptr) return;
    if (found->AsInt() < 0 || found->AsInt() > UINT32_MAX) return Blame(name);
    *value = static_cast<uint32_t>(found->AsInt());
  }
  void Read(const char* name, uint64_t* value) {
    if (const Json* found = Find(name, &Json::is_int)) *value = static_cast<uint64_t>(found->AsInt());
  }
  void Read(const char* name, Duration* value) {
    if (const Json* found = Find(name, &Json::is_int)) *value = Duration(found->AsInt());
  }
  void Read(const char* name, std::vector<std::string>* value) {
    const Json* found = Find(name, &Json::is_array);
    if (found == nullptr) return;
    for (const Json& each : found->AsArray()) {
      if (!each.is_string()) return Blame(name);
    }
    *value = TextsOf(*found);
  }
  template <typename Enum, size_t kCount>
  void Read(const char* name, const char* const (&names)[kCount], Enum* value) {
    const Json* found = Find(name, &Json::is_string);
    for (size_t i = 0; found != nullptr && i < kCount; ++i) {
      if (found->AsString() != names[i]) continue;
      *value = static_cast<Enum>(i);
      return;
    }
    if (found != nullptr) Blame(name);
  }
  // Calls `read` with a Reader for each object of a list.
  template <typename Each>
  void ReadEach(const char* name, Each read) {
    const Json* found = Find(name, &Json::is_array);
    if (found == nullptr) return;
    for (const Json& each : found->AsArray()) ReadObject(each, read);
  }
  template <typename Object>
  void ReadMember(const char* name, Object read) {
    if (const Json* found = Find(name, &Json::is_object)) ReadObject(*found, read);
  }
  const Json* Find(const char* name, bool (Json::*is_right)() const) {
    const Json* found = wrong_.empty() ? json_.Find(name) : nullptr;
    if (found == nullptr || (found->*is_right)()) return found;
    Blame(name);
    return nullptr;
  }
  void Blame(const char* name) {
    if (wrong_.empty()) wrong_ = Concat("has an invalid '", name, "'");
  }
  const std::string& wrong() const { return wrong_; }

 private:
  template <typename Object>
  void ReadObject(const Json& json, Object read) {
    Reader reader(json);
    read(reader);
    if (wrong_.empty()) wrong_ = reader.wrong();
  }

  const Json& json_;
  std::string wrong_;
};

void ReadUser(Reader& json, User* user) {
  json.Read("id", &user->id);
  json.Read("group", &user->group);
  json.Read("home", &user->home);
  const Json* groups = json.Find("groups", &Json::is_array);
  for (size_t i = 0; groups != nullptr && i < groups->AsArray().size(); ++i) {
    const Json& group = groups->AsArray()[i];
    if (!group.is_int()) return json.Blame("groups");
    user->groups.push_back(static_cast<uint32_t>(group.AsInt()));
  }
}

void ReadNetwork(Reader& json, ContainerNetwork* network) {
  json.Read("domain-name", &network->domain_name);
  json.Read("ipv6", &network->has_ipv6);
  json.Read("isolated", &network->is_isolated);
  json.ReadEach("ports", [&](Reader& each) {
    uint32_t published = 0, target = 0;
    bool is_udp = false;
    each.Read("published", &published);
    each.Read("target", &target);
    each.Read("udp", &is_udp);
    if (published > UINT16_MAX || target > UINT16_MAX) each.Blame("ports");
    network->ports.push_back({static_cast<uint16_t>(published), static_cast<uint16_t>(target), is_udp});
  });
}

Mount ReadMount(Reader& json) {
  Mount mount;
  json.Read("kind", kMounts, &mount.kind);
  json.Read("source", &mount.source);
  json.Read("target", &mount.target);
  json.Read("read-only", &mount.read_only);
  json.Read("subpath", &mount.subpath);
  json.Read("content", &mount.content);
  if (json.Find("mode", &Json::is_int) != nullptr) json.Read("mode", &mount.mode.emplace());
  json.Read("user", &mount.user);
  json.Read("group", &mount.group);
  json.Read("noexec", &mount.no_exec);
  json.Read("size", &mount.size_bytes);
  if (!mount.target.starts_with('/')) json.Blame("target");
  return mount;
}

void ReadLimits(Reader& json, ContainerLimits* limits) {
  json.Read("memory", &limits->memory_bytes);
  json.Read("millicpus", &limits->millicpus);
  json.Read("pids", &limits->pids);
  json.Read("shm", &limits->shm_bytes);
  json.Read("read-only", &limits->read_only);
  json.ReadEach("ulimits", [&](Reader& each) {
    std::string name;
    each.Read("name", &name);
    each.Read("soft", &limits->ulimits[name].soft);
    each.Read("hard", &limits->ulimits[name].hard);
  });
  json.ReadEach("sysctls", [&](Reader& each) {
    std::string name;
    each.Read("name", &name);
    each.Read("value", &limits->sysctls[name]);
    if (!IsSupportedSysctl(name)) each.Blame("name");
  });
}

void ReadHealth(Reader& json, HealthCheck* health) {
  json.Read("command", &health->command);
  json.Read("interval", &health->interval);
  json.Read("timeout", &health->timeout);
  json.Read("start-period", &health->start_period);
  json.Read("start-interval", &health->start_interval);
  json.Read("retries", &health->retries);
}

}  // namespace

Json ToJson(const Container& container) {
  Json json = Json::ObjectOf({{"image", container.image}, {"digest", container.digest}});
  const Container usual;
  const auto set = [&](const char* name, const auto& value, const auto& otherwise) {
    if (value != otherwise) json.Set(name, ToJson(value));
  };
  if (container.directory != usual.directory) json.Set("directory", container.directory);
  if (!container.host_name.empty()) json.Set("host-name", container.host_name);
  if (container.address != 0) json.Set("address", int64_t{container.address});
  set("user", container.user, usual.user);
  set("names", container.names, usual.names);
  set("network", container.network, usual.network);
  set("limits", container.limits, usual.limits);
  set("health", container.health, usual.health);
  set("test-commands", container.test_commands, usual.test_commands);
  set("spared-from", container.spared_from, usual.spared_from);
  Json::Array mounts, after, after_start;
  for (const Mount& mount : container.mounts) mounts.push_back(ToJson(mount));
  for (const Dependency& each : container.after) {
    after.push_back(Json::ObjectOf({{"node", each.node}, {"until", kUntil[static_cast<size_t>(each.until)]}}));
  }
  for (const auto& command : container.after_start) after_start.push_back(ToJson(command));
  if (!mounts.empty()) json.Set("mounts", std::move(mounts));
  if (!after.empty()) json.Set("after", std::move(after));
  if (!after_start.empty()) json.Set("after-start", std::move(after_start));
  if (const Restart& restart = container.restart; restart != usual.restart) {
    json.Set("restart", kRestarts[static_cast<size_t>(restart.when)]);
    json.Set("most-restarts", int64_t{restart.most});
  }
  if (container.stop != usual.stop) {
    json.Set("stop-signal", int64_t{container.stop.signal});
    json.Set("stop-grace-period", container.stop.grace_period.ns());
  }
  return json;
}

absl::StatusOr<Container> ContainerFromJson(const Json& json) {
  Container container;
  Reader reader(json);
  reader.Read("image", &container.image);
  reader.Read("digest", &container.digest);
  reader.Read("directory", &container.directory);
  reader.Read("host-name", &container.host_name);
  reader.Read("address", &container.address);
  reader.Read("names", &container.names);
  reader.Read("test-commands", &container.test_commands);
  reader.Read("spared-from", &container.spared_from);
  reader.Read("restart", kRestarts, &container.restart.when);
  reader.Read("most-restarts", &container.restart.most);
  reader.Read("stop-signal", &container.stop.signal);
  reader.Read("stop-grace-period", &container.stop.grace_period);
  reader.ReadMember("user", [&](Reader& user) { ReadUser(user, &container.user); });
  reader.ReadMember("network", [&](Reader& network) { ReadNetwork(network, &container.network); });
  reader.ReadMember("health", [&](Reader& health) { ReadHealth(health, &container.health); });
  reader.ReadMember("limits", [&](Reader& limits) { ReadLimits(limits, &container.limits); });
  reader.ReadEach("mounts", [&](Reader& each) { container.mounts.push_back(ReadMount(each)); });
  reader.ReadEach("after", [&](Reader& each) {
    Dependency dependency;
    each.Read("node", &dependency.node);
    each.Read("until", kUntil, &dependency.until);
    container.after.push_back(std::move(dependency));
  });
  const Json* commands = reader.Find("after-start", &Json::is_array);
  for (size_t i = 0; commands != nullptr && i < commands->AsArray().size(); ++i) {
    const Json& command = commands->AsArray()[i];
    if (!command.is_array() || command.AsArray().empty()) reader.Blame("after-start");
    if (command.is_array()) container.after_start.push_back(TextsOf(command));
  }
  if (container.digest.empty()) reader.Blame("digest");
  if (!reader.wrong().empty()) return absl::InvalidArgumentError(reader.wrong());
  return container;
}

}  // namespace gyre
