// Package topology shows how the servers belong together. Of derives a Picture from the displayed snapshot; Fit draws
// it into a few lines, folding what is equal, and Whole draws all of it, with the place of each node.
//
// A drawing is a stack of tiers: the balancers' routes, boxes of cards, then the wires between them. Its shape depends on
// how many routes, nodes and wires there are, not on their values, so that it stands still.
package topology
