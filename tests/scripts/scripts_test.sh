#!/bin/bash
# The scripts of tools/ on a machine where no package can be installed. The
# package manager and the container engines are mocks that record their calls.

set -euo pipefail

scratch=$(realpath -- "${TEST_TMPDIR}")
root="${scratch}/my checkout"
mkdir -- "${root}" "${scratch}/bin"
cp --recursive --dereference tools .devcontainer .gitattributes "${root}"
cd -- "${scratch}"
export HOME=${scratch} PATH=${scratch}/bin:${PATH} CALLS=${scratch}/calls
unset QUORATE_CONTAINER QUORATE_IN_CONTAINER XDG_CACHE_HOME

# ENGINE names the engine that works. It has no image yet.
cat > bin/mock << 'END'
#!/bin/bash
echo "${0##*/} $*" >> "${CALLS}"
case "${0##*/} $1" in
  "dpkg-query "*) ;;
  "${ENGINE:-} --version") echo "${ENGINE} version 1" ;;
  "${ENGINE:-} info") echo "${ENGINE_INFO:-}" ;;
  "${ENGINE:-} build") [[ "$2" != --help ]] || echo "${BUILD_HELP:-}" ;;
  "${ENGINE:-} run") exit 6 ;;
  *" info") echo "permission denied" >&2 && exit 1 ;;
  *) exit 1 ;;
esac
END
chmod +x bin/mock
for name in apt-get docker dpkg-query lslocks podman sudo; do ln -s mock "bin/${name}"; done

fail() {
  echo "FAILED: $1" >&2
  cat output calls >&2
  exit 1
}

# expect EXIT_CODE SCRIPT ARGUMENT...
expect() {
  local code=0
  : > calls
  "${root}/tools/$2" "${@:3}" &> output || code=$?
  ((code == $1)) || fail "${*:2}: exit code ${code}, expected $1"
}

has() { grep --quiet --fixed-strings -- "$2" "$1" || fail "$1 lacks: $2"; }
lacks() { ! grep --quiet --fixed-strings -- "$2" "$1" || fail "$1 has: $2"; }

echo "--help installs and builds nothing"
for script in "${root}"/tools/*; do
  [[ -x "${script}" && "${script}" != */bazel ]] || continue
  expect 0 "${script##*/}" --help
  has output "Usage: tools/${script##*/}"
  [[ ! -s calls ]] || fail "${script} --help called a program"
done

echo "without an engine, the user learns both ways"
expect 1 demo
has output "Docker or Podman"
has output bazel-bootstrap
has output "docker is installed, but"
has output "  permission denied"
lacks output "Install Docker"

echo "the demo moves into a container, with its files and its exit code"
touch "my input"
for engine in docker podman; do
  ENGINE=${engine} expect 6 demo --input "my input" --out=report --seed 1
  has calls "${engine} build --file .devcontainer/Dockerfile"
  has calls "--user $(id -u):$(id -g)"
  for path in "${root}" "${scratch}/my input" "${scratch}/report"; do
    has calls "--volume ${path}:${path} "
  done
  has calls "tools/demo --input ${scratch}/my input --seed 1 --out ${scratch}/report"
  lacks calls unconfined
  [[ -O report ]] || fail "the engine would create the folder as root"
  rmdir report
done

echo "so do the tests"
export ENGINE=podman
expect 6 test style unit
has calls "TASKS=build test"
has calls "tools/test style unit"
expect 6 test
has calls "TASKS=core"
lacks calls unconfined

echo "so do scenarios and faults, with few programs on the host"
mkdir few notes
for name in cat cksum cut dirname id mkdir sort uname; do
  ln -s "$(command -v "${name}")" few
done
ln -s ../bin/mock few/podman
enters() { PATH=${scratch}/few QUORATE_CONTAINER=podman expect 6 "$@"; }
shares() { has calls "--volume ${scratch}/$1:${scratch}/$1 "; }
enters scenario --why
has calls "tools/scenario --why"
enters scenario --without 14 --html=pages/a.html "my input" -- -missing
has calls "--without 14 --html ${scratch}/pages/a.html ${scratch}/my input -- ${scratch}/-missing"
shares pages
shares "my input"
lacks calls "--volume ${scratch}/-missing"
enters faults
enters faults --html=charts/a.html --dir data --programs notes --seed 1
has calls "--html ${scratch}/charts/a.html --dir ${scratch}/data --programs ${scratch}/notes --seed 1"
for name in charts data notes; do shares "${name}"; done
expect 1 faults --namespaces
has output "privileges that the container lacks"

