#!/bin/sh
# Starts the server on n1. usage: store.sh redis|sql
[ "$1" = sql ] || exec redis-server --protected-mode no --appendonly yes --appendfsync always
mkdir -p app
exec /usr/sbin/mariadbd --no-defaults --datadir="$PWD" --socket="$PWD/socket" --user="$(id -un)" --skip-grant-tables \
  --innodb-log-file-size=4M --innodb-buffer-pool-size=16M --innodb-use-native-aio=0 --innodb-stats-persistent=0
