# Sourced by the tests that paste the manual. An operator has exported
# QUORATE_ENDPOINTS and QUORATE_BROKERS for a real ensemble, for which a decoy
# stands in. No page may connect to it, or leave a file in the checkout.
# shellcheck shell=bash

# Starts the decoy, and takes the current folder as the reader's checkout.
# The decoy ends with the calling shell.
start_reader() {
  local answer shell=${BASHPID}
  # It has an address of its own, so that no client of another test finds it
  # on a reused port. It answers each caller with the number of earlier ones.
  exec {answer}< <(exec python3 -c '
import os, socket, sys
server = socket.create_server(("127.0.0.99", 0))
server.settimeout(0.2)
print("%s:%d" % server.getsockname(), flush=True)
callers = 0
while os.getppid() == int(sys.argv[1]):
    try:
        with server.accept()[0] as connection:
            callers += 1
            connection.sendall(b"%d\n" % (callers - 1))
    except OSError:
        pass' "${shell}")
  read -r -u "${answer}" DECOY
  exec {answer}<&-
  CHECKOUT=${PWD}
  export DECOY CHECKOUT
  checkout_files=$(list_checkout)
  begin_practice
}

list_checkout() { (cd "${CHECKOUT}" && find . | sort); }

# Readers enter in the middle of a page, so a practice cannot rely on the
# variables or the folder that an earlier one has set.
begin_practice() {
  export QUORATE_ENDPOINTS=${DECOY} QUORATE_BROKERS=${DECOY}
  unset QUORATE_DIR
  cd "${CHECKOUT}" || return
}
export -f begin_practice

# blocks LANGUAGE PAGE: prints the content of the page's code blocks, with a
# call of begin_practice before each practice. A practice begins with a block
# that follows the words "to practise", or that names QUORATE_DIR. In a
# transcript, it must set that variable, because the last block unsets it.
blocks() {
  awk -v language="$1" '
    BEGIN { marker = (language == "console" ? "QUORATE_DIR=" : "QUORATE_DIR") }
    /^ *```/ && !inside { inside = 1; wanted = ($1 == "```" language); next }
    /^ *```/ {
      if (wanted) {
        if (announced || block ~ marker)
          print (language == "console" ? "$ " : "") "begin_practice"
        printf "%s", block
        announced = 0
      }
      inside = 0
      block = ""
      next
    }
    inside { block = block $0 "\n"; next }
    /[Tt]o practise/ { announced = 1 }' "$2"
}

# A busy machine may elect another leader at any time, and a member without a
# quorum changes its role as it campaigns. Whole seconds have no decimal point.
normalise() {
  sed --regexp-extended 's/[0-9]+/0/g; s/ +/ /g; s/still leads/leads now/
    s/[a-z.]+, not serving/not serving/; s/0[.]0 s/0 s/g'
}

# find_shown LINE OUTPUT: prints the first line of the output that matches the
# page's line, or fails.
find_shown() {
  local expected actual original
  expected=$(normalise <<< "$1")
  while IFS= read -r actual && IFS= read -r -u 3 original; do
    if [[ "${actual}" == "${expected}" ||
      ("${expected}" == *... && "${actual}" == "${expected%...}"*) ]]; then
      printf '%s\n' "${original}"
      return 0
    fi
  done < <(normalise <<< "$2") 3<<< "$2"
  return 1
}

# shows LINE OUTPUT: whether the page's line occurs in the output.
shows() { find_shown "$@" > /dev/null; }

# The decoy accepts in order, so its answer covers all earlier connections.
# That question counts too, so ask only once.
check_decoy() {
  local callers
  read -r callers < "/dev/tcp/${DECOY/://}" || return
  ((callers > 0)) || return 0
  echo "the page has connected ${callers} times to the reader's real ensemble" >&2
  return 1
}

check_checkout() {
  local changes
  changes=$(diff <(echo "${checkout_files}") <(list_checkout)) && return
  echo "the page has changed the checkout:" >&2
  grep --max-count=20 '^[<>]' <<< "${changes}" >&2
  return 1
}

# Runs both checks, also if the first one fails.
check_reader() {
  local code=0
  check_decoy || code=1
  check_checkout || code=1
  return "${code}"
}
