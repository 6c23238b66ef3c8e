#!/usr/bin/env bash
# Builds the image of the real applications from Debian 12's packages, unless it is up to date. Needs root, mmdebstrap and Docker.
# The packages are installed in a temporary root directory, so no server is installed or started on this machine.
set -euo pipefail
image=debian-real-apps:test
packages=nginx,php-fpm,php-mysql,mariadb-server,wordpress,wordpress-theme-twentytwentyone
packages+=,celery,python3-celery,python3-redis,rabbitmq-server,redis-server

[ "$(docker image inspect --format '{{.Config.Labels.packages}}' "$image" 2>/dev/null)" != "$packages" ] || exit 0

# Use this machine's Debian mirror if it has one.
mirror=$(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' | sed -n 's/^bookworm //p' | sort -u | head -n 1)
archive=$(mktemp --suffix=.tar)
trap 'rm -f "$archive"' EXIT
mmdebstrap --quiet --variant=apt --include="$packages" --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
  --aptopt='Acquire::Check-Valid-Until "false"' --dpkgopt=force-unsafe-io \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  bookworm "$archive" "deb ${mirror:-http://deb.debian.org/debian} bookworm main"
docker import --change "LABEL packages=$packages" --change 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' "$archive" "$image"
