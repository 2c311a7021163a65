#!/bin/bash
# One round of the workload `commands`. With this seed, the controller is cut from
# the other brokers for 40 s, and then all brokers are down for 7 s.
#
# Usage: commands_test.sh FAULTS COORDD BROKERD LIBFAULTY QUORATE

set -euo pipefail

# The program looks for the others beside itself.
bin="${TEST_TMPDIR}/bin"
mkdir -p -- "${bin}"
cp -- "$1" "${bin}/faults"
for file in "${@:2}"; do
  ln -sf -- "$(realpath -- "${file}")" "${bin}/$(basename -- "${file}")"
done

summary="${TEST_TMPDIR}/summary.json"
"${bin}/faults" --seed 14 --rounds 1 --round 56s --workloads commands \
  --faults brokers-down,long-controller-cut --json > "${summary}" || {
  cat -- "${summary}"
  exit 1
}
grep --quiet '"brokers-down":{"struck":1' -- "${summary}"
grep --quiet '"long-controller-cut":{"struck":1' -- "${summary}"
grep --quiet '"answered":[1-9]' -- "${summary}"
