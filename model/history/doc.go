// Package history decides from the error logs of a cluster which node was in which view, and whether their data has
// parted. It takes facts, and does no input or output.
//
// Follow makes a Trace of one log. Of makes one History of all traces, in which a view belongs to the cluster and not
// to a log. So what one log lacks is filled from another or is Unproven, and is never a fork.
package history
