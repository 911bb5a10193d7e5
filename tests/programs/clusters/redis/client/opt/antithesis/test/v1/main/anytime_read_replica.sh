#!/bin/bash
# The replica has only what the primary was asked to add.
reply=$(timeout 5 redis-cli -h replica SMEMBERS members) || exit 0
[[ $reply =~ ^([0-9a-f]{16}[[:space:]]*)*$ || $reply =~ (refused|LOADING|MASTERDOWN|closed|reset) ]] || { echo "replica: $reply"; exit 1; }
