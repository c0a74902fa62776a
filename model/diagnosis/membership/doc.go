// Package membership has the rules about membership: split brains, lost quorum, and members that are unreachable, slow
// or evicted. Client workload belongs in package load, asynchronous links in package replication. Start with Rules.
package membership
