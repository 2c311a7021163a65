#!/bin/sh
# Answers the health checks that were written for ZooKeeper's image.

if [ "${1:-}" != status ]; then
  echo "zkServer.sh: expected 'status'; the command quorate-start starts the server" >&2
  exit 2
fi
port=${ZOOKEEPER_CLIENT_PORT:-${ZOO_PORT_NUMBER:-2181}}
address=${COORDD_ZOOKEEPER_LISTEN:-:${port}}
echo srvr | nc -w 5 127.0.0.1 "${address##*:}" | grep '^Mode: ' && exit
echo "Error contacting service. It is probably not running."
exit 1
