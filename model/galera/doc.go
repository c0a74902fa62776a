// Package galera derives cluster-wide facts from the nodes of a snapshot: components, quorum, flow control, state
// transfers, and how a node would rejoin. Deciding what is a problem belongs in package diagnosis. Start with Complete.
package galera
