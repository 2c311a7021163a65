#!/bin/bash
# Builds two OCI images from the portable archive and a few of this machine's
# programs, and puts them beside the archive. They differ only in the user that
# they start as. It needs no container engine, and no root.
# Usage: packaging/make_image.sh FOLDER/quorate-VERSION-linux-ARCH.tar.gz

set -euo pipefail
umask 022

archive=$1
IFS=- read -r _ release _ <<< "${archive##*/}"
scratch=$(mktemp --directory)
trap 'rm -rf -- "${scratch}"' EXIT
root="${scratch}/root"
layout="${scratch}/layout"
image="${layout}:${release}"

mkdir --parents -- "${root}"/{bin,opt/quorate,etc/quorate,data,dev,proc,tmp}
tar --extract --file="${archive}" --strip-components=1 --no-same-owner \
  --directory="${root}/opt/quorate"
cp -- "$(command -v busybox)" "${root}/bin"
for applet in $(busybox --list); do
  [[ "${applet}" == busybox ]] || ln --symbolic busybox "${root}/bin/${applet}"
done
# Health checks use bash and curl. OpenSSL's module reads Java 8's key stores.
extras=(/bin/bash /usr/bin/{curl,setpriv}
  "$(pkg-config --variable=modulesdir libcrypto)/legacy.so")
mapfile -t libraries < <(
  ldd "${extras[@]}" "${root}"/{bin/busybox,opt/quorate/{bin/*,lib/quorate/sasl2/*}} |
    grep --only-matching --perl-regexp '\s\K/(usr/)?lib\S+' | sort --unique)
cp --dereference --parents --target-directory="${root}" -- \
  "${extras[@]}" "${libraries[@]}"
ln --symbolic ../usr/bin/curl "${root}/bin"
ln --symbolic ../../bin/{bash,env} "${root}/usr/bin"
packages=$("$(dirname -- "$0")/packages_of" "${extras[@]}" "${libraries[@]}")
licences="${root}/opt/quorate/share/doc/quorate/libraries"
for package in busybox ${packages}; do
  cp -- "/usr/share/doc/${package}/copyright" "${licences}/${package}"
  dpkg-query --show --showformat='${source:Package}=${source:Version}\n' \
    "${package}" >> "${licences}/SOURCES"
done
sort --unique --output="${licences}/SOURCES" "${licences}/SOURCES"
files="$(dirname -- "$0")/image"
install --mode=644 -- "${files}/coordd.conf" "${root}/etc/quorate"
install -- "${files}"/{nc,quorate-*,zkServer.sh} "${root}/opt/quorate/bin"
echo 'hosts: files dns' > "${root}/etc/nsswitch.conf"
# Without this, only the first line of /etc/hosts with a name counts.
echo 'multi on' > "${root}/etc/host.conf"
# A compose file may name the user of ZooKeeper's or Confluent's image.
for user in root:x:0 zookeeper:x:1000 appuser:x:1000 quorate:x:65532; do
  echo "${user}:${user##*:}::/data:" >> "${root}/etc/passwd"
  echo "${user}:" >> "${root}/etc/group"
done
# Any user may write here, because some platforms choose the user themselves. A
# new volume takes this mode, also at the paths of ZooKeeper's images.
install --directory --mode=1777 -- "${root}"/{data,datalog,tmp,bitnami{,/zookeeper{,/data}}} \
  "${root}"/var/lib/zookeeper/{data,log}

tar --create --owner=0 --group=0 --sort=name --file="${scratch}/layer.tar" \
  --directory="${root}" .
umoci init --layout "${layout}"
umoci new --image "${image}"
umoci raw add-layer --image "${image}" "${scratch}/layer.tar"
# image/Containerfile has the same settings. Compose hands a replaced container's
# anonymous volumes only to an image that declares the same paths.
umoci config --image "${image}" \
  --config.env PATH=/opt/quorate/bin:/bin --config.env KRB5RCACHEDIR=/data \
  --config.volume /data --config.volume /datalog \
  --config.volume /var/lib/zookeeper/data --config.volume /var/lib/zookeeper/log \
  --config.exposedports 2181/tcp --config.exposedports 7400/tcp \
  --config.exposedports 7401/tcp \
  --config.cmd quorate-start \
  --config.label "org.opencontainers.image.version=${release}"
umoci gc --layout "${layout}"

# umoci knows no health checks. Docker takes the image's name from manifest.json,
# and others from index.json.
# Usage: pack NAME FILE USER [VARIABLE]
pack() {
  /usr/bin/python3 - "${layout}" "$1" "${@:3}" << 'END'
import hashlib, json, os, sys
os.chdir(sys.argv[1])
def blob(entry): return "blobs/" + entry["digest"].replace(":", "/")
def rewrite(entry, value):
    data = json.dumps(value).encode()
    os.remove(blob(entry))
    entry.update(digest="sha256:" + hashlib.sha256(data).hexdigest(), size=len(data))
    with open(blob(entry), "wb") as file:
        file.write(data)
index = json.load(open("index.json"))
entry, = index["manifests"]
manifest = json.load(open(blob(entry)))
config = json.load(open(blob(manifest["config"])))
config["config"]["User"] = sys.argv[3]
config["config"]["Env"] += sys.argv[4:]
second = 10**9
config["config"]["Healthcheck"] = {
    "Test": ["CMD", "quorate-healthcheck"], "Interval": 5 * second,
    "Timeout": 10 * second, "StartPeriod": 300 * second}
rewrite(manifest["config"], config)
rewrite(entry, manifest)
entry["annotations"] = {
    "org.opencontainers.image.ref.name": sys.argv[2],
    "io.containerd.image.name": "docker.io/library/" + sys.argv[2]}
with open("index.json", "w") as file:
    json.dump(index, file)
with open("manifest.json", "w") as file:
    json.dump([{"Config": blob(manifest["config"]), "RepoTags": [sys.argv[2]],
                "Layers": [blob(each) for each in manifest["layers"]]}], file)
END
  tar --create --owner=0 --group=0 --mode=a+rX --directory="${layout}" \
    --file="$2" blobs index.json manifest.json oci-layout
}
pack "quorate:${release}" "${archive%.tar.gz}.oci.tar" 65532:65532
pack "quorate:${release}-root" "${archive%.tar.gz}.oci-root.tar" 0:0 \
  RUN_AS_VOLUME_OWNER=yes
