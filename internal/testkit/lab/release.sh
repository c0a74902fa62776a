#!/usr/bin/env bash
# release.sh [NAME]: put another Debian release with its database servers into a directory, for tests on that version,
# and print the directory. trixie, the default, has MariaDB 11.8 and Galera; bullseye has 10.5; sid has MySQL.
# It takes two to three minutes once; a directory that is there is brought up to date after a day.
set -euo pipefail
name=${1:-trixie}
[ "$(id -u)" = 0 ] || exec sudo GALERATOP_LAB_RELEASES="${GALERATOP_LAB_RELEASES:-}" "$0" "$@"
releases=${GALERATOP_LAB_RELEASES:-/var/cache/galeratop-lab}
packages="mariadb-server galera-4 galera-arbitrator-4 mariadb-backup rsync socat procps nftables"
[ "$name" != sid ] || packages="mysql-server-core"

# Whatever debootstrap or a package mounts goes with this script, also when it is killed.
[ -n "${GALERATOP_LAB_PRIVATE:-}" ] || GALERATOP_LAB_PRIVATE=1 exec unshare --mount --propagation private "$0" "$@"

if ! command -v debootstrap >/dev/null; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends debootstrap >/dev/null
fi
mkdir -p "$releases"
exec 9>"$releases/$name.lock"
flock 9
dir=$releases/$name made=$releases/$name/.made log=$releases/$name.log

install_packages() {
  chroot "$1" apt-get update -qq
  # shellcheck disable=SC2086 # a list of words
  chroot "$1" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $packages
}

make_release() {
  local new=$dir.new mirror
  rm -rf --one-file-system "$new"
  # The mirror, and the way to it, are those of this machine.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | head -n 1)
  debootstrap --variant=minbase "$name" "$new" "${mirror:-http://deb.debian.org/debian}"
  apt-config dump Acquire >"$new/etc/apt/apt.conf.d/00machine"
  # The packages would start servers, which nothing here needs.
  printf '#!/bin/sh\nexit 101\n' >"$new/usr/sbin/policy-rc.d"
  chmod +x "$new/usr/sbin/policy-rc.d"
  install_packages "$new"
  chroot "$new" apt-get clean
  rm -rf --one-file-system "$dir"
  mv "$new" "$dir"
}

if [ ! -e "$made" ]; then
  make_release >"$log" 2>&1 || { tail -n 5 "$log" >&2; exit 1; }
  touch "$made"
elif [ -n "$(find "$made" -mmin +1440)" ]; then
  if install_packages "$dir" >"$log" 2>&1; then
    touch "$made"
  else
    echo "$dir could not be brought up to date: $(tail -n 1 "$log")" >&2
  fi
fi
echo "$dir"
