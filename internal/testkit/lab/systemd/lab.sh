# shellcheck shell=bash
# The parts of the lab that are commands. The arguments are a function and its own. LAB is the lab's name, ROOT what root.sh made.
set -eu
umask 022

# The lab's control groups: of version 2, and systemd's own of version 1 on a machine that has both.
groups() { awk -v lab="$LAB" '$3 == "cgroup2" || $3 == "cgroup" && $4 ~ /name=systemd/ { print $2 "/" lab }' /proc/mounts; }
join_group() { for group in $(groups); do mkdir -p "$group/$1" && echo $$ >"$group/$1/cgroup.procs"; done; }
remove_group() { for group in $(groups); do find "$group/$1" -depth -type d -exec rmdir {} + 2>/dev/null || true; done; }

# mount_root HOST: what a host writes lies over the files that all have.
mount_root() {
  mkdir -p "/run/lab/$1/"{files,work,root}
  mount -t overlay overlay -o "lowerdir=/run/lab/all/files:$ROOT,upperdir=/run/lab/$1/files,workdir=/run/lab/$1/work" "/run/lab/$1/root"
}

# hold lasts until its input ends. All else but the control groups lives in the namespaces of the hub, and ends with it.
hold() {
  unshare --net --mount --uts --ipc --pid --fork --kill-child bash -c "$BASH_EXECUTION_STRING" lab hub || true
  remove_group ""
}

# hub prints its process id, as seen from outside.
hub() {
  read -r pid _ </proc/self/stat
  mount -t proc proc /proc
  mount -t tmpfs -o mode=755,size=4g lab /run
  hostname ws
  ip link set lo up
  ip link add switch type bridge
  ip link set switch address 02:00:00:00:00:10 up
  ip link add private up type bridge
  echo "$pid"
  while read -r _; do :; done
}

# workstation ADDRESS: it shares the network of the hub, and needs no systemd.
workstation() {
  ip address add "$1/24" dev switch
  mount_root ws
  mount -t proc proc /run/lab/ws/root/proc
  mount --rbind /dev /run/lab/ws/root/dev
}

at_workstation() {
  join_group ws
  exec chroot /run/lab/ws/root env -i HOME=/root USER=root TERM=xterm LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin "$@"
}

# power_on HOST ADDRESS GROUP_ADDRESS: lasts until the host is off. Its network is new each time, so that no connection
# survives. If the addresses differ, the second is on the private network.
power_on() {
  ip netns add "$1"
  ip link add "$1" type veth peer name eth0 address "02:00:00:00:00:${2##*.}" netns "$1"
  ip link set "$1" master switch up
  printf '%s\n' "address add $2/24 dev eth0" "link set eth0 up" "link set lo up" | ip -n "$1" -batch -
  if [ "$3" != "$2" ]; then
    ip link add "$1-private" type veth peer name eth1 address "02:00:00:00:01:${3##*.}" netns "$1"
    ip link set "$1-private" master private up
    printf '%s\n' "address add $3/24 dev eth1" "link set eth1 up" | ip -n "$1" -batch -
  fi
  join_group "$1"
  exec unshare --mount bash -c "$BASH_EXECUTION_STRING" lab nspawn "$1"
}

# add_disk HOST DIRECTORY: from its next boot on, that is a file system of XFS.
add_disk() {
  mkdir -p "/run/lab/$1/disk"
  truncate -s 2G "/run/lab/$1/image"
  mkfs.xfs -q "/run/lab/$1/image"
  mount -o loop "/run/lab/$1/image" "/run/lab/$1/disk"
  tar -C "$ROOT$2" --numeric-owner --exclude ./apt --exclude ./dpkg -cf - . | tar -C "/run/lab/$1/disk" --numeric-owner -xf -
  echo "$2" >"/run/lab/$1/disk.at"
}

nspawn() {
  mount_root "$1"
  [ ! -e "/run/lab/$1/disk.at" ] || mount --bind "/run/lab/$1/disk" "/run/lab/$1/root$(cat "/run/lab/$1/disk.at")"
  SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn --boot --directory "/run/lab/$1/root" --machine "$1" --register=no --keep-unit \
    --network-namespace-path "/run/netns/$1" --resolv-conf=off --timezone=off --link-journal=no --console=read-only
}

# unplug LINK...
unplug() { printf 'link set %s down\n' "$@" | ip -batch -; }

# clear_away HOST [LINK]: after it has ended.
clear_away() {
  printf 'link delete %s\n' "$@" | ip -batch -
  ip netns delete "$1"
  remove_group "$1"
}

# cpu prints the microseconds that the hosts and the workstation have used.
cpu() { for group in $(groups); do sed -n 's/^usage_usec //p' "$group/cpu.stat" 2>/dev/null || true; done; }

"$@"
