#!/bin/sh
# Starts one of three Consul servers, with the default timeouts.
exec consul agent -server -bootstrap-expect 3 -node "$GYRE_NODE" -data-dir data -client 0.0.0.0 \
  -retry-join n0 -retry-join n1 -retry-join n2 -retry-interval 1s -hcl 'disable_update_check = true'
