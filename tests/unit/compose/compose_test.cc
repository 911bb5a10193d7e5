#include <doctest/doctest.h>

#include <string>

#include "tests/unit/compose/project.h"

namespace gyre::compose_test {
namespace {

TEST_CASE("a cluster as people have it") {
  Project project;
  project.AddImage("etcd:3.5");
  project.Write("tests/ignored", "");
  CHECK(project.Told(R"(version: "3.8"
x-member: &member
  image: etcd:3.5
  restart: unless-stopped
  environment: &env
    ETCD_INITIAL_CLUSTER: etcd0=http://etcd0:2380,etcd1=http://etcd1:2380
services:
  etcd0:
    <<: *member
    healthcheck:
      test: etcdctl endpoint health
      interval: 1s
    container_name: first
    command: etcd --name etcd0 --data-dir "/var/lib/my data"
    ports: [22:22, "2379:2379"]
    volumes:
      - data:/var/lib/etcd
  etcd1:
    <<: *member
    environment:
      <<: *env
      NAME: etcd1
    depends_on: [etcd0]
    networks:
      net:
        ipv4_address: 10.5.0.3
  client:
    image: app
    depends_on:
      etcd0: {condition: service_healthy}
      etcd1: {condition: service_started}
    volumes:
      - ./tests:/tests:ro
volumes:
  data:
networks:
  net:
    driver: bridge
)") == R"(etcd0
  runs /bin/app|etcd|--name|etcd0|--data-dir|/var/lib/my data
  env ETCD_INITIAL_CLUSTER=etcd0=http://etcd0:2380,etcd1=http://etcd1:2380
  image etcd:3.5
  also first
  mount volume data:/var/lib/etcd
  health /bin/sh|-c|etcdctl endpoint health every 1.000s up to 30.000s, 3 times, from 0.000s each 5.000s
  restart always
etcd1
  env ETCD_INITIAL_CLUSTER=etcd0=http://etcd0:2380,etcd1=http://etcd1:2380
  env NAME=etcd1
  image etcd:3.5
  address 10.5.0.3
  after etcd0 starts
  restart always
client
  mount files tests:/tests read-only
  after etcd0 is healthy
  after etcd1 starts
)");
}

}  // namespace
}  // namespace gyre::compose_test
