#!/usr/bin/env bash
# mysql.sh SERIES: install MySQL 5.7, 8.0 or 8.4 from conda-forge for the tests, and print its directory.
# It needs micromamba, and does nothing if the server is there. GALERATOP_LAB_MYSQL=SERIES makes the tests use it.
set -euo pipefail
dir=${GALERATOP_LAB_RELEASES:-/var/cache/galeratop-lab}/mysql-$1
package=mysql-server
[ "$1" != 5.7 ] || package=mysql
if ! [ -x "$dir/bin/mysqld" ]; then
  command -v micromamba >/dev/null || { echo "mysql.sh needs micromamba" >&2; exit 1; }
  if ! mkdir -p "${dir%/*}" 2>/dev/null || ! [ -w "${dir%/*}" ]; then
    sudo install -d -o "$(id -u)" "$dir"
  fi
  micromamba create --quiet --yes --prefix "$dir" --override-channels --channel conda-forge "$package=$1" >&2
fi
echo "$dir"
