#!/bin/sh
# pxc.sh DIRECTORY COMMAND...: run a command as on a host of Percona XtraDB Cluster. DIRECTORY/usr lies over the
# machine's, and MariaDB's programs cannot be run. As with enter.sh, the mounts are the command's own. It needs root.
# shellcheck disable=SC2016 # the inner shell expands it
exec unshare --mount --propagation private /bin/sh -ec '
	mount -t overlay overlay -o "lowerdir=$0/usr:/usr" /usr
	for program in /usr/sbin/mariadbd /usr/bin/galera_new_cluster /usr/bin/galera_recovery; do
		[ ! -e "$program" ] || mount --bind /dev/null "$program"
	done
	exec "$@"' "$@"
