#!/usr/bin/env bash
# Reproduces the crash without gyre and without faults: three primaries on loopback each give one slot to the next.
# With an argument, they take turns. That is the control.
cd "$(mktemp -d)" || exit
trap '{ kill -9 "${pids[@]}"; wait; } 2>/dev/null; rm -rf "$PWD"' EXIT

cli() { timeout 20 valkey-cli -h 127.0.0.1 -p $((24100 + $1)) "${@:2}"; }

await_migrations() {
  for _ in {1..20}; do
    sleep 1
    if grep -A1 "ASSERTION FAILED" ./*.log; then echo "A server crashed in round $round."; exit 1; fi
    for node in 0 1 2; do cli $node cluster getslotmigrations; done | grep -A1 -x state |
      grep -qvxE "state|success|failed|--" || break
  done
}

for n in 0 1 2; do
  mkdir $n
  valkey-server --dir $n --bind 127.0.0.1 --port $((24100 + n)) --cluster-port $((24200 + n)) --cluster-enabled yes \
    --appendonly yes >$n.log &
  pids+=($!)
done
sleep 2
valkey-cli --cluster create 127.0.0.1:2410{0,1,2} --cluster-yes >/dev/null
sleep 3
for n in 0 1 2; do ids+=("$(cli $n cluster myid)"); done
for round in {1..15}; do
  for n in 0 1 2; do
    slot=$((n * 5500 + round))
    cli $n cluster migrateslots slotsrange $slot $slot node "${ids[(n + 1) % 3]}" >/dev/null &
    [ $# -eq 0 ] || await_migrations
  done
  await_migrations
done
echo "No crash."
