#!/bin/sh
# Starts Patroni with its default timeouts. With BUG=async, replication is asynchronous, which is also the default.
set -e
name=$(uname -n)
synchronous=true
if [ "$BUG" = async ]; then synchronous=false; fi
cat > /data/patroni.yaml <<END
scope: main
name: $name
restapi: {listen: "0.0.0.0:8008", connect_address: "$name:8008"}
etcd3: {host: "etcd:2379"}
bootstrap:
  dcs:
    synchronous_mode: $synchronous
    synchronous_mode_strict: $synchronous
    postgresql: {use_pg_rewind: true}
  initdb: [no-sync, {wal-segsize: "1"}]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $name:5432
  data_dir: /data/postgresql
  pgpass: /data/pgpass
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  basebackup: {checkpoint: fast}
  parameters: {unix_socket_directories: /tmp, shared_buffers: 8MB, jit: "off"}
END
chown postgres /data
exec gosu postgres patroni /data/patroni.yaml
