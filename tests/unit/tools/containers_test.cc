// Containers as nodes of a run: in run.json, and in which order they start.
#include "tools/run/containers.h"
#include "tools/resolve/provenance.h"

#include <string>
#include <vector>

#include "doctest/doctest.h"
#include "tests/e2e/golden/golden.h"
#include "tools/run/container_json.h"

namespace gyre {
namespace {

Container FullContainer() {
  Container container;
  container.image = "postgres:17";
  container.digest = "sha256:4c1a";
  container.directory = "/srv";
  container.user = {999, 998, {4, 5}, "/var/lib/postgresql"};
  container.host_name = "primary";
  container.names = {"db", "sql"};
  container.address = 0xac1c050a;
  container.mounts = {{Mount::Kind::kFiles, "/home/me/app", "/app", true},
                      {Mount::Kind::kMemory, "", "/run"},
                      {Mount::Kind::kVolume, "data", "/var/lib/postgresql"}};
  container.health = {{"pg_isready", "-q"}, Seconds(1), Seconds(2), Seconds(3), Seconds(4), 5};
  container.after = {{"migrate", Dependency::Until::kCompleted}};
  container.restart = {Restart::When::kOnFailure, 3};
  container.after_start = {{"sh", "-c", "echo up"}};
  container.test_commands = {"/opt/antithesis/test/v1/main/first_fill.sh"};
  container.spared_from = {"kill"};
  container.limits = {.ulimits = {{"memlock", {64, UINT64_MAX}}}, .sysctls = {{kKeepaliveTimeSysctl, "5"}}};
  container.network.ports = {{8080, 80, true}};
  return container;
}

TEST_CASE("containers are in run.json as they are") {
  for (const Container& container : {FullContainer(), Container{.digest = "sha256:00"}}) {
    const absl::StatusOr<Container> read = ContainerFromJson(ToJson(container));
    REQUIRE(read.ok());
    CHECK(*read == container);
  }
}

TEST_CASE("a container's record that is wrong is refused by its member") {
  const auto refusal = [](const char* name, Json value) {
    Json json = ToJson(FullContainer());
    json.Set(name, std::move(value));
    return std::string(ContainerFromJson(json).status().message());
  };
  CHECK(refusal("digest", "") == Golden("@wrong-digest"));
  CHECK(refusal("mounts", Json::Array{Json::ObjectOf({{"kind", "tape"}})}) == Golden("@wrong-kind"));
  CHECK(refusal("address", -1) == Golden("@wrong-address"));
  CHECK(refusal("user", "root") == Golden("@wrong-user"));
}

// "db start after 3", one a request.
std::string SetupOf(const RunConfig& config) {
  std::string lines;
  for (const SetupRequest& request : SetupWithContainers(config, {{"kv", Json::ObjectOf({{"type", "x"}}), "x_ok"}})) {
    const Json* const until = request.body.Find("until");
    lines += request.node + " " + (until == nullptr ? request.body.Find("type")->AsString() : until->AsString());
    for (const size_t before : request.after) lines += " " + std::to_string(before);
    lines += "\n";
  }
  return lines;
}

Container& MakeContainer(RunConfig& config, const char* name) {
  return FindNode(config.nodes, name)->container.emplace();
}

TEST_CASE("containers start in the order that their dependencies ask for, and others when all are ready") {
  RunConfig config;
  config.nodes = ServersNamed({"app", "db", "migrate", "kv"});
  MakeContainer(config, "app").after = {{"migrate", Dependency::Until::kCompleted},
                                        {"db", Dependency::Until::kStarted}};
  MakeContainer(config, "migrate").after = {{"db", Dependency::Until::kHealthy}};
  MakeContainer(config, "db");
  CHECK(SetupOf(config) ==
        "app start 5 2\napp healthy 0\ndb start\ndb healthy 2\nmigrate start 3\nmigrate completed 4\n"
        "kv init 1 3 5\napp settle 1 3 5 6\ndb settle 1 3 5 6\nmigrate settle 1 3 5 6\nkv x 7 8 9\n");
  // A search may have taken a node out.
  config = WithoutNode(WithoutNode(config, "db"), "migrate");
  CHECK(config.provenance.left_out == std::vector<std::string>{"db", "migrate"});
  CHECK(SetupOf(config) == "app start\napp healthy 0\nkv init 1\napp settle 1 2\nkv x 3\n");
}

TEST_CASE("faults spare tests, jobs, and a service from what its label names") {
  RunConfig config;
  config.nodes = ServersNamed({"cache", "db", "job", "store", "tests"});
  MakeContainer(config, "cache").spared_from = {"network"};
  MakeContainer(config, "db").after = {{"job", Dependency::Until::kCompleted}};
  MakeContainer(config, "job");
  MakeContainer(config, "store").spared_from = {"network", "pause", "stop", "kill"};
  MakeContainer(config, "tests").test_commands = {"/opt/antithesis/test/v1/main/first_fill.sh"};
  using Names = std::vector<std::string>;
  CHECK(StruckBy("partition", config) == Names{"db"});
  CHECK(StruckBy("kill", config) == Names{"cache", "db"});
  CHECK(StruckBy("clock", config) == Names{"cache", "db"});
  config.nemesis.targets = {"db", "tests"};
  CHECK(StruckBy("partition", config) == Names{"db", "tests"});
}

}  // namespace
}  // namespace gyre
