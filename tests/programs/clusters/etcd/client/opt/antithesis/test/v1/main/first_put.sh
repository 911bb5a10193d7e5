#!/bin/bash
# Writes one key while all is well.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
ask 0 kv/put '{"key": "00000000"}' && echo 00000000 >/var/confirmed
