// Package bottleneck says why a node is slow: one that lags or pauses the group, an asynchronous replica that falls behind,
// or one whose clients pile up. It watches the node and a few of its peers for some seconds, tries a table of causes in
// order, and leaves the verdict in the view for the rules. Start at candidates, then Finder.
package bottleneck
