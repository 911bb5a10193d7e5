#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "sim/host/host.h"
#include "tests/e2e/golden/golden.h"
#include "tools/containers/images/image_config.h"
#include "tools/containers/images/reference.h"

namespace gyre::images_test {
namespace {

TEST_CASE("a reference means one whole name, however short it is") {
  const std::pair<const char*, const char*> kNames[] = {
      {"postgres", "docker.io/library/postgres:latest"},
      {"postgres:17", "docker.io/library/postgres:17"},
      {"docker.io/postgres", "docker.io/library/postgres:latest"},
      {"docker.io/library/postgres:latest", "docker.io/library/postgres:latest"},
      {"bitnami/etcd:3", "docker.io/bitnami/etcd:3"},
      {"localhost/kv", "localhost/kv:latest"},
      {"localhost:5000/kv", "localhost:5000/kv:latest"},
      {"quay.io/coreos/etcd:v3.5.0", "quay.io/coreos/etcd:v3.5.0"},
      {"postgres:17@sha256:4c1a", "docker.io/library/postgres:17"},
      {"postgres@sha256:4c1a", "docker.io/library/postgres:latest"},
  };
  for (const auto& [reference, whole] : kNames) CHECK(WholeName(reference) == whole);
  CHECK(PinOf("postgres:17@sha256:4c1a") == "sha256:4c1a");
  CHECK(PinOf("postgres:17") == "");
  CHECK(ShortName("docker.io/library/postgres:17") == "postgres:17");
  CHECK(ShortName("docker.io/bitnami/etcd:3") == "bitnami/etcd:3");
  CHECK(ShortName("localhost/kv:latest") == "localhost/kv:latest");
}

TEST_CASE("a digest is told from a name by its digits") {
  const std::string whole(64, 'a');
  CHECK(DigestDigits("sha256:" + whole) == whole);
  CHECK(DigestDigits("4c1a55d3b0e2") == "4c1a55d3b0e2");
  CHECK(DigestDigits("4c1a55d3b0e") == "");
  CHECK(DigestDigits("4c1a55d3b0eg") == "");
  CHECK(DigestDigits("postgres") == "");
}

TEST_CASE("a configuration is read, with what it leaves out") {
  const ImageConfig config = *ReadImageConfig(R"({"config": {
    "Env": ["PATH=/usr/bin:/bin", "EMPTY=", "OPTIONS=a=b", "BARE"],
    "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "User": "999:999", "WorkingDir": "/data",
    "Volumes": {"/var/lib/postgresql/data": {}, "/backup": {}}, "Shell": ["/bin/bash", "-ec"]}})");
  CHECK(config.env == Environment{{"PATH", "/usr/bin:/bin"}, {"EMPTY", ""}, {"OPTIONS", "a=b"}, {"BARE", ""}});
  CHECK(config.entrypoint == std::vector<std::string>{"docker-entrypoint.sh"});
  CHECK(config.command == std::vector<std::string>{"postgres"});
  CHECK(config.user == "999:999");
  CHECK(config.directory == "/data");
  CHECK(config.volumes == std::vector<std::string>{"/backup", "/var/lib/postgresql/data"});
  CHECK(config.shell == std::vector<std::string>{"/bin/bash", "-ec"});
  CHECK(config.health == HealthCheck());

  const ImageConfig empty = *ReadImageConfig(R"({"config": {"Env": null, "Cmd": null, "WorkingDir": ""}})");
  CHECK(empty.command.empty());
  CHECK(empty.directory == "/");
  CHECK(empty.shell == std::vector<std::string>{"/bin/sh", "-c"});
  CHECK(ReadImageConfig("{").status().message() == Golden("@configuration-not-valid-json"));
}

TEST_CASE("the time of a build has a time zone") {
  CHECK(CreationTime(R"({"created": "2026-05-17T09:30:00Z"})") == 1779010200);
  CHECK(CreationTime(R"({"created": "2026-05-17T11:30:00.123456789+02:00"})") == 1779010200);
  CHECK(CreationTime(R"({"created": "yesterday"})") == 0);
  CHECK(CreationTime("{}") == 0);
}

TEST_CASE("health checks have three forms, and durations in nanoseconds") {
  const auto health = [](const std::string& check) {
    return ReadImageConfig(R"({"config": {"Shell": ["/bin/ash", "-c"], "Healthcheck": )" + check + "}}")->health;
  };
  CHECK(absl::StrJoin(health(R"({"Test": ["CMD", "pg_isready", "-q"]})").command, "|") == "pg_isready|-q");
  CHECK(absl::StrJoin(health(R"({"Test": ["CMD-SHELL", "redis-cli ping || exit 1"]})").command, "|") ==
        "/bin/ash|-c|redis-cli ping || exit 1");
  CHECK(health(R"({"Test": ["NONE"]})") == HealthCheck());
  const HealthCheck timed = health(R"({"Test": ["CMD", "true"], "Interval": 5000000000, "Timeout": 0,
    "StartPeriod": 1500000000, "StartInterval": 250000000, "Retries": 7})");
  CHECK(timed.interval == Seconds(5));
  CHECK(timed.timeout == Seconds(30));
  CHECK(timed.start_period == Milliseconds(1500));
  CHECK(timed.start_interval == Milliseconds(250));
  CHECK(timed.retries == 7);
}

TEST_CASE("subordinate ids are listed by the user's name or number") {
  const std::string file =
      "ada:100000:65536\n# ada:1:2\n4711:200000:65536\nadam:300000:65536\nada:400000:1000\nada:x:1\n";
  CHECK(SubordinateIds(file, "ada", 4711) == std::vector<IdRange>{{100000, 65536}, {200000, 65536}, {400000, 1000}});
  CHECK(SubordinateIds(file, "eve", 5).empty());
}

}  // namespace
}  // namespace gyre::images_test
