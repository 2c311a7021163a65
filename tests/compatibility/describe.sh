# Sourced by make_fixtures and by the test, so that both look at the same data.
# shellcheck shell=bash

# Prints all that the fixtures in this directory hold, as lines of JSON. Their
# cluster must be running.
describe() {
  local path command
  quorate ls -r /app --auth digest:u:p | while read -r path; do
    for command in get stat "acl get"; do
      # shellcheck disable=SC2086
      quorate ${command} "${path}" --auth digest:u:p --json
    done
  done
  quorate quota get /app --json
  quorate consume orders --until-end --json | sort
  quorate group describe readers --json
  quorate dlq list --spool spool.db --json
}
