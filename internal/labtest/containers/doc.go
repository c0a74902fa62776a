// Package containers tests nodes in podman and Docker, on real servers.
package containers
