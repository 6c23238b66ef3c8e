#!/bin/sh
# deb-life.sh <old.deb> <new.deb> <scratch folder>: installs, upgrades and purges the package with dpkg, and prints what is
# there after each step. Run it as root under `unshare --mount --net`: its changes then stay in the scratch folder, and
# the package's scripts reach neither Docker nor the kernel's settings.
set -eu
mount -t tmpfs none "$3"
for folder in usr etc opt var; do
  mkdir "$3/$folder" "$3/$folder.work"
  mount -t overlay none -o "lowerdir=/$folder,upperdir=$3/$folder,workdir=$3/$folder.work" "/$folder"
done
mount -t tmpfs none /run
mount -t tmpfs none /sys
export DOCKER_HOST=unix:///run/docker.sock

show() {
  version=$(dpkg-query --show --showformat='${Version}' orrery 2>/dev/null || true)
  files=$(ls -d /opt/Orrery /usr/share/applications/orrery.desktop 2>/dev/null | wc -l)
  echo "$1: version '$version', command '$(readlink -e /usr/bin/orrery || true)', $files files"
}
# The stub for Electron needs none of the desktop's libraries.
dpkg --force-depends --install "$1" >&2
show installed
dpkg --force-depends --install "$2" >&2
show upgraded
dpkg --purge orrery >&2
show purged
