// Command lab starts a real Galera cluster on loopback, takes commands on standard input, and removes everything on
// exit. Managing the servers belongs in package cluster. Start with session.go, or run this and type help:
//
//	go run ./internal/testkit/lab up 3
package main
