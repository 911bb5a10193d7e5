#!/bin/bash
# Writes and reads in a row.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
for _ in {1..20}; do
  put_and_get || exit 1
  sleep 0.3
done
