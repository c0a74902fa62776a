// Package demo runs a simulated Galera cluster that speaks the MySQL protocol on loopback: its clock, sockets, actions
// and scenarios. Cluster behaviour, SQL, host commands and the balancers' belong in the subpackages group, answer, shell and
// haproxy. Start with Start in cluster.go, and verbs.go for the actions that scenarios are made of.
package demo
