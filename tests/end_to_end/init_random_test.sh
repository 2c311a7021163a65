#!/bin/bash
# Runs init_random_test.py in a network of its own.
# Usage: init_random_test.sh QUORATE COORDD

tests=$(realpath --no-symlinks -- "${BASH_SOURCE[0]%.sh}.py")
# shellcheck source=tests/end_to_end/machines.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/machines.sh"

export QUORATE
/usr/bin/python3 "${tests}"
