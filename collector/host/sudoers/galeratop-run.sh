#!/bin/sh
# galeratop-run [-l] [-u USER] COMMAND...: runs a command if /etc/galeratop-run.list allows it. With -l it only checks.
# Each line there is an extended regular expression for the whole of "USER COMMAND ARGUMENTS".
LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin IFS=' '
export LC_ALL PATH
cd / || exit 126
refuse() { echo "galeratop-run: this command is not in /etc/galeratop-run.list" >&2; exit 126; }

check='' user=root
if [ "$1" = -l ]; then check=yes; shift; fi
if [ "$1" = -u ] && [ $# -gt 2 ]; then user=$2; shift 2; fi
# A line end would let grep match a part, and a space here would move the border between the words.
case "$*" in *[![:print:]]*) refuse ;; esac
case "$user$1" in *[!A-Za-z0-9_./+-]*) refuse ;; esac
printf '%s\n' "$user $*" | grep -qxE -f /etc/galeratop-run.list || refuse

[ -z "$check" ] || exit 0
[ "$user" = root ] || exec runuser -u "$user" -- "$@"
exec "$@"
