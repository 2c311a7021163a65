#!/bin/bash
# Builds the Debian packages into a folder, for tools/package.
# Usage: packaging/make_debs.sh FOLDER COMMIT

set -euo pipefail
umask 022

folder=$1 commit=$2
scratch=$(mktemp --directory)
trap 'rm -rf -- "${scratch}"' EXIT
debian="${scratch}/quorate/debian"

install -D --mode=644 --target-directory="${debian}" packaging/debian/*
chmod +x -- "${debian}/rules"
packaging/lay_out.sh "${debian}/tmp" /usr "${commit}"
# Debian 12 keeps units in /lib, which later releases forbid.
units=usr/lib/systemd
if [[ "$(< /etc/debian_version)" == 12* ]]; then
  mkdir -- "${debian}/tmp/lib"
  mv -- "${debian}/tmp/${units}" "${debian}/tmp/lib"
  units=lib/systemd
fi
echo "${units}" >> "${debian}/quorate.install"
# Debian keeps licences in one shared folder.
rm -- "${debian}/tmp/usr/share/doc/quorate/LICENSE"

read -r _ release _ < <(tools/quorate/quorate --version)
cat > "${debian}/changelog" << END
quorate (${release}) bookworm; urgency=medium

  * See CHANGELOG.md in the package quorate.

 -- $(sed -n 's/^Maintainer: //p' "${debian}/control")  $(date --rfc-email)
END

# The packages that hold the libraries which a user's program links. Parts
# of libc, such as -lrt, have no file of their own.
dev_packages=$(sed 's/^-l\(.*\)/-print-file-name=lib\1.so/' \
  packaging/client/link_options | xargs --max-args=1 g++ | grep '^/' |
  xargs realpath --no-symlinks | xargs dpkg-query --search |
  cut --delimiter=: --fields=1 | sort --unique | paste --serial --delimiters=,)
echo "dev:Depends=${dev_packages}" > "${debian}/libquorate-dev.substvars"

# Debian Policy 2.3 wants all notices in a package's own copyright file.
# shellcheck disable=SC2016
sources=$(packaging/compiled_in | xargs dpkg-query --show \
  --showformat='${Package} ${source:Package} (= ${source:Version})\n' |
  sort --unique --key=2)
built_using=
while read -r package source; do
  printf '\n======== %s ========\n\n' "${source}"
  cat -- "/usr/share/doc/${package}/copyright"
  built_using+="${built_using:+, }${source}"
done <<< "${sources}" >> "${debian}/copyright"
echo "static:Built-Using=${built_using}" |
  tee --append "${debian}"/{quorate,libquorate-dev}.substvars > /dev/null

(cd -- "${scratch}/quorate" && DEB_RULES_REQUIRES_ROOT=no debian/rules binary)
install -D --mode=644 --target-directory="${folder}" -- "${scratch}"/*.deb
