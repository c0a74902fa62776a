// Package shell runs commands on the simulated hosts: those that inspect, start and recover a server. The state of
// disks and servers belongs in package group. Start with programs.go, which lists the commands.
package shell
