#!/bin/sh
# Usage: create-database.sh DIRECTORY
# Creates a PostgreSQL data directory with BullMQ's schema.
set -eu

# PostgreSQL refuses to run as root, so it gets another user id in a user namespace.
unshare --map-user=1 initdb -U postgres -A trust --wal-segsize=1 --no-sync --locale=C -E UTF8 "$1" >/dev/null
echo 'host all all all trust' >>"$1/pg_hba.conf"
printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = ''" 'shared_buffers = 8MB' >>"$1/postgresql.conf"

unshare --map-user=1 pg_ctl -s -D "$1" -l /dev/null -o '-h 127.0.0.1 -p 25432' start
trap 'unshare --map-user=1 pg_ctl -s -D "$1" stop' EXIT
node -e '
const client = new (require("pg").Client)("postgres://postgres@127.0.0.1:25432/postgres");
client.connect().then(() => require("bullmq").runMigrations(client)).then(() => client.end());'
