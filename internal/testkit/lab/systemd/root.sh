#!/usr/bin/env bash
# root.sh: make the root that the hosts of this lab boot from, out of the release trixie, and print its directory.
# It takes a minute, and is made anew when the release or this script has changed.
set -euo pipefail
[ "$(id -u)" = 0 ] || exec sudo GALERATOP_LAB_RELEASES="${GALERATOP_LAB_RELEASES:-}" "$0" "$@"
[ -n "${GALERATOP_LAB_SYSTEMD:-}" ] || GALERATOP_LAB_SYSTEMD=1 exec unshare --mount --propagation private "$0" "$@"

release=$("$(dirname "$0")/../release.sh" trixie)
dir=$release-systemd new=$release-systemd.new
exec 9>"$dir.lock"
flock 9

# This runs in the new root.
prepare() {
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends systemd systemd-sysv dbus openssh-server sudo iproute2 \
    sudo-rs locales puppet-agent python3
  localedef -i de_DE -f UTF-8 de_DE.UTF-8
  apt-get clean
  useradd --create-home --shell /bin/bash galeratop

  # A round boots several hosts, so they start only what a database needs. The lab enables mariadb once there is a cluster.
  systemctl disable mariadb garb
  systemctl mask getty.target timers.target systemd-logind.service ldconfig.service systemd-firstboot.service \
    systemd-journal-catalog-update.service systemd-sysusers.service systemd-update-done.service systemd-random-seed.service
  rm /usr/lib/systemd/system-generators/*
  printf 'SystemMaxUse=128M\n' >>/etc/systemd/journald.conf

  # Small files make short SSTs.
  cat >/etc/mysql/mariadb.conf.d/70-small.cnf <<C
[mariadbd]
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
innodb_log_buffer_size = 2M
innodb_undo_tablespaces = 0
innodb_use_native_aio = OFF
aria_pagecache_buffer_size = 4M
key_buffer_size = 1M
C
  find /var/lib/mysql -mindepth 1 ! -name 'debian-*.flag' -delete
  mariadb-install-db --user=mysql --skip-test-db --force
}

if [ ! "$dir/.made" -nt "$release/.made" ] || ! cmp -s "$0" "$dir/.made"; then
  rm -rf --one-file-system "$new"
  cp -ax "$release" "$new"
  mount -t proc proc "$new/proc"
  chroot "$new" bash -ec "$(declare -f prepare); prepare" >"$dir.log" 2>&1 || { tail -n 5 "$dir.log" >&2; exit 1; }
  umount "$new/proc"
  # sudo 1.9.5, as in Debian 11 and in Red Hat's 8 and 9.
  old=$("$(dirname "$0")/../release.sh" bullseye)
  chroot "$old" sh -ec 'cd /tmp; rm -f sudo_*.deb; apt-get -qq download sudo' >>"$dir.log" 2>&1
  dpkg-deb -x "$old"/tmp/sudo_*.deb "$new/opt/old-sudo"
  cp "$0" "$new/.made"
  rm -rf --one-file-system "$dir"
  mv "$new" "$dir"
fi
echo "$dir"