echo "no mount point has dots, or occurs twice"
ln -s "${root}/tools" link
for path in "./my checkout/." "${root}/new/..//" link/..; do
  enters demo --out "${path}" --input "notes/../my input"
  has calls "--input ${scratch}/my input --out ${root}"
  [[ "$(grep --only-matching -e --volume calls | wc -l)" == 3 ]] || fail "mounts for ${path}"
done
enters container --share ./notes true
shares notes
enters demo --input -
has calls "tools/demo --input - "

echo "only a builder that knows --load gets it"
expect 6 demo
lacks calls --load
BUILD_HELP="  --load" expect 6 demo
has calls " --load tools"

echo "the build moves into a container too, and only a shell shares this machine's network"
expect 6 build --config=quick
has calls "tools/build --config=quick"
lacks calls "--network host"
expect 6 container --tasks build
has calls "--network host"

echo "on a Mac, a shell publishes a port for the status page instead"
printf '#!/bin/sh\necho Darwin\n' > bin/uname
chmod +x bin/uname
expect 6 container --tasks build
rm bin/uname
port=$(grep --only-matching --perl-regexp 'TCP-LISTEN:\K\d+' output)
has calls "--publish 127.0.0.1:${port}:${port} "
lacks calls "--network host"

echo "so does rootless Docker, whose host network is not this machine's"
ENGINE=docker ENGINE_INFO=name=rootless expect 6 container --tasks build
has calls "--publish 127.0.0.1:"
lacks calls "--network host"

echo "--help of a command belongs to that command"
expect 6 container quorate --help
has calls "quorate --help"

echo "QUORATE_CONTAINER decides"
QUORATE_CONTAINER=no expect 1 demo
lacks calls podman
QUORATE_CONTAINER=podman expect 6 demo
lacks calls dpkg-query
QUORATE_CONTAINER=docker expect 1 demo
has output "no working Docker or Podman"
QUORATE_CONTAINER=yes expect 2 demo

