#!/bin/bash
# Builds quorate-VERSION-linux-ARCH.tar.gz into a folder, for tools/package. It
# holds the programs and every library that they load, except glibc's.
# Usage: packaging/make_archive.sh FOLDER COMMIT

set -euo pipefail
umask 022

folder=$1 commit=$2
scratch=$(mktemp --directory)
trap 'rm -rf -- "${scratch}"' EXIT
read -r _ release _ < <(tools/quorate/quorate --version)
name="quorate-${release}-linux-$(uname --machine)"
to="${scratch}/${name}"
licences="${to}/share/doc/quorate/libraries"

packaging/lay_out.sh "${scratch}" /usr "${commit}"
mkdir --parents -- "${to}/lib/quorate/sasl2" "${licences}"
cp --archive -- "${scratch}"/usr/{bin,share} "${scratch}/etc" "${to}"
cp -- "${scratch}/usr/lib/quorate/libquorate-partition.so" "${to}/lib/quorate"
# The libraries' copyright files refer to these, and the outage drill reads one.
cp --recursive -- /usr/share/common-licenses "${to}/share"

system=$(pkg-config --variable=libdir libsasl2)
plugins=("${system}"/sasl2/lib{digestmd5,gssapiv2}.so)
mapfile -t libraries < <(ldd "${to}"/bin/* "${plugins[@]}" |
  awk '/=>/ { print $3 }' | sort --unique |
  grep --invert-match --line-regexp --fixed-strings \
    --file=<(dpkg-query --listfiles libc6 | sed 'p; s|^/usr||'))
install --mode=644 -- "${plugins[@]}" "${to}/lib/quorate/sasl2"
install --mode=644 -- "${libraries[@]}" "${to}/lib/quorate"

packages=$(packaging/packages_of "${plugins[@]}" "${libraries[@]}" &&
  packaging/compiled_in)
for package in ${packages}; do
  cp -- "/usr/share/doc/${package}/copyright" "${licences}/${package}"
done
# shellcheck disable=SC2016
xargs dpkg-query --show --showformat='${source:Package}=${source:Version}\n' \
  <<< "${packages}" | sort --unique > "${licences}/SOURCES"

# Unlike a RUNPATH, an RPATH also applies to what the libraries and plug-ins
# load, so those stay as Debian built them.
# shellcheck disable=SC2016
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/quorate' "${to}"/bin/*

mkdir --parents -- "${folder}"
tar --create --gzip --owner=0 --group=0 --sort=name \
  --file="${folder}/${name}.tar.gz" --directory="${scratch}" "${name}"
