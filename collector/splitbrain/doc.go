// Package splitbrain tracks whose data has diverged, since when and on what evidence (concurrent Primary Components, or
// error logs that list different views), because Galera does not: after a split brain both sides share a UUID, so a
// node can rejoin by IST, keep its own rows and report Synced. It decides nothing; it keeps the evidence, and which side
// the judge has kept, in a file, which outlives merges and consoles, until an SST or a comparison of rows clears it. Start at Store.
package splitbrain