echo "setup waits for another apt, also for one that starts just before it"
mkdir busy
printf '#!/bin/sh\nexec "$@"\n' > busy/sudo
cat > busy/lslocks << 'END'
#!/bin/sh
[ ! -e "${HOME}/lock" ] || echo /var/lib/apt/lists/lock unattended-upgr 77
rm -f "${HOME}/lock"
END
cat > busy/apt-get << 'END'
#!/bin/sh
echo "apt-get $*" >> "${CALLS}"
[ ! -e "${HOME}/lock" ] || exit 100
[ ! -e "${HOME}/race" ] || { mv "${HOME}/race" "${HOME}/lock"; exit 100; }
END
chmod +x busy/*
touch lock race
PATH=${scratch}/busy:${PATH} expect 1 setup build  # The mock installs nothing.
has output "waiting for unattended-upgr (process 77)"
has calls " install --yes "

echo "a clone by Git for Windows has the same bytes"
printf 'stored\r\nbytes\n' > "${root}/fixture"
git -C "${root}" init --quiet
git -C "${root}" -c core.autocrlf=true add .
git -C "${root}" -c core.autocrlf=true checkout-index --all --prefix=../windows/
rm -rf "${root}/.git"
diff --recursive --brief --exclude=out "${root}" windows || fail "Git has changed a file"

echo "Bazel runs in a folder of links if it cannot run in the checkout or the home"
for name in "a space" Téléchargements; do
  mkdir -- "${name}"
  cp --recursive "${root}/tools" "${name}"
  for home in "${scratch}" "${scratch}/${name}"; do
    found=$(HOME=${home} TMPDIR=${scratch} bash -c 'source "$0"; bazel_workspace' \
      "${name}/tools/common.sh")
    [[ "${found}" != *"${name}"* && "${found}/tools" -ef "${name}/tools" ]] ||
      fail "the workspace of ${name} is ${found}"
  done
done

echo "the full run names the setting for namespaces before it builds"
ln -s mock bin/unshare
printf '#!/bin/sh\n' > "${root}/tools/setup"
QUORATE_CONTAINER=no expect 1 test all
has output apparmor_restrict_unprivileged_userns
lacks output "==>"

echo "the compilers fit into the memory, also into that of a container"
# jobs_with AVAILABLE_KIB LIMIT_BYTES: prints the jobs on a machine of 16 cores.
jobs_with() {
  MEMORY="MemAvailable: $1 kB"$'\n'$2 bash -c 'source "$0"
    cat() { echo "${MEMORY}"; }
    nproc() { echo 16; }
    compile_jobs' "${root}/tools/common.sh"
}
found="$(jobs_with 64000000 max) $(jobs_with 8000000 max) $(jobs_with 500000 max)"
found+=" $(jobs_with 64000000 $((4 << 30)))"
[[ "${found}" == "16 6 1 2" ]] || fail "jobs: ${found}"

echo "the sanitizers' compilers and the lint fit into the memory too"
cat >> "${root}/tools/common.sh" << 'END'
available_memory_kib() { echo 8000000; }
nproc() { echo 16; }
# The tests print SUMMARY and end with STATUS; UNBUILT has failed to build.
bazel() {
  echo "bazel $*" >> "${CALLS}"
  case "$1" in
    info) echo "${HOME}/command.log" ;;
    build) [[ -z "${UNBUILT:-}" ]] || printf 'Target %s failed to build\n' ${UNBUILT} ;;
    test) printf '%b\n' "${SUMMARY:-}" > "${HOME}/command.log" && return "${STATUS:-0}" ;;
  esac
}
END
QUORATE_CONTAINER=no expect 0 test asan
has calls " --jobs=3 "
mkdir -p "${root}/tools/build_rules"
echo 'import sys; print("tidy", *sys.argv[1:])' > "${root}/tools/build_rules/tidy.py"
expect 0 lint --no-bazel new.cc
has output "tidy 4 new.cc"

echo "the lint's result counts, although it runs beside the tests"
ln -sf /bin/true bin/unshare
printf '#!/bin/sh\n' > "${root}/tools/compile_commands"
printf '#!/bin/sh\n' > "${root}/tools/lint"
QUORATE_CONTAINER=no expect 0 test unit lint asan
printf '#!/bin/sh\nexit 1\n' > "${root}/tools/lint"
QUORATE_CONTAINER=no expect 1 test unit lint asan
has output "FAILED lint"

echo "each test is counted from Bazel's summary, and each failure is named"
export QUORATE_CONTAINER=no
summary='//a:fresh   PASSED in 0.1s\n\r\e[1A\e[K//a:old   \e[0m(cached) \e[32mPASSED\e[0m in 1s'
SUMMARY=${summary} expect 0 test
has output "3 passed, 0 failed"
summary+='\n//a:slow   TIMEOUT in 9s\n//a:split   (1/2 cached) FAILED in 1 out of 2 in 1s'
SUMMARY=${summary} STATUS=3 expect 1 test
has output "FAILED core //a:slow"
has output "FAILED core //a:split"
has output "3 passed, 2 failed"
SUMMARY='//a:fifth   FAILED TO BUILD' UNBUILT="//a:fifth //a:sixth" STATUS=1 expect 1 test
has output "FAILED core //a:sixth"
has output "0 passed, 3 failed"
STATUS=3 expect 1 test

echo "with another compiler, only the core tests tolerate warnings, as the demo does"
printf '#!/bin/sh\necho 13\n' > bin/g++
chmod +x bin/g++
expect 0 test
has calls " --copt=-Wno-error "
lacks calls debian13
expect 0 test long
lacks calls -Wno-error
unset QUORATE_CONTAINER

echo "the chart has the alerts, also if Git has stored their link as a text file"
mkdir -p "${root}"/{out/package,packaging/{helm/quorate,monitoring}}
ln -s /bin/true "${root}/packaging/make_image.sh"
echo "groups: []" > "${root}/packaging/monitoring/alerts.yml"
echo ../../monitoring/alerts.yml > "${root}/packaging/helm/quorate/alerts.yml"
expect 0 package
found=$(tar --extract --to-stdout --file="${root}/out/package/quorate-chart.tgz" \
  quorate/alerts.yml)
[[ "${found}" == "groups: []" ]] || fail "the chart's alerts are: ${found}"

echo "only the first build announces that it takes long"
echo 'build_programs() { exit 7; }' >> "${root}/tools/common.sh"
for script in build demo; do
  QUORATE_CONTAINER=no expect 7 "${script}"
  has output "The build cache is empty"
done
has output "While you wait, read docs/concepts.md"
mkdir -p .cache/quorate-bazel/cas
QUORATE_CONTAINER=no expect 7 demo
lacks output "The build cache is empty"
lacks output "While you wait"

echo "in a container, the fault tests keep their logs in the checkout"
echo 'build_programs() { :; }' >> "${root}/tools/common.sh"
mkdir -p "${root}/out/bin"
ln -s "$(command -v printenv)" "${root}/out/bin/faults"
TMPDIR="" QUORATE_CONTAINER=no QUORATE_IN_CONTAINER=1 expect 0 faults TMPDIR
has output "${root}/out"

echo "Ctrl-C ends a script, although the running program catches it"
cat > bin/interrupted << 'END'
#!/bin/bash
echo interrupted >> "${CALLS}"
trap 'exit 8' INT
kill -INT 0
END
chmod +x bin/interrupted
# The script gets a process group of its own, as in a terminal.
ends_at_ctrl_c() {
  local code=0
  : > calls
  setsid --wait env --default-signal=INT "${root}/tools/$1" "${@:2}" &> output || code=$?
  [[ "${code} $(sed -n '/^interrupted/,$p' calls)" == "130 interrupted" ]] ||
    fail "$1 went on after Ctrl-C, and ended with ${code}"
}
echo 'bazel() { interrupted; }' >> "${root}/tools/common.sh"
QUORATE_CONTAINER=no ends_at_ctrl_c test
cp bin/interrupted "${root}/tools/setup"
for script in build demo faults scenario; do ENGINE="" ends_at_ctrl_c "${script}" --why; done

echo "without Debian's Bazel, a launcher gets its own version"
sed --in-place "s|^DEBIAN_BAZEL=.*|DEBIAN_BAZEL=${scratch}/bin/bazel-4|" \
  "${root}/tools/bazel"
ln -s mock bin/bazel-9
BAZEL_REAL=bazel-9 expect 1 bazel build //...
has calls "bazel-9 build //..."
BAZEL_REAL="" expect 1 bazel build //...
has output "run tools/setup"
ln -s mock bin/bazel-4
BAZEL_REAL=bazel-9 expect 1 bazel build //...
has calls "bazel-4 "
lacks calls bazel-9

echo "in containers, Bazel's commands take turns"
expect 6 container true
has calls "--env QUORATE_IN_CONTAINER=1 "
rm bin/bazel-4
mkfifo finish server
cat > bin/bazel-4 << 'END'
#!/bin/bash
echo "$*" >> "${CALLS}"
case "$*" in
  *first) read -r < finish ;;
  *second) read -r -t 60 <> server & ;;
  *outer) "${HOME}/my checkout/tools/bazel" inner ;;
  *inner) exit 3 ;;
esac
END
chmod +x bin/bazel-4
bazel_inside() { QUORATE_IN_CONTAINER=1 timeout 30 "${root}/tools/bazel" "$@"; }
await() {
  local deadline=$((SECONDS + 20))
  until grep --quiet "$2" "$1" || ((SECONDS > deadline)); do sleep 0.05; done
  has "$1" "$2"
}
: > calls
bazel_inside first &
await calls first
bazel_inside second &> output &
await output "waiting for it"
lacks calls second
echo > finish
wait
has calls second

echo "neither an idle server nor an outer Bazel makes a command wait"
QUORATE_IN_CONTAINER=1 expect 3 bazel outer
lacks output waiting
echo > server
