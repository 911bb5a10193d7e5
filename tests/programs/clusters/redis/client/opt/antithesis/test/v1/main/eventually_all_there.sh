#!/bin/bash
# Each member that was confirmed is there, in the end also at the replica.
touch /var/confirmed
for host in primary replica; do
  for _ in {1..60}; do
    lost=$(grep -vxFf <(timeout 5 redis-cli -h $host SMEMBERS members) /var/confirmed)
    [ -z "$lost" ] && continue 2
    sleep 1
  done
  echo "$host lost: $lost"
  exit 1
done
echo "$(wc -l </var/confirmed) are there"
