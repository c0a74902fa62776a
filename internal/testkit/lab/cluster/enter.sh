#!/bin/sh
# enter.sh DIRECTORY COMMAND...: run a command with the programs of another Debian release, which release.sh puts into the
# directory. The release's /usr takes the place of the machine's, read-only; all else is the machine's: paths, users,
# processes and addresses. The mounts are in a namespace of the command's own and go with it. Nothing has to unmount them,
# and nothing outside ever sees them.
[ "$(id -u)" = 0 ] || user="--user --map-current-user --keep-caps"
# shellcheck disable=SC2016,SC2086 # the inner shell expands it; words
exec unshare --mount --propagation private ${user:-} /bin/sh -c '
	mount -o bind,ro "$0/usr" /usr && mount -o bind,ro "$0/etc/alternatives" /etc/alternatives && exec "$@"' "$@"
