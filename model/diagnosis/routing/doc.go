// Package routing has the rules that compare what load balancers do with what the nodes are: clients on a node that cannot
// serve them, healthy nodes that get none, and two writers at once. It also adds to the findings of other rules where the
// clients go. The last reading of a balancer that no longer answers is never used.
package routing
