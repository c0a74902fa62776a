// Package systemd tests recovery on hosts with systemd, sshd and sudo, on real servers.
package systemd
