#!/bin/bash
# Adds a member to a set, and notes what the primary has confirmed.
id=$(od -An -N8 -tx8 /dev/urandom | tr -d ' ')
reply=$(timeout 5 redis-cli -h primary SADD members "$id")
[[ $reply = [01] ]] && echo "$id" >>/var/confirmed
exit 0
