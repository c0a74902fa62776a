// Package resources reads what a server takes of its host's CPU, memory and disk, and what is left, from /proc and the
// cgroup. Most of it is open to every user.
package resources
