#!/usr/bin/env bash
# Makes a bare Debian machine ready for `npm run test:full`: Docker engine, Podman, Chromium, and the tools that tests call.
# With --gate, it installs only what `npm test -- --gate` needs.
set -euo pipefail
case "$*" in
'') is_full=true ;;
--gate) is_full=false ;;
*) echo 'usage: ci-setup.sh [--gate]' >&2; exit 2 ;;
esac
export DEBIAN_FRONTEND=noninteractive
get() { apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "$@" >/dev/null; }

# Debian 12's Docker 20.10 and Compose 1.29 are too old for current projects. Only these packages come from Debian 14;
# they need nothing else from it.
newer_docker() {
  local packages=(docker.io docker-cli docker-buildx docker-compose containerd tini-static) mirror
  local source=/etc/apt/sources.list.d/newer-docker.list pins=/etc/apt/preferences.d/newer-docker
  mirror=$(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' | sed -n 's/^bookworm //p' | sort -u)
  [ -n "$mirror" ] || return 1
  echo "deb [check-valid-until=no signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror forky main" >"$source"
  printf 'Package: %s\nPin: release n=forky\nPin-Priority: %s\n\n' '*' -1 "${packages[*]}" 990 >"$pins"
  apt-get update -qq && get "${packages[@]}" iptables && return
  rm "$source" "$pins"
  return 1
}

# Installs packages of conda-forge into /opt/orrery-tests/NAME, with the client that the machine has: GitHub's runners have conda.
from_conda_forge() {
  local prefix=/opt/orrery-tests/$1 client
  shift
  [ "$(cat "$prefix/.packages" 2>/dev/null)" != "$*" ] || return 0
  client=$(command -v micromamba || command -v mamba || command -v conda) || client=false
  rm -rf "$prefix"
  if "$client" create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$@" >/dev/null; then
    echo "$*" >"$prefix/.packages"
  else
    echo "could not install $*, which needs micromamba or conda; its tests are reported as skipped" >&2
  fi
}

# These need nothing from apt, and download while it unpacks.
{
  from_conda_forge mysql mysql-server
  from_conda_forge mongodb mongodb
  if $is_full; then
    for major in 18 20 22 24; do from_conda_forge "node-$major" "nodejs=$major"; done
    from_conda_forge kubernetes kubernetes-{server,node,client}=1.34 etcd coredns
  fi
} &
conda_packages=$!

need=()
get_needed() {
  [ ${#need[@]} -gt 0 ] || return 0
  [ -n "${is_updated:-}" ] || apt-get update -qq
  is_updated=1
  get "${need[@]}"
  need=()
}

command -v dockerd >/dev/null || newer_docker || need+=(docker.io iptables)
command -v ip >/dev/null || need+=(iproute2)
if $is_full; then
  command -v mmdebstrap >/dev/null || need+=(mmdebstrap)
  [ -f /usr/share/keyrings/debian-archive-keyring.gpg ] || need+=(debian-archive-keyring)
fi
get_needed

# dockerd waits for the process named in its pid file, and a killed daemon's pid may have been reused.
forget_ended() {
  local pid_file=$1 program=$2
  [ "$(cat "/proc/$(cat "$pid_file" 2>/dev/null)/comm" 2>/dev/null)" = "$program" ] || rm -f "$pid_file"
}

if ! docker info >/dev/null 2>&1; then
  forget_ended /run/docker.pid dockerd
  forget_ended /run/docker/containerd/containerd.pid containerd
  setsid nohup dockerd >/tmp/orrery-dockerd.log 2>&1 </dev/null &
  for _ in $(seq 1 60); do
    docker info >/dev/null 2>&1 && break
    sleep 0.5
  done
  docker info >/dev/null 2>&1 || tail -n 20 /tmp/orrery-dockerd.log
fi
# Without systemd, all containers together get the processor share of one session, and tests start dozens of sessions.
if [ -w /sys/fs/cgroup/cpu ] && [ ! -d /run/systemd/system ]; then
  mkdir -p /sys/fs/cgroup/cpu/docker
  echo 8192 >/sys/fs/cgroup/cpu/docker/cpu.shares
fi
docker info --format 'Docker {{.ServerVersion}}, {{.Driver}}, {{.NCPU}} CPUs'

# The headless shell costs half as much as a whole browser; Ubuntu has no such package, but its runners have Chrome.
[ -x /usr/bin/chromium-headless-shell ] || [ -x /usr/bin/google-chrome ] || need+=(chromium-headless-shell)
[ -x /bin/busybox ] || need+=(busybox-static)
docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null || need+=(docker-compose)
command -v ps >/dev/null || need+=(procps)
command -v curl >/dev/null || need+=(curl)
command -v jq >/dev/null || need+=(jq)
command -v openssl >/dev/null || need+=(openssl)
command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || need+=(postgresql)
command -v redis-server >/dev/null || need+=(redis-server)
if ! $is_full; then
  get_needed
  wait "$conda_packages"
  exit
fi

# The image and the other packages each keep one core busy, so they are installed side by side.
# A failure here must not stop the other tests: those that need the image are then reported as skipped.
bash "$(dirname "$0")/../e2e/compose/real-apps/build-image.sh" || echo 'could not build the image of the real applications' >&2 &
image_build=$!

command -v podman >/dev/null || need+=(podman)
[ -x /usr/lib/podman/netavark ] || need+=(netavark aardvark-dns)
command -v strace >/dev/null || need+=(strace)
command -v etcd >/dev/null || need+=(etcd-server)
/usr/bin/python3 -c 'import flask, gunicorn, psycopg2, redis, requests' 2>/dev/null ||
  need+=(python3-flask python3-gunicorn python3-psycopg2 python3-redis python3-requests)
command -v lintian >/dev/null || need+=(lintian)
command -v makensis >/dev/null || need+=(nsis)
command -v fakeroot >/dev/null || need+=(fakeroot)
command -v dpkg-deb >/dev/null || need+=(dpkg-dev)
[ -x /usr/lib/cni/bridge ] || need+=(containernetworking-plugins)
command -v docker-registry >/dev/null || { need+=(docker-registry); is_registry_new=1; }
get_needed
# The package's own server would take port 5000, which the course tests need.
[ -z "${is_registry_new:-}" ] || systemctl disable --now docker-registry 2>/dev/null || true
wait "$conda_packages"
wait "$image_build"

# Podman's API for the engine tests, on a socket of their own that whoever ran sudo may use.
podman_socket=/run/orrery-podman.sock
podman_answers() { curl -fs --max-time 5 --unix-socket "$podman_socket" http://podman/_ping >/dev/null; }
if ! podman_answers; then
  # By default Podman asks for more files and processes than a virtual machine may allow.
  printf '[containers]\ndefault_ulimits = ["nofile=%s:%s", "nproc=4096:4096"]\n' "$(ulimit -Hn)" "$(ulimit -Hn)" >/run/orrery-podman.conf
  CONTAINERS_CONF=/run/orrery-podman.conf setsid nohup podman system service --time=0 "unix://$podman_socket" \
    >/tmp/orrery-podman.log 2>&1 </dev/null &
  for _ in $(seq 1 60); do
    podman_answers && break
    sleep 0.5
  done
  chown "${SUDO_UID:-0}" "$podman_socket"
fi
podman --version
