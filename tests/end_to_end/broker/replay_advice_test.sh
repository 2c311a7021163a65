#!/bin/bash
# The advice to replay does not repeat brokers that were just refused.
# Usage: replay_advice_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"
export QUORATE_BROKERD="${PWD}/$3"
unset QUORATE_BROKERS QUORATE_DIR
cd "${SCRATCH}" || exit

declare -A broker
for name in real stray; do
  cluster_up "${name}" --members 1 --brokers 1 > /dev/null
  broker[${name}]=$(quorate broker list --dir "${name}" --json | json_field address)
done
both=${broker[real]},${broker[stray]}

advice() {
  quorate produce orders --dlq spool --delivery-timeout 2s "$@" <<< apples &> said || true
  sed -n 's/.*quorate dlq replay --spool spool //p' said
}

choice="--brokers HOST:PORT,..."
equal "${choice}" "$(advice --brokers "${both}")" "the advice after a flag"
equal "${choice}" "$(QUORATE_BROKERS=${both} advice)" "the advice after a variable"

echo "another cause keeps the brokers, and a pin always stays"
equal "--brokers ${broker[real]} --pin-file pin" \
  "$(advice --brokers "${broker[real]}" --pin-file pin)" "the advice without a topic"
equal "--pin-file pin ${choice}" \
  "$(advice --brokers "${broker[stray]}" --pin-file pin)" "the advice with a pin"
report
