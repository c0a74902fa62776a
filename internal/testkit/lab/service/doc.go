// Package service stands in for the hosts and the service manager of a lab cluster, for tests of host actions. Running
// the servers belongs in package cluster. Start with Of.
package service
