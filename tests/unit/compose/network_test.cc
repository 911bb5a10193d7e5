// The network settings of containers: published ports, Docker's names, IPv6.

#include <doctest/doctest.h>

#include <string>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::network_test {
namespace {

struct Row {
  std::string text;
  std::string expected;
};

// "NODE: <describe(container)>" for each node, and then the notes. Or the error. Places lose the name of the file.
std::string Describe(const std::string& text, std::string (*describe)(const Container&)) {
  const compose_test::Project project;
  project.Write("c.yaml", text);
  const absl::StatusOr<ComposeCluster> cluster = project.Read({"c.yaml"});
  std::vector<std::string> parts;
  if (cluster.ok()) {
    for (const ContainerNode& node : cluster->nodes) parts.push_back(Concat(node.name, ":", describe(node.container)));
    parts.insert(parts.end(), cluster->notes.begin(), cluster->notes.end());
  } else {
    parts.emplace_back(cluster.status().message());
  }
  return absl::StrReplaceAll(absl::StrJoin(parts, "; "), {{project.path() + "/c.yaml:", ""}});
}

std::string Ports(const Container& container) {
  std::string text;
  for (const PublishedPort& port : container.network.ports) {
    text += Concat(" ", port.published, ">", port.target, port.is_udp ? "/udp" : "");
  }
  return text;
}

std::string Names(const Container& container) { return Concat(" ", absl::StrJoin(container.names, " ")); }
std::string Ipv6(const Container& container) { return container.network.has_ipv6 ? " yes" : " no"; }

TEST_CASE("the syntax of ports") {
  const Row rows[] = {
      {"[8080:80, 22:22]", "a: 8080>80 22>22"},
      {"[53:53/udp, 53:53/TCP, 54:54/]", "a: 53>53/udp 53>53 54>54"},
      {"[8080-8081:80-81]", "a: 8080>80 8081>81"},
      {"[8080-8089:80]", "a: 8080>80"},
      {R"([127.0.0.1:1:1, 0.0.0.0:2:2, "[::1]:3:3", "::1:4:4", "[::]:2:2"])", "a: 1>1 2>2 3>3 4>4"},
      {R"([80, 80-89, "127.0.0.1::80", "0:80", ":80", {target: 80}])", "a:"},
      {"[{target: 80, published: 8080, protocol: udp, host_ip: 127.0.0.1, mode: host, name: web}]", "a: 8080>80/udp"},
      {"[10.1.1.1:80:80]", "@ports-not-published-test"},
      {"[80:80/sctp]", "@sctp-ports-not-published"},
      {"[70000:80]", "@not-port-range-such"},
      {"[80:0]", "@not-port-range-such-2"},
      {"[81-80]", "@not-port-range-such-3"},
      {"[8080:80-81]", "@must-same-number-ports"},
      {"[localhost:80:80]", "@localhost-not-ip-address"},
      {"[80/http]", "@http-not-protocol-write"},
      {"[{published: 80}]", "@entry-ports-no-container"},
      {"8080:80", "@ports-takes-list-such"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(Describe("services:\n  a:\n    image: app\n    ports: " + row.text, Ports) == Golden(row.expected));
  }
}

TEST_CASE("a port of localhost leads to one container") {
  const Row rows[] = {
      {"a: {image: app, ports: [80:80]}\n  b: {image: app, ports: [80:81]}", "@port-already-published-give"},
      {"a: {image: app, ports: [80:80], scale: 2}", "@port-already-published-give-2"},
      {"a: {image: app, ports: [80-82:80], scale: 2}\n  b: {image: app, ports: [81:1]}",
       "a-1: 80>80; a-2: 82>80; b: 81>1"},
      {"a: {image: app, ports: [80-81:80], scale: 3}", "@no-port-left-make"},
      {"a: {image: app, ports: [80:80], network_mode: none}\n  b: {image: app, ports: [80:80]}", "a:; b: 80>80"},
      {"a: {image: app, ports: [127.0.0.1:80:80]}\n  b: {image: app, ports: [\"[::1]:80:80\"]}",
       "@port-localhost-leads-same"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(Describe("services:\n  " + row.text, Ports) == Golden(row.expected));
  }
}

TEST_CASE("a container has the names that Docker's DNS resolves") {
  const Row rows[] = {
      {"{image: app}", "db: shop-db-1 db.shop_default shop-db-1.shop_default"},
      {"{image: app, container_name: pg, hostname: h}", "db: pg h db.shop_default pg.shop_default h.shop_default"},
      {"{image: app, scale: 2, networks: [out]}",
       "db-1: db shop-db-1 db.out shop-db-1.out; db-2: db shop-db-2 db.out shop-db-2.out"},
      {"{image: app, container_name: db, networks: {back: {aliases: [sql]}, named: }}",
       "db: sql db.shop_back sql.shop_back db.lan"},
      {"{image: app, network_mode: none}", "db: "},
  };
  const std::string head =
      "name: shop\nnetworks: {back: , named: {name: lan}, out: {external: true}}\nservices:\n  db: ";
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(Describe(head + row.text, Names) == row.expected);
  }
}

TEST_CASE("a container has IPv6 only in a network with enable_ipv6") {
  CHECK(Describe(R"(networks:
  six: {enable_ipv6: true}
  old: {driver_opts: {com.docker.network.enable_ipv6: "true"}}
  four: {enable_ipv6: false}
services:
  a: {image: app}
  b: {image: app, networks: [four, six]}
  c: {image: app, networks: [four]}
  d: {image: app, networks: [old]})",
                 Ipv6) == "a: no; b: yes; c: no; d: yes");
  CHECK(Describe("networks: {default: {enable_ipv6: true}}\nservices:\n  a: {image: app}", Ipv6) == "a: yes");
}

}  // namespace
}  // namespace gyre::network_test
