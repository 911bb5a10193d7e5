#!/bin/sh
for i in $(seq 20); do busybox wget -qO- "http://front/cgi-bin/order?order-$i" >/dev/null; sleep 1; done
all=$(busybox wget -qO- http://store/cgi-bin/all)
for i in $(seq 20); do echo "$all" | grep -qx "order-$i" || { echo "order-$i was confirmed and is not stored"; exit 1; }; done
