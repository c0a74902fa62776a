// Package transport gets a command to a host, locally or through ssh, sudo, docker or kubectl. It quotes every argument
// that must pass through a shell, shares logins, and says why a command has failed. What the commands are for is left
// to the packages host and operations. Start with Transport.Run, Command and Error.
package transport
