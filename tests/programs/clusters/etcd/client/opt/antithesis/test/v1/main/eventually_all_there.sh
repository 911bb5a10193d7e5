#!/bin/bash
# One member has all confirmed keys again.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
all_there_soon $((SRANDOM % 3))
