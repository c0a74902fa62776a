// Package traffic takes a node out at the load balancers and returns it: the preconditions, the commands, the wait for its
// clients, and the proof that it stays out. What the server itself is told belongs in nodes, which makes plans of both.
package traffic
