// Package alter has the two actions that change a schema: one index on one node, under RSU, and a harmless change on
// all nodes. Package rolling takes the first from node to node.
package alter
