#!/bin/sh
# Each member that was confirmed is there.
touch /confirmed
for _ in $(seq 60); do
  if timeout 5 wget -qO /all http://store/cgi-bin/all; then
    while read -r id; do grep -qx "$id" /all || { echo "lost: $id"; exit 1; }; done </confirmed
    echo "$(wc -l </confirmed) are there"
    exit 0
  fi
  sleep 1
done
exit 1
