name: patroni
x-member: &member
  image: patroni:3
  restart: unless-stopped
  environment: ["BUG=${BUG:-}"]
  depends_on:
    etcd: {condition: service_healthy}
services:
  etcd:
    image: etcd:3.4
    command: >-
      etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
    healthcheck: {test: [CMD, curl, -fs, "http://localhost:2379/health"], interval: 1s, retries: 30}
    volumes: [/data]
  pg0: {<<: *member, hostname: pg0}
  pg1: {<<: *member, hostname: pg1}
