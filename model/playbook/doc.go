// Package playbook knows the managers that recover a cluster by themselves: what may be done beside each, how it chooses
// the node that starts first, and its own commands. It runs nothing. Start with Commands.
package playbook
