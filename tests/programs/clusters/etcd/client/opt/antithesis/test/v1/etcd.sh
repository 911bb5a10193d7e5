# shellcheck shell=bash
# Requests to etcd's JSON gateway. Keys are eight digits, which are base64 as they stand.

# ask MEMBER PATH BODY
ask() { curl -fsm 2 "http://etcd$1:2379/v3/$2" -d "$3"; }

# Writes a new key at one member and, once that is confirmed, looks for it at the next.
put_and_get() {
  local key=$((10000000 + SRANDOM % 90000000)) member=$((SRANDOM % 3)) reply
  ask $member kv/put "{\"key\": \"$key\"}" >/dev/null || return 0
  echo $key >>/var/confirmed
  reply=$(ask $(((member + 1) % 3)) kv/range "{\"key\": \"$key\", \"serializable\": $SERIALIZABLE}") || return 0
  [[ $reply = *$key* ]] && return 0
  echo "etcd$member confirmed $key, and etcd$(((member + 1) % 3)) does not have it"
  return 1
}

# all_there MEMBER: status 1 if it lacks a key that was confirmed before it was asked, 2 if it does not answer.
all_there() {
  local keys reply key
  mapfile -t keys </var/confirmed
  reply=$(ask "$1" kv/range '{"key": "AA==", "range_end": "AA==", "keys_only": true}') || return 2
  for key in "${keys[@]}"; do
    [[ $reply = *$key* ]] || { echo "etcd$1 lost $key"; return 1; }
  done
  echo "${#keys[@]} are there"
}

# The same, for a member that may still be starting.
all_there_soon() {
  local status
  for _ in {1..30}; do
    all_there "$1"
    status=$?
    [ $status = 2 ] || return $status
    sleep 1
  done
  echo "etcd$1 does not answer"
  return 1
}
