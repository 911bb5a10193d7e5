#!/bin/bash
# Each payment that was confirmed is there.
touch /var/confirmed
for _ in {1..60}; do
  if there=$(psql -Atc "SELECT id FROM payments"); then
    lost=$(grep -vxFf <(echo "$there") /var/confirmed)
    [ -z "$lost" ] || { echo "lost: $lost"; exit 1; }
    echo "$(wc -l </var/confirmed) are there"
    exit 0
  fi
  sleep 1
done
echo "the server does not answer"
exit 1
