#!/bin/bash
# grep -q exits at its first match; a printf that is still writing dies of SIGPIPE, and pipefail calls that a failure.
# Report: xroche/httrack#822. With "fixed" grep reads a here-string.
set -uo pipefail

output=$'starting\nmarker found\nsize 4096\nsize 8192\ndone'

has_marker() {
  if [ "${1:-}" = fixed ]; then
    grep -q marker <<<"$output"
  else
    printf '%s\n' "$output" | grep -q marker
  fi
}

has_marker "$@" || {
  echo "no marker in the output (status $?)" >&2
  exit 1
}
