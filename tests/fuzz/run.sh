#!/bin/bash
# Usage: run.sh FUZZER TARGET RUNS [ARGUMENT...]
# Under a sanitizer, .bazelrc lowers the number of mutants. The seeds and the
# past findings always run.
exec "$1" "$2" "--runs=$(($3 / ${QUORATE_ROUND_STRIDE:-1}))" "${@:4}"
