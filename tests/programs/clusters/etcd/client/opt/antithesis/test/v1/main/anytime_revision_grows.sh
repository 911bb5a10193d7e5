#!/bin/bash
# A read never shows an older revision than one that had been read before it began.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
mapfile -t seen 2>/dev/null </var/revisions
[[ $(ask $((SRANDOM % 3)) kv/range '{"key": "00000000"}') =~ \"revision\":\"([0-9]+)\" ]] || exit 0
revision=${BASH_REMATCH[1]}
for earlier in "${seen[@]}"; do
  ((earlier <= revision)) || { echo "revision $revision after $earlier"; exit 1; }
done
echo "$revision" >>/var/revisions
