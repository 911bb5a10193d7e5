// Each key of a service: what stands there, and what is not as usual in its node, or the whole error.

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::compose_test {
namespace {

struct ServiceRow {
  std::string lines;
  std::string told;
};

template <size_t kSize>
void CheckRows(const Project& project, const ServiceRow (&rows)[kSize]) {
  for (const ServiceRow& row : rows) {
    CAPTURE(row.lines);
    CHECK(project.ToldOfService(row.lines) == Golden(row.told));
  }
}

TEST_CASE("the program") {
  Project project;
  project.app().command = {"--from-image"};
  CheckRows(project, {
                         {"", "  runs /bin/app|--from-image\n"},
                         {"command: --own 'one word' two\\ words \"a \\\"b\\\"\"",
                          "  runs /bin/app|--own|one word|two words|a \"b\"\n"},
                         {"command: [sh, -c, \"a && b\"]", "  runs /bin/app|sh|-c|a && b\n"},
                         {"command: >\n  sh -c\n  'a\n  b'", "  runs /bin/app|sh|-c|a b\n"},
                         {"command: []", "  runs /bin/app|--from-image\n"},
                         {"command:", "  runs /bin/app|--from-image\n"},
                         {"command: a && b", "@runs-bin-app-command"},
                         {"command: a 'b", "@command-quote-not-close"},
                         {"command: {a: b}", "@command-takes-list-not"},
                         {"entrypoint: /own", "  runs /own\n"},
                         {"entrypoint: [/own, 1.10]\ncommand: \"2\"", "  runs /own|1.10|2\n"},
                         {"entrypoint: []", "  runs --from-image\n"},
                         {"entrypoint: [\"\"]\ncommand: [sleep, 1]", "  runs sleep|1\n"},
                         {"entrypoint: []\ncommand: sh -c 'sleep 1'", "  runs sh|-c|sleep 1\n"},
                     });
  project.app().command = {};
  CheckRows(project, {
                         {"entrypoint: []", "@image-app-names-no"},
                     });
}

TEST_CASE("the environment") {
  Project project;
  project.app().env = {{"PATH", "/bin"}, {"OF_IMAGE", "1"}};
  project.Write("a.env", "# comment\nFROM=file\nexport QUOTED=\"a b\"\nOF_IMAGE=2 # two\n");
  project.Write("b.env", "FROM=other\n");
  project.Write("bad.env", "A=1\nno name=1\n");
  CheckRows(project, {
                         {"", "  env OF_IMAGE=1\n"},
                         {"environment: [A=1, B=, \"C=a=b\"]", "  env A=1\n  env B=\n  env C=a=b\n  env OF_IMAGE=1\n"},
                         {"environment: {OF_IMAGE: 2}", "  env OF_IMAGE=2\n"},
                         // A name alone is a variable of this machine, and takes away the image's where there is none.
                         {"environment: [OF_IMAGE]", ""},
                         {"environment: {OF_IMAGE: }", ""},
                         // As Docker's parser reads values without quotes.
                         {"environment: {OF_IMAGE: 0755}", "  env OF_IMAGE=493\n"},
                         {"environment: {OF_IMAGE: \"0755\"}", "  env OF_IMAGE=0755\n"},
                         {"environment: {OF_IMAGE: 1.10}", "  env OF_IMAGE=1.1\n"},
                         {"environment: {OF_IMAGE: True}", "  env OF_IMAGE=true\n"},
                         {"environment: {OF_IMAGE: yes}", "  env OF_IMAGE=yes\n"},
                         {"environment: {OF_IMAGE: 1e6}", "  env OF_IMAGE=1e+06\n"},
                         {"environment: {OF_IMAGE: 1_000}", "  env OF_IMAGE=1000\n"},
                         {"environment: {OF_IMAGE: 12:30:45}", "  env OF_IMAGE=12:30:45\n"},
                         {"environment: {OF_IMAGE: 2026-12-23}", "  env OF_IMAGE=2026-12-23\n"},
                         {"environment: {OF_IMAGE: 3f2a}", "  env OF_IMAGE=3f2a\n"},
                         {"environment: {OF_IMAGE: [1]}", "@image-takes-text-number"},
                         {"env_file: a.env", "  env FROM=file\n  env OF_IMAGE=2\n  env QUOTED=a b\n"},
                         {"env_file: [a.env, b.env]\nenvironment: {QUOTED: c}",
                          "  env FROM=other\n  env OF_IMAGE=2\n  env QUOTED=c\n"},
                         {"env_file: {path: none.env, required: false}", "  env OF_IMAGE=1\n"},
                         {"env_file: none.env", "@no-none-env"},
                         {"env_file: bad.env", "@bad-env-line-no"},
                     });
}

TEST_CASE("users are those of the image") {
  Project project;
  CheckRows(project, {
                         {"user: root", ""},
                         {"user: postgres", "  user 999:999+101 in /var/lib/postgresql\n"},
                         {"user: 999", "  user 999:999+101 in /var/lib/postgresql\n"},
                         {"user: postgres:daemon", "  user 999:1 in /var/lib/postgresql\n"},
                         {"user: \"1000:1001\"", "  user 1000:1001 in /\n"},
                         {"user: \"1000\"\ngroup_add: [ssl, 5]", "  user 1000:0+101+5 in /\n"},
                         {"user: nobody", "@no-user-nobody-etc"},
                         {"user: root:wheel", "@no-group-wheel-etc"},
                     });
  project.app().user = "postgres";
  CheckRows(project, {
                         {"", "  user 999:999+101 in /var/lib/postgresql\n"},
                         {"user: \"0\"", ""},
                     });
}

TEST_CASE("health checks") {
  Project project;
  CheckRows(project,
            {
                {"healthcheck: {test: curl -f a}",
                 "  health /bin/sh|-c|curl -f a every 30.000s up to 30.000s, 3 times, from 0.000s each 5.000s\n"},
                {"healthcheck: {test: [CMD-SHELL, a || b]}",
                 "  health /bin/sh|-c|a || b every 30.000s up to 30.000s, 3 times, from 0.000s each 5.000s\n"},
                {"healthcheck: {test: [CMD, a, b], interval: 1m30s, timeout: 500ms, retries: 9, start_period: 1.5s, "
                 "start_interval: 1s}",
                 "  health a|b every 90.000s up to 0.500s, 9 times, from 1.500s each 1.000s\n"},
                {"healthcheck: {test: [CMD, a], interval: 0s, retries: 0}",
                 "  health a every 30.000s up to 30.000s, 3 times, from 0.000s each 5.000s\n"},
                {"healthcheck: {test: [curl, -f]}", "@test-takes-text-list"},
                {"healthcheck: {test: a, interval: 30}", "@interval-takes-time-such"},
                {"healthcheck: {test: a, retris: 3}", "@healthcheck-no-key-retris"},
            });
  project.app().shell = {"/bin/bash", "-ec"};
  project.app().health = {.command = {"of-image"}, .interval = Seconds(2)};
  CheckRows(project, {
                         {"", "  health of-image every 2.000s up to 30.000s, 3 times, from 0.000s each 5.000s\n"},
                         {"healthcheck: {timeout: 1s}",
                          "  health of-image every 2.000s up to 1.000s, 3 times, from 0.000s each 5.000s\n"},
                         {"healthcheck: {test: a}",
                          "  health /bin/bash|-ec|a every 2.000s up to 30.000s, 3 times, from 0.000s each 5.000s\n"},
                         {"healthcheck: {disable: true}", ""},
                         {"healthcheck: {test: [NONE]}", ""},
                     });
}

TEST_CASE("volumes and other mounts") {
  Project project;
  project.app().volumes = {"/var/lib/app"};
  project.Write("files/b.conf", "");
  project.Write("deep/link-target", "");
  CheckRows(
      project,
      {
          {"", "  mount volume :/var/lib/app\n"},
          {"volumes: [./files:/var/lib/app/]", "  mount files files:/var/lib/app\n"},
          {"volumes: [./files/b.conf:/etc/b.conf:ro, /etc/z]",
           "  mount files files/b.conf:/etc/b.conf read-only\n  mount volume :/etc/z\n  mount volume :/var/lib/app\n"},
          {"volumes: [files:/a]", "@no-volume-files-name"},
          {"volumes: [./new/data:/var/lib/app]", "@mount-volume-new-data"},
          {"volumes: [./new.conf:/etc/b.conf]", "@no-new-conf-create"},
          {"volumes:\n  - {type: bind, source: files, target: /a, read_only: true, bind: {create_host_path: true}}\n  "
           "- type: tmpfs\n    target: /b",
           "  mount files files:/a read-only\n  mount memory :/b\n  mount volume :/var/lib/app\n"},
          {"volumes: [{type: npipe, source: a, target: /b}]", "@volume-type-npipe-not"},
          {"volumes: [./files:data]", "@volume-absolute-path-container"},
          {"volumes: [a:b:c:d]", "@no-volume-such-data"},
          {"volumes: [/var/run/docker.sock:/var/run/docker.sock]", "@run-cannot-reach-through"},
          {"tmpfs: /run", "  mount memory :/run\n  mount volume :/var/lib/app\n"},
          {"tmpfs: [\"/run:size=64m,mode=1777\", /tmp]",
           "  mount memory :/run\n  mount memory :/tmp\n  mount volume :/var/lib/app\n"},
      });
}

TEST_CASE("what else a service says") {
  Project project;
  CheckRows(
      project,
      {
          {"hostname: db.example\ncontainer_name: a", "  host db.example\n  also db.example\n"},
          {"container_name: first", "  also first\n"},
          {"working_dir: /srv/app", "  in /srv/app\n"},
          {"restart: always", "  restart always\n"},
          {"restart: unless-stopped", "  restart always\n"},
          {"restart: on-failure", "  restart on failure\n"},
          {"restart: on-failure:5", "  restart on failure, 5 times\n"},
          {"restart: no", ""},
          {"restart: \"no\"", ""},
          {"restart: never", "@no-restart-never-write"},
          {"deploy: {restart_policy: {condition: on-failure, max_attempts: 3}}", "  restart on failure, 3 times\n"},
          {"deploy: {restart_policy: {condition: on-failure, max_attempts: 2}}\nrestart: always",
           "  restart on failure, 2 times\n"},
          {"restart: on-failure:5\ndeploy: {restart_policy: {condition: any}}", "  restart always\n"},
          {"deploy: {restart_policy: {condition: \"no\"}}", ""},
          {"deploy: {restart_policy: {condition: never}}", "@no-restart-condition-never"},
          {"post_start: [{command: mkdir -p /data/primary, user: root}]", "  then mkdir|-p|/data/primary\n"},
          {"post_start: [{command: a, user: postgres}]", "@then-command-runs-user"},
          {"post_start: [{command: a, working_dir: /b}]", "@post-start-command-environment"},
          {"labels: [\"com.antithesis.exclude_from_faults=network,kill\"]", "  spared network\n  spared kill\n"},
          {"labels: {com.antithesis.exclude_from_faults: \"network, pause\", other: 1}",
           "  spared network\n  spared pause\n"},
          {"labels: {com.antithesis.exclude_from_faults: \"kill,clock\"}", "  spared kill\n  spared clock\n"},
          {"labels: {com.antithesis.exclude_from_faults: yes}",
           "docker-compose.yaml:4:13: com.antithesis.exclude_from_faults takes clock, disk, kill, network, pause, "
           "stop, throttle, not \"yes\"."},
          {"networks: {default: {ipv6_address: \"fd00::3\"}}", "@address-not-supported-use"},
          {"ports: [22:22]\nexpose: [1]\nlogging: {driver: none}\ninit: true\ntty: false\ncap_drop: []", ""},
          {"tty: true", "@ignores-tty-programs-no"},
          {"x-mine: {anything: 1}", ""},
      });
}

// The container of a service with these lines. `rest` follows the services.
Container ContainerOf(const Project& project, const std::string& lines, const std::string& rest = "") {
  project.Write("docker-compose.yaml", "services:\n  a: {image: app, " + lines + "}\n" + rest);
  const absl::StatusOr<ComposeCluster> cluster = project.Read({"docker-compose.yaml"});
  REQUIRE_MESSAGE(cluster.ok(), cluster.status().ToString());
  return cluster->nodes[0].container;
}

TEST_CASE("limits") {
  const Project project;
  const std::pair<std::string, ContainerLimits> rows[] = {
      {"mem_limit: 256m", {.memory_bytes = 256 << 20}},
      {"mem_limit: 1.5 GiB, shm_size: 4096", {.memory_bytes = 1536 << 20, .shm_bytes = 4096}},
      {"cpus: 0.25, pids_limit: -1, read_only: true", {.millicpus = 250, .read_only = true}},
      {"deploy: {resources: {limits: {cpus: '2', memory: 1kb, pids: 9}}}, cpus: 1", {1024, 2000, 9}},
      {"ulimits: {nofile: -1, memlock: {soft: 1, hard: -1}, core: 0}",
       {.ulimits = {{"memlock", {1, UINT64_MAX}}, {"nofile", {1 << 20, 1 << 20}}}}},
      {"sysctls: [net.ipv4.tcp_keepalive_probes=3, net.core.somaxconn=5]",
       {.sysctls = {{"net.ipv4.tcp_keepalive_probes", "3"}}}},
  };
  for (const auto& row : rows) {
    CAPTURE(row.first);
    CHECK(ContainerOf(project, row.first).limits == row.second);
  }
  CheckRows(project, {
                         {"mem_limit: much", "@mem-limit-takes-size"},
                         {"cpus: -1", "@cpus-takes-number-such"},
                         {"ulimits: {nofile: {soft: 2, hard: 1}}", "@ulimit-nofile-soft-must"},
                         {"ulimits: {core: 0}", "@ignores-ulimit-core"},
                         {"sysctls: {kernel.shmmax: 1}", "@ignores-sysctl-kernel-shmmax"},
                     });
}

TEST_CASE("options of mounts") {
  const Project project;
  constexpr Mount::Kind kMemory = Mount::Kind::kMemory;
  const auto mount_of = [&](const std::string& lines, const std::string& rest = "") {
    return ContainerOf(project, lines, rest).mounts.at(0);
  };
  CHECK(mount_of("tmpfs: '/t:size=1m,mode=770,uid=7,gid=8'") == Mount{.kind = kMemory,
                                                                      .target = "/t",
                                                                      .mode = 0770,
                                                                      .user = 7,
                                                                      .group = 8,
                                                                      .size_bytes = 1 << 20,
                                                                      .no_exec = true});
  CHECK(mount_of("tmpfs: '/t:exec'") == Mount{.kind = kMemory, .target = "/t"});
  CHECK(mount_of("volumes: [{type: tmpfs, target: /t, tmpfs: {size: 1k, mode: 01777}}]") ==
        Mount{.kind = kMemory, .target = "/t", .mode = 01777, .size_bytes = 1024, .no_exec = true});
  CHECK(mount_of("volumes: [{type: volume, source: v, target: /d, volume: {subpath: ./a/b/}}]", "volumes: {v: }") ==
        Mount{.source = "v", .target = "/d", .subpath = "a/b"});
  CHECK(mount_of("volumes: ['v:/d:ro']", "volumes: {v: {driver_opts: {type: tmpfs, device: tmpfs, o: 'uid=5'}}}") ==
        Mount{.kind = kMemory, .source = "v", .target = "/d", .read_only = true, .user = 5});
  CHECK(mount_of("configs: [{source: c, mode: 0400, uid: '3'}]", "configs: {c: {content: 'a=1'}}") ==
        Mount{.kind = Mount::Kind::kText, .target = "/c", .content = "a=1", .mode = 0400, .user = 3});
  CheckRows(project, {{"volumes: [{type: volume, source: v, target: /d, volume: {subpath: a/../..}}]",
                       "@subpath-takes-relative-path"}});
}

TEST_CASE("what a run cannot have") {
  const Project project;
  CheckRows(project, {
                         {"privileged: true", "@privileged-nothing-run-rights"},
                         {"privileged: false", ""},
                         {"devices: [/dev/kvm]", "@devices-run-no-devices"},
                         {"devices: []", ""},
                         {"network_mode: host", "@each-node-address-own"},
                         {"network_mode: bridge", ""},
                         {"pid: host", "@pid-each-node-namespaces"},
                         {"platform: windows/amd64", ""},
                         {"platform: linux/s390x", "@machine-cannot-run-programs"},
                         {"enviroment: {}", "@service-no-key-enviroment"},
                         {"foo: {}", "@service-no-key-foo"},
                     });
}

}  // namespace
}  // namespace gyre::compose_test
