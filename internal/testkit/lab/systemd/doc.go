// Package systemd boots three Debian hosts with systemd-nspawn. Each has a real systemd, the stock mariadb.service, logs in
// the journal only, and sshd. A workstation has galeratop, set up with the sudoers rules and ssh settings of the manual.
//
// A Layout gives a lab more hosts, a private network for replication, or a second cluster.
//
// A lab has its own network, without a route outwards, and keeps its files in memory. So labs run side by side, and end
// with the process that made them. The hosts share this machine's kernel: a power cut loses no unsynced write and tears no
// file, and there is no kernel log.
//
// It needs root, Debian's systemd-container and iproute2, and the directory that root.sh makes.
package systemd
