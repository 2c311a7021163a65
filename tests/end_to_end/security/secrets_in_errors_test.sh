#!/bin/bash
# No program repeats a secret that is given in place of a file's name.
# Usage: secrets_in_errors_test.sh QUORATE COORDD BROKERD

# shellcheck source=tests/end_to_end/cluster.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/../cluster.sh"

BROKERD="${PWD}/$3"
cd "${SCRATCH}"
quorate cert init ca > /dev/null
quorate cert issue member:1 --ca ca > /dev/null
pem=$(< ca/member-1.key)
encoded=$(base64 --wrap=0 ca/member-1.key)
parts=(-e "$(sed -n 3p ca/member-1.key)" -e "${encoded:80:40}" -e hunter2)

# conceals WHAT COMMAND...: the command fails, names WHAT, and shows no secret.
conceals() {
  local said
  if said=$(timeout 60 env "${@:2}" 2>&1 < /dev/null); then
    fail "$1: the command has succeeded"
  elif grep --quiet --fixed-strings "${parts[@]}" <<< "${said}"; then
    fail "$1: the secret is in: ${said}"
  elif [[ "${said}" != *"$1"*"expected the name of a file"* ]]; then
    fail "$1: the mistake is not explained in: ${said}"
  fi
}

free_address
member=("${QUORATE_COORDD}" --dir member --listen "${address}"
  --founders "1=${address}" --await-init=false --zookeeper-listen 127.0.0.1:2181)
broker=("${BROKERD}" --dir broker --endpoints "${address}")
client=("${QUORATE}" ls / --endpoints "${address}")
others=("--tls-cert=${PWD}/ca/member-1.pem" "--tls-ca=${PWD}/ca/ca.pem")

# Some tools put a variable's lines on one, and others encode them.
for key in "${pem}" "${pem//$'\n'/ }" "${pem//$'\n'/\\n}" "${encoded}"; do
  conceals "private key" "COORDD_TLS_KEY=${key}" "${member[@]}" "${others[@]}"
  conceals "private key" "BROKERD_TLS_KEY=${key}" "${broker[@]}" "${others[@]}"
  conceals "private key" "QUORATE_TLS_KEY=${key}" "${client[@]}" "${others[@]}"
  conceals "private key" "${client[@]}" "${others[@]}" --tls-key "${key}" --json
  conceals "private key" "COORDD_ZOOKEEPER_TLS_KEY=${key}" "${member[@]}" \
    --zookeeper-tls-cert ca/member-1.pem --zookeeper-tls-ca ca/ca.pem
  # One PEM file often holds both a certificate and its key.
  conceals certificate "COORDD_TLS_CERT=${key}" "${member[@]}" \
    --tls-key ca/member-1.key --tls-ca ca/ca.pem
done
printf 'tls-key = %s\n' "${pem}" > pasted.conf
conceals tls-key "${member[@]}" --config pasted.conf

conceals keytab "COORDD_ZOOKEEPER_KEYTAB=${encoded}" "${member[@]}" \
  --zookeeper-principal zookeeper/a.example@EXAMPLE.ORG
conceals sasl-users COORDD_ZOOKEEPER_SASL_USERS=ann:hunter2 "${member[@]}"
conceals auth-file BROKERD_AUTH_FILE=digest:ann:hunter2 "${broker[@]}"
conceals auth-file "${client[@]}" --auth-file digest:ann:hunter2
conceals --config "${member[@]}" --config "${pem}"
conceals CA "${QUORATE}" cert issue client:ann --ca "${pem}"
up=("${QUORATE}" cluster up --members 1 "${others[@]/#/--coordd-flag=}")
conceals "private key" "${up[@]}" --dir joined "--coordd-flag=--tls-key=${pem}"
conceals "private key" "${up[@]}" --dir apart --coordd-flag=--tls-key \
  "--coordd-flag=${pem}"
conceals --config "${up[@]}" --dir config "--coordd-flag=--config=${pem}"

mkdir data
printf 'dataDir=data\nclientPort=2181\n' > zoo.cfg
conceals JAAS "${QUORATE}" zookeeper convert zoo.cfg \
  --jaas 'Server { DigestLoginModule required user_ann="hunter2"; };'
printf '%s\n' secureClientPort=2281 ssl.keyStore.location=ca/member-1.key \
  ssl.keyStore.passwordPath=hunter2 >> zoo.cfg
conceals passwordPath "${QUORATE}" zookeeper convert zoo.cfg

# The name of a missing file is still shown.
expect 2 "missing.key: No such file" "${client[@]:1}" "${others[@]}" \
  --tls-key missing.key
report
