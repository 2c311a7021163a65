#!/bin/sh
# Answers the commands and health checks that were written for ZooKeeper's image.

found=$*
if [ "${1:-}" = --config ] && [ $# -ge 2 ]; then
  export ZOO_CONF_DIR="$2"
  shift 2
fi
case "$#:${1:-}" in
  1:start-foreground) exec quorate-start ;;
  2:start-foreground) ZOOCFG=$2 exec quorate-start ;;
  *:status)
    quorate-healthcheck mode && exit
    echo "Error contacting service. It is probably not running."
    exit 1
    ;;
esac
echo "zkServer.sh: expected '[--config DIRECTORY] start-foreground [ZOO_CFG]'" \
  "or 'status'; found '${found}'" >&2
exit 2
