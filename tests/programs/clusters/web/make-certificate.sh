#!/bin/sh
# Makes the proxy's certificate for localhost. It is valid from now on, for 30 days.
set -e
cd "$(dirname "$0")"
mkdir -p certs
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30 -subj /CN=localhost \
  -addext subjectAltName=DNS:localhost -keyout certs/localhost.key -out certs/localhost.crt
