#!/bin/sh
# Writes the configuration that the environment asks for, and runs the server as user rabbitmq.
set -e
mkdir -p /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
printf '%s\n' "default_user = $RABBITMQ_DEFAULT_USER" "default_pass = $RABBITMQ_DEFAULT_PASS" 'loopback_users = none' >/etc/rabbitmq/rabbitmq.conf
chown -R rabbitmq /etc/rabbitmq /var/lib/rabbitmq /var/log/rabbitmq
exec gosu rabbitmq env HOME=/var/lib/rabbitmq "$@"
