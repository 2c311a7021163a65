# Sourced by the scripts of this folder: where things are, and how Bazel runs.
# What runs before a script enters its container must work on a Mac, which has
# Bash 3 and none of GNU's tools.
# shellcheck shell=bash

set -euo pipefail
# Bash carries on after Ctrl-C if the running program catches it, as Bazel does.
trap 'exit 130' INT

# Every script answers --help with its first comment, before it does anything.
for argument in "$@"; do
  if [[ "${argument}" == -h || "${argument}" == --help ]]; then
    sed -n '2,/^$/s/^# \{0,1\}//p' "$0"
    exit 0
  fi
done

CALLER_FOLDER=$(pwd -P)
QUORATE_ROOT=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
cd -- "${QUORATE_ROOT}"

# Prints a path of the caller as an absolute one. It removes "." and "..", as
# Docker does in a mount point. The path need not exist.
absolute() {
  local path="" part parts
  [[ "$1" == /* ]] || path=${CALLER_FOLDER%/}
  IFS=/ read -ra parts <<< "./$1"
  for part in "${parts[@]}"; do
    case "${part}" in
      "" | .) ;;
      ..)
        [[ ! -L "${path}" ]] || path=$(cd -- "${path}" && pwd -P)
        path=${path%/*}
        ;;
      *) path+="/${part}" ;;
    esac
  done
  printf '%s\n' "${path:-/}"
}

# Whether Bazel can work below the path: it fails on a space, and on a character
# outside ASCII.
suits_bazel() { [[ "$1" != *" "* && "$1" != *[![:ascii:]]* ]]; }

# Creates the folder for this user alone, or exits if it is somebody else's.
make_private_folder() {
  [[ -d "$1" ]] || mkdir -m 700 -- "$1"
  [[ ! -O "$1" ]] || return 0
  echo "$1 belongs to somebody else; set HOME or TMPDIR" >&2
  exit 1
}

# HOME and USER may be unset; HOME may name a folder that cannot be written to.
if [[ -z "${HOME:-}" ]]; then
  HOME=$(getent passwd "$(id -u)" | cut -d: -f6 || true)
fi
export USER="${USER:-$(id -u)}"
BAZEL_STARTUP=()
if [[ -d "${HOME}" && -w "${HOME}" ]]; then
  BAZEL_CACHE="${XDG_CACHE_HOME:-${HOME}/.cache}/quorate-bazel"
else
  HOME="${TMPDIR:-/tmp}/quorate-$(id -u)"
  make_private_folder "${HOME}"
  BAZEL_STARTUP+=("--output_user_root=${HOME}/bazel")
  BAZEL_CACHE="${HOME}/quorate-bazel"
fi
export HOME
# If the home does not suit Bazel, it works elsewhere, with a link to the cache.
if ! suits_bazel "${HOME}${BAZEL_CACHE}"; then
  elsewhere="${TMPDIR:-/var/tmp}/quorate-$(id -u)"
  make_private_folder "${elsewhere}"
  mkdir -p -- "${BAZEL_CACHE}"
  ln -sfn -- "${BAZEL_CACHE}" "${elsewhere}/cache"
  BAZEL_CACHE="${elsewhere}/cache"
  BAZEL_STARTUP=("--output_user_root=${elsewhere}/bazel")
fi
# For whoever needs another place for Bazel's output.
if [[ -n "${QUORATE_OUTPUT_BASE:-}" ]]; then
  BAZEL_STARTUP+=("--output_base=${QUORATE_OUTPUT_BASE}")
fi

# Prints the name of a container engine that works, or fails.
container_engine() {
  local engine
  for engine in docker podman; do
    if [[ "${QUORATE_CONTAINER:-${engine}}" == "${engine}" ]] &&
      "${engine}" info &> /dev/null; then
      echo "${engine}"
      return
    fi
  done
  return 1
}

# Says why container_engine has failed, and what to do.
explain_container_engines() {
  local engine installed=false
  for engine in docker podman; do
    [[ "${QUORATE_CONTAINER:-${engine}}" == "${engine}" ]] || continue
    command -v "${engine}" > /dev/null || continue
    installed=true
    echo "${engine} is installed, but '${engine} info' fails. Check that it" \
      "runs and that you may use it. It says:"
    "${engine}" info 2>&1 > /dev/null | sed 's/^/  /' || true
  done >&2
  "${installed}" || echo "Install Docker or Podman." >&2
}

# setup_natively TASK...: installs the packages on this machine. Returns 1 if
# the caller is to use tools/container instead, and exits if neither way works.
setup_natively() {
  case "${QUORATE_CONTAINER:-}" in
    "") ;;
    no) tools/setup "$@" >&2 && return || exit ;;
    docker | podman) return 1 ;;
    *)
      echo "QUORATE_CONTAINER must be docker, podman or no" >&2
      exit 2
      ;;
  esac
  # Debian's relatives may have the packages, but a container is more certain.
  if grep -qsx ID=debian /etc/os-release &&
    grep -qsxE 'VERSION_ID="1[23]"' /etc/os-release ||
    ! container_engine > /dev/null; then
    tools/setup "$@" >&2 && return
    if ! container_engine > /dev/null; then
      echo "With Docker or Podman, this command runs in a Debian container" \
        "instead." >&2
      explain_container_engines
      exit 1
    fi
  fi
  echo "Debian's packages cannot be installed here; using a container." >&2
  return 1
}

# The absolute paths that a script's container must see.
inputs=()
output_folders=()

# run_in_container TASKS ARGUMENT...: starts this script again in a container.
run_in_container() {
  local path flags=(--tasks "$1")
  # The engine would create a missing path as a folder that belongs to root.
  for path in ${inputs[@]+"${inputs[@]}"}; do
    [[ ! -f "${path}" && ! -d "${path}" ]] || flags+=(--share "${path}")
  done
  for path in ${output_folders[@]+"${output_folders[@]}"}; do
    mkdir -p -- "${path}"
    flags+=(--share "${path}")
  done
  shift
  exec tools/container "${flags[@]}" "tools/${0##*/}" "$@"
}

# Prints the commit of this checkout, or nothing if it is no git clone.
source_commit() {
  [[ ! -e .git ]] || git describe --always --dirty --abbrev=12 --exclude='*'
}

# Whether no earlier build has left anything in the cache.
is_first_build() { [[ -z "$(ls -A -- "${BAZEL_CACHE}" 2> /dev/null)" ]]; }

announce_first_build() {
  is_first_build || return 0
  echo "The build cache is empty, so this run compiles the programs from" \
    "source, with optimisation. That takes 7 to 15 minutes on two cores." \
    "Later runs compile only what has changed." >&2
}

# build_programs LABEL... [-- BAZEL_OPTION...]: builds programs, optimised, into
# out/bin/; each is called as its target is.
build_programs() {
  local programs=() bin program built copy
  while (($# > 0)) && [[ "$1" != -- ]]; do
    programs+=("$1")
    shift
  done
  (($# == 0)) || shift
  # After the build, this call would have to wait for any build that has queued.
  bin=$(bazel info "$@" bazel-bin)
  lenient_bazel build "$@" -- "${programs[@]}"
  mkdir -p out/bin
  for program in "${programs[@]}"; do
    built="${program#//}"
    # One rename puts it in place, so it can be started at any moment, and a
    # process that runs keeps its own file.
    copy=$(mktemp "out/bin/.${program##*:}.XXXXXX")
    install --mode=755 -- "${bin}/${built/://}" "${copy}"
    case "${program##*:}" in
      brokerd | coordd | quorate) packaging/stamp "$(source_commit)" "${copy}" ;;
    esac
    mv --force -- "${copy}" "out/bin/${program##*:}"
    echo "out/bin/${program##*:}"
  done
}

# Prints the folder in which to run Bazel. If Bazel cannot work in the path of
# the checkout, this is a folder of links to its files.
bazel_workspace() {
  if suits_bazel "${QUORATE_ROOT}"; then
    echo "${QUORATE_ROOT}"
    return
  fi
  local links entry
  links="${BAZEL_CACHE}-links/$(cksum <<< "${QUORATE_ROOT}" | cut -d' ' -f1)"
  mkdir -p -- "${links}"
  for entry in "${QUORATE_ROOT}"/* "${QUORATE_ROOT}"/.[!.]*; do
    [[ -L "${links}/${entry##*/}" || "${entry##*/}" == out ]] ||
      ln -s -- "${entry}" "${links}"
  done
  echo "${links}"
}

# Prints how many KiB of memory are available, also under the limit of a
# container or of another control group.
available_memory_kib() {
  local group files=(/sys/fs/cgroup/{memory.max,memory/memory.limit_in_bytes})
  group=$(sed -n 's/^0:://p' /proc/self/cgroup)
  while [[ "${group}" == /?* ]]; do
    files+=("/sys/fs/cgroup${group}/memory.max")
    group=${group%/*}
  done
  { cat /proc/meminfo "${files[@]}" 2> /dev/null || true; } | awk '
    $1 == "MemAvailable:" { least = $2 }
    /^[0-9]+$/ && $1 / 1024 < least { least = $1 / 1024 }
    END { printf "%.0f\n", least }'
}

# The memory of one compiler in a plain build. Bazel reckons with 250 MB.
COMPILER_KIB=1200000

# Prints how many compilers can run at once. Bazel itself needs about 0.8 GB.
compile_jobs() {
  local jobs=$((($(available_memory_kib) - 800000) / COMPILER_KIB)) cores
  cores=$(nproc)
  echo $((jobs < 1 ? 1 : jobs < cores ? jobs : cores))
}

# bazel COMMAND ARGUMENT...: runs Debian's Bazel, whatever comes first on PATH,
# with the user's cache and without downloads. Without a terminal, it reports
# progress less often.
bazel() {
  local command=$1
  shift
  local options=(--experimental_repository_disable_download) jobs
  case "${command}" in
    aquery | info) options+=("--disk_cache=${BAZEL_CACHE}") ;;
    build | test | run)
      options+=("--disk_cache=${BAZEL_CACHE}")
      jobs=$(compile_jobs)
      ((jobs == $(nproc))) || options+=("--jobs=${jobs}")
      [[ -t 2 ]] || options+=(--curses=no --show_progress_rate_limit=20)
      ;;
  esac
  env --chdir="$(bazel_workspace)" \
    /usr/bin/bazel ${BAZEL_STARTUP[@]+"${BAZEL_STARTUP[@]}"} "${command}" \
    "${options[@]}" "$@"
}

has_ci_compiler() { [[ "$(g++ -dumpversion)" == 12 ]]; }

LENIENT=--copt=-Wno-error

# lenient_bazel COMMAND ARGUMENT...: runs Bazel for somebody who wants the
# programs, and whom the warnings of a newer compiler must not stop. CI uses
# g++ 12, so there the options stay those of tools/test, and share its cache.
lenient_bazel() {
  if has_ci_compiler; then
    bazel "$@"
  else
    bazel "$1" "${LENIENT}" "${@:2}"
  fi
}
