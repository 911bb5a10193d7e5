#!/bin/bash
# A member that answers has all confirmed keys.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
all_there $((SRANDOM % 3))
[ $? != 1 ]
