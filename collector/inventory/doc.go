// Package inventory joins a node to its host: it names the host, reads it and its logs, and leaves notes there. What
// the commands look like is up to package host. Start with Hosts and Reading.
package inventory
