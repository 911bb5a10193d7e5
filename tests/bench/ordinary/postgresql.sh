#!/bin/sh
set -e
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
if [ ! -d data ]; then
  initdb -U app --wal-segsize=1 --no-sync --locale=C data
  echo 'host all all all trust' >> data/pg_hba.conf
fi
exec postgres -D data -h '*' -k /tmp -c shared_buffers=8MB
