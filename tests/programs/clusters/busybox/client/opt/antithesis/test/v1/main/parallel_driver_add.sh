#!/bin/sh
# Adds a member, and notes what was confirmed.
id=$(od -An -N8 -tx8 /dev/urandom | tr -d ' ')
if timeout 5 wget -qO- "http://store/cgi-bin/add?$id" | grep -q ok; then echo "$id" >>/confirmed; fi
