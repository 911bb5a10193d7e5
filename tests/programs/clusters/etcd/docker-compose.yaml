x-member: &member
  image: etcd:3.4
  healthcheck: {test: [CMD, curl, -fs, "http://localhost:2379/health"], interval: 1s, retries: 30}
  volumes: [/data]
x-settings: &settings
  ETCD_DATA_DIR: /data/etcd
  ETCD_INITIAL_CLUSTER: etcd0=http://etcd0:2380,etcd1=http://etcd1:2380,etcd2=http://etcd2:2380
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
services:
  etcd0:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: etcd0
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd0:2380
  etcd1:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
  etcd2:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
  client:
    image: etcd-client:3.4
    environment: ["SERIALIZABLE=${SERIALIZABLE:-false}"]
    depends_on:
      etcd0: {condition: service_healthy}
      etcd1: {condition: service_healthy}
      etcd2: {condition: service_healthy}
