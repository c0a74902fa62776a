#!/usr/bin/env bash
# image.sh ROOT STORE: make the image in the storage STORE from a Debian root, unless this text has made it since.
# It is like the official image where galeratop depends on that, and has a database with the lab's accounts.
set -euo pipefail
root=$1 store=$2
exec 9>"$store.lock"
flock 9
[ "$store/made" -nt "$root/var/lib/dpkg/status" ] && [ "$(cat "$store/made")" = "${BASH_EXECUTION_STRING:-}" ] && exit
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -rf "$store"
mkdir -p "$work"/{add/usr/local/bin,add/etc/mysql/mariadb.conf.d,add/run/mysqld,add/var/lib/mysql}
cat >"$work/add/usr/local/bin/docker-entrypoint.sh" <<'END'
#!/bin/sh
case $1 in -*) set -- mariadbd "$@" ;; esac
if [ "$1" = mariadbd ] && [ "$(id -u)" = 0 ]; then
  find /var/lib/mysql /run/mysqld ! -user mysql -exec chown mysql: {} +
  export PATH="$PATH:/usr/libexec" # the SST scripts need ps, which nothing else finds
  exec setpriv --reuid mysql --regid mysql --init-groups "$@"
fi
exec "$@"
END
chmod +x "$work/add/usr/local/bin/docker-entrypoint.sh"
printf '[mariadbd]\nskip-name-resolve\n' >"$work/add/etc/mysql/mariadb.conf.d/50-server.cnf"
cat >"$work/prepare" <<'END'
set -e
install -d -o mysql /run/mysqld
mariadb-install-db --user=mysql --skip-test-db --innodb-log-file-size=8M
mariadbd --user=mysql --innodb-log-file-size=8M --wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so --binlog-format=ROW \
  --wsrep-cluster-address=gcomm:// --wsrep-node-address=127.0.0.1 --wsrep-provider-options=gcache.size=1M &
timeout 60 sh -c 'until mariadb -e "CREATE USER IF NOT EXISTS lab IDENTIFIED BY \"lab\"; GRANT ALL ON *.* TO lab"; do sleep 1; done'
kill $!
wait
rm /var/lib/mysql/galera.cache
sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 0/' /var/lib/mysql/grastate.dat
END
pod() { podman --storage-driver overlay --root "$store" --runroot "$work/run" --tmpdir "$work/tmp" "$@"; }
pod run --rm --network none -v "$work/add/var/lib/mysql:/var/lib/mysql" --rootfs "$root:O" sh -c "$(cat "$work/prepare")"
tar -C "$root" -c -f "$work/image.tar" --numeric-owner --transform 's,^./usr/bin/ps$,./usr/libexec/ps,' --anchored \
  --exclude={./var/lib/{mysql,apt},./var/cache,./usr/share/{doc,man,locale},./etc/mysql/mariadb.conf.d/50-server.cnf,./run/mysqld} .
tar -C "$work/add" -r -f "$work/image.tar" --numeric-owner \
  ./var/lib/mysql ./run/mysqld ./usr/local/bin/docker-entrypoint.sh ./etc/mysql/mariadb.conf.d/50-server.cnf
pod import -c 'ENTRYPOINT ["docker-entrypoint.sh"]' -c 'CMD ["mariadbd"]' -c 'VOLUME /var/lib/mysql' \
  -c 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' "$work/image.tar" localhost/mariadb
rm -rf "$store/libpod" # it remembers the temporary directories
printf %s "${BASH_EXECUTION_STRING:-}" >"$store/made"
