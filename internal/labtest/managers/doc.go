// Package managers tests clusters under Pacemaker and in Kubernetes, on real servers.
package managers
