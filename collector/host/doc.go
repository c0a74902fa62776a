// Package host inspects nodes' hosts and runs commands there, locally or through ssh, docker or kubectl, quoting every
// argument that must pass through a shell. It does not decide what should be done (see actions/service), and only a
// Change writes or removes files, on checked absolute paths, just after proving that the server is stopped. Start with
// Transport.Run, then Inspect, which is read-only, and Service.
package host
