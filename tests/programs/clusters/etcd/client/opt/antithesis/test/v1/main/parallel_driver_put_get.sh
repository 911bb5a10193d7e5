#!/bin/bash
# A confirmed write is seen by the next read.
# shellcheck source=/dev/null
. "${0%/*}/../etcd.sh"
put_and_get
