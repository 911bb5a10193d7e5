// Relations between services: dependencies, names, addresses.

#include <doctest/doctest.h>

#include <string>

#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::relations_test {
namespace {

struct Row {
  std::string text;
  std::string told;
};

void CheckRows(const compose_test::Project& project, std::initializer_list<Row> rows) {
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(project.Told(row.text) == Golden(row.told));
  }
}

TEST_CASE("dependencies") {
  CheckRows(
      compose_test::Project(),
      {{"services:\n  a: {image: app, depends_on: [b]}\n  b: {image: app, healthcheck: {test: x, disable: true}}\n",
        "a\n  after b starts\nb\n"},
       {"services:\n  a: {image: app, depends_on: {b: {condition: service_completed_successfully}}}\n  b: {image: app, "
        "scale: 2}\n",
        "a\n  after b-1 ends well\n  after b-2 ends well\nb-1\n  also b\nb-2\n  also b\n"},
       {"services:\n  a: {image: app, depends_on: [bee]}\n  beer: {image: app}\n", "@no-service-bee-nearest"},
       {"services:\n  a: {image: app, depends_on: {b: {required: false}}}\n", "a\n"},
       {"services:\n  a: {image: app, depends_on: {b: {condition: healthy}}}\n  b: {image: app}\n",
        "@no-condition-healthy-write"},
       {"services:\n  a: {image: app, depends_on: {b: {condition: service_healthy}}}\n  b: {image: app}\n",
        "@no-health-check-never"},
       {"services:\n  z: {image: app, depends_on: [a]}\n  a: {image: app, depends_on: [b]}\n  b: {image: app, links: "
        "[\"a:db\"]}\n",
        "@services-wait-each-other"}});
}

TEST_CASE("names") {
  CheckRows(compose_test::Project(),
            {{"services:\n  a: {image: app, links: [\"b:db\", b]}\n  b: {image: app, networks: {default: {aliases: [c, "
              "b, c]}}}\n",
              "a\n  after b starts\nb\n  also c\n  also db\n"},
             {"services:\n  a: {image: app, deploy: {replicas: 2}}\n", "a-1\n  also a\na-2\n  also a\n"},
             {"services:\n  a: {image: app, scale: 4000000000}\n", "@service-up-replicas"},
             {"services:\n  a: {image: app, scale: many}\n", "@scale-takes-whole-number"},
             {"services:\n  a: {image: app, scale: 0}\n  b: {image: app}\n", "b\n"},
             {"services:\n  a: {image: app, scale: 2}\n  a-2: {image: app}\n", "@two-nodes-called-choose"},
             {"services:\n  a: {image: app, hostname: my db}\n", "@my-db-cannot-name"},
             {"services:\n  c0: {image: app}\n", "@service-cannot-called-clients"}});
}

TEST_CASE("names for addresses") {
  const std::string fixed =
      "services:\n  b: {image: app, networks: {default: {ipv4_address: 10.5.0.9}}}\n  a: {image: app, extra_hosts: ";
  const std::string told = "b\n  also db\n  address 10.5.0.9\na\n";
  CheckRows(compose_test::Project(),
            {{fixed + "[\"db:10.5.0.9\"]}\n", told},
             {fixed + "[db=10.5.0.9]}\n", told},
             {fixed + "{db: 10.5.0.9}}\n", told},
             {fixed + "[\"host.docker.internal:host-gateway\"]}\n", "@address-host-internal-outside"}});
}

TEST_CASE("addresses are those of the file, or the next ones in its subnets") {
  const std::string network =
      "networks:\n  net:\n    ipam: {config: [{subnet: 10.5.0.0/29, gateway: 10.5.0.2}]}\nservices:\n";
  CheckRows(
      compose_test::Project(),
      {{network + "  a: {image: app, networks: [net]}\n  b: {image: app, networks: {net: {ipv4_address: "
                  "10.5.0.1}}}\n  c: {image: app}\n",
        "a\n  address 10.5.0.3\nb\n  address 10.5.0.1\nc\n"},
       {"networks: {default: {ipam: {config: [{subnet: 10.5.0.0/16}]}}}\nservices:\n  a: {image: app}\n",
        "a\n  address 10.5.0.2\n"},
       {network + "  a: {image: app, networks: {net: {ipv4_address: 10.5.0.3}}}\n  b: {image: app, networks: "
                  "{net: {ipv4_address: 10.5.0.3}}}\n",
        "@address-already-give-another"},
       {network + "  a: {image: app, networks: {net: {ipv4_address: 10.6.0.3}}}\n", "@not-subnet-network-begins"},
       {network + "  a: {image: app, networks: {net: {ipv4_address: 10.5.3}}}\n", "@no-address-such"},
       {network + "  a: {image: app, scale: 6, networks: [net]}\n", "@network-net-no-address"},
       {"networks: {default: {ipam: {config: [{subnet: 10.1.0.0/30}, {subnet: 10.2.0.0/24}]}}}\nservices:\n"
        "  a: {image: app, scale: 2}\n  b: {image: app, networks: {default: {ipv4_address: 10.2.0.9}}}\n",
        "a-1\n  also a\n  address 10.1.0.2\na-2\n  also a\n  address 10.2.0.2\nb\n  address 10.2.0.9\n"},
       {"networks: {net: {ipam: {config: [{subnet: 10.5.0.0}]}}}\nservices:\n  a: {image: app}\n", "@no-subnet-such"}});
}

}  // namespace
}  // namespace gyre::relations_test
