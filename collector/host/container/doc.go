// Package container reads what docker and podman say about a container, and what a server's command line and
// environment mean for its next start. It runs nothing.
package container
