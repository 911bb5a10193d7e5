#!/bin/bash
# Pays once, and notes what the server has confirmed.
id=$(od -An -N8 -tx8 /dev/urandom | tr -d ' ')
for _ in 1 2 3; do
  if psql -qc "INSERT INTO payments VALUES ('$id', 1) ON CONFLICT DO NOTHING"; then
    echo "$id" >>/var/confirmed
    exit 0
  fi
  sleep 1
done
