// Package starts tests preflight, and the diagnosis of nodes that do not start, on real servers.
package starts
