#!/bin/bash
# Puts every file of Quorate in its place, for tools/install and tools/package.
# Usage: packaging/lay_out.sh ROOT PREFIX COMMIT
#
# The files go to ROOT/PREFIX and expect to be used at PREFIX. ROOT may be empty.

set -euo pipefail
umask 022

root=$1 prefix=$2 commit=$3
etc="${prefix%/}/etc/quorate"
[[ "${prefix}" != /usr ]] || etc=/etc/quorate
to="${root}${prefix}"

# put FOLDER FILE...
put() { install -D --mode=644 --target-directory="$1" -- "${@:2}"; }

# fill TEMPLATE FILE: copies the template, with values for its @NAMES@.
fill() {
  local text
  text=$(< "$1")
  text=${text//@BIN@/"${prefix%/}/bin"}
  text=${text//@ETC@/"${etc}"}
  text=${text//@RELEASE@/"${release}"}
  text=${text//@COMPILE_OPTIONS@/"${compile_options}"}
  text=${text//@LINK_OPTIONS@/"${link_options}"}
  mkdir --parents -- "${2%/*}"
  printf '%s\n' "${text}" > "$2"
}

read -r _ release _ < <(tools/quorate/quorate --version)
compile_options=$(paste --serial --delimiters=' ' packaging/client/compile_options)
link_options=$(paste --serial --delimiters=' ' packaging/client/link_options)

for program in broker/server/brokerd coord/server/coordd \
  tools/drill/quorate-drill tools/kubernetes/quorate-pod tools/quorate/quorate; do
  install -D --strip --target-directory="${to}/bin" -- "${program}"
  # The programs that quorate calls have no --version.
  [[ "${program}" == */quorate-* ]] ||
    packaging/stamp "${commit}" "${to}/bin/${program##*/}"
done

install -D --mode=644 --strip --target-directory="${to}/lib/quorate" -- \
  tools/cluster/preload/libquorate-partition.so

for server in coordd brokerd; do
  fill "packaging/systemd/${server}.service" \
    "${to}/lib/systemd/system/${server}.service"
  cat packaging/systemd/common.service \
    >> "${to}/lib/systemd/system/${server}.service"
  # The operator's configuration stays.
  [[ -e "${root}${etc}/${server}.conf" ]] ||
    fill "packaging/etc/${server}.conf" "${root}${etc}/${server}.conf"
done
fill packaging/systemd/zookeeper-guard.conf \
  "${to}/lib/systemd/system/zookeeper.service.d/quorate.conf"
fill packaging/systemd/sysusers.conf "${to}/lib/sysusers.d/quorate.conf"
fill packaging/systemd/tmpfiles.conf "${to}/lib/tmpfiles.d/quorate.conf"

/usr/bin/python3 -B docs/generate_manuals.py "${to}/bin" "${to}/share"
put "${to}/share/doc/quorate" CHANGELOG.md LICENSE README.md
put "${to}/share/doc/quorate/docs" docs/*.md docs/*.png
put "${to}/share/doc/quorate/docs/reference" docs/reference/*.md
put "${to}/share/quorate" packaging/monitoring/{alerts.yml,dashboard.json}

put "${to}/lib" packaging/client/libquorate.a
strip --strip-debug -- "${to}/lib/libquorate.a"
while read -r file; do
  put "${to}/include/quorate/${file%/*}" "${file}"
done < packaging/client/includes
fill packaging/library/quorate.pc "${to}/lib/pkgconfig/quorate.pc"
for file in packaging/library/*.cmake; do
  fill "${file}" "${to}/lib/cmake/Quorate/${file##*/}"
done
