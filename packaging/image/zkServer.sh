#!/bin/sh
# Answers the commands and health checks that were written for ZooKeeper's image.

case "${1:-}" in
  start-foreground) exec quorate-start ;;
  status)
    quorate-healthcheck mode && exit
    echo "Error contacting service. It is probably not running."
    exit 1
    ;;
esac
echo "zkServer.sh: expected 'status' or 'start-foreground'; found '${1:-}'" >&2
exit 2
