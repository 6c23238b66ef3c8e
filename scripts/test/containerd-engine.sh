#!/bin/sh
# Runs a command on a new Docker engine with the containerd image store, the default of Docker Desktop and Docker 29.
# Both share a network namespace, so that this engine and the machine's own leave each other's bridges and rules alone.
set -e
if [ -z "$ORRERY_ENGINE_USER" ]; then
  export ORRERY_ENGINE_USER="--reuid=$(id -u) --regid=$(id -g) --init-groups"
  [ "$(id -u)" = 0 ] || as_root='sudo -nE'
  exec $as_root env "PATH=$PATH" unshare --net --mount sh "$0" "$@"
fi

folder=$(mktemp -d)
chmod a+x "$folder"
export DOCKER_HOST=unix://$folder/docker.sock
ip link set lo up
mkdir -p /run/containerd
mount -t tmpfs tmpfs /run/containerd
setpriv --pdeathsig=TERM dockerd --feature containerd-snapshotter=true --host "$DOCKER_HOST" --pidfile "$folder/pid" \
  --data-root "$folder/data" --exec-root "$folder/run" --exec-opt native.cgroupdriver=cgroupfs >"$folder/log" 2>&1 &
engine=$!
trap 'set +e; kill $engine; wait $engine; umount "$folder/run/netns/default" 2>/dev/null; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
until docker info 2>/dev/null | grep -q io.containerd.snapshotter; do
  kill -0 $engine 2>/dev/null || { tail -n 20 "$folder/log" >&2; exit 1; }
  sleep 0.1
done
setpriv $ORRERY_ENGINE_USER "$@"
