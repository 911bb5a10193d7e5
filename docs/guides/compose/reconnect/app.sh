#!/bin/sh
# Holds one connection to the database, and serves its state at /status.
httpd -h /tmp
while true; do
    nc db 5000 -e sh -c 'echo connected > /tmp/status; cat > /dev/null'
    echo disconnected > /tmp/status
    sleep infinity
done
