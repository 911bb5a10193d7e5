#!/bin/bash
# Writes the configuration that the environment asks for, and runs the server as user zookeeper.
set -e
if [ "$(id -u)" = 0 ]; then
  mkdir -p /conf /data
  chown -R zookeeper /conf /data
  exec gosu zookeeper "$0" "$@"
fi
if [ ! -e /conf/zoo.cfg ]; then
  read -ra servers <<<"$ZOO_SERVERS"
  printf '%s\n' dataDir=/data tickTime=2000 initLimit=5 syncLimit=2 admin.enableServer=false "${servers[@]}" >/conf/zoo.cfg
fi
[ -e /data/myid ] || echo "${ZOO_MY_ID:-1}" >/data/myid
read -ra options <<<"$JVMFLAGS"
exec java "${options[@]}" -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar "$@" /conf/zoo.cfg
