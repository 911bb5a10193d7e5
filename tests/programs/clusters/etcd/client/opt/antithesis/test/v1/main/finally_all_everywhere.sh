#!/bin/bash
# Each member has all confirmed keys.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
all_there_soon 0 && all_there_soon 1 && all_there_soon 2
