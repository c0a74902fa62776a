// Package managers tests nodes that podman, Docker, Pacemaker or Kubernetes runs, on real servers.
package managers
