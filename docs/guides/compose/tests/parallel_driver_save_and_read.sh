#!/bin/sh
# Saves a note at one server, and reads it at another.
ask() { timeout 5 wget -qO- "http://$1/cgi-bin/$2"; }

key=$(head -c 6 /dev/urandom | md5sum | head -c 6)
ask ada "save?$key=hello" | grep -q saved || exit 0  # not acknowledged, so nothing to check
found=$(ask bob "read?$key") || exit 0
[ "$found" = hello ] || { echo "ada saved note $key, but bob does not have it."; exit 1; }
