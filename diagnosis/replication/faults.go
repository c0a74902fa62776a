package replication

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

// replicationFault explains a replication error and how to fix it.
type replicationFault struct {
	codes []int64
	// substring of the error text, if the code is ambiguous
	substring string
	what      string // after "db2 stopped replicating from db1:"
	why       string
	do        []string // templates for link.fillNames
	// retryable is true if the event itself is fine and applies once the cause is removed.
	retryable bool
	// otherSource is true if another server may have what this source cannot provide. do must then contain stepPromote
	// or stepOtherSource.
	otherSource bool
}

const (
	stepCompareRow      = "Compare the row on {source} and {replica}. Bring {replica} to what {source} had before this event, then run {start}."
	stepFindWriter      = "Find out who writes to {replica} besides its source, and set read_only=ON there. More rows may differ."
	stepAvoidSkip       = "Skip the event only if you know what will differ afterwards: any later change to these rows may stop replication again."
	stepPromote         = "If {source} is lost, promote the replica that has received the most."
	stepOtherSource     = "If another server still has them, point {replica} at that one by GTID."
	stepRebuild         = "Rebuild {replica} from a fresh backup of {source} or of another replica."
	stepRebuildIfAhead  = "If the replica is ahead, rows differ: " + stepRebuild
	stepRebuildIfPurged = "If none has them: " + stepRebuild
	stepStart           = "Then run {start} on {replica}."
)

// replicationFaults is searched in order, so specific entries precede general ones.
var replicationFaults = []replicationFault{
	{
		codes: []int64{1062, 1586}, what: "it already has a row with that key",
		why: "The row was written on the replica itself, or the same transaction arrived twice.", do: []string{stepCompareRow, stepFindWriter, stepAvoidSkip},
	},
	{
		codes: []int64{1032}, what: "it lacks a row that was changed",
		why: "The row was deleted on the replica, or never reached it.", do: []string{stepCompareRow, stepFindWriter, stepAvoidSkip},
	},
	{
		codes: []int64{1007, 1008, 1049, 1050, 1051, 1054, 1060, 1061, 1072, 1091, 1146, 1396, 1535, 1677}, what: "its schema or accounts differ from the source's",
		why: "A table, column or account was changed on one side only.",
		do:  []string{"Compare the definition on {source} and {replica}, and bring {replica} to what {source} had before this event.", stepStart, stepFindWriter},
	},
	{
		retryable: true, codes: []int64{3030, 1756}, what: "one of its appliers stopped, and the others with it",
		why: "The transaction in this message is fine: an earlier one failed, and only performance_schema shows which.",
		do:  []string{"Read the error log of {replica}, or grant this account SELECT ON performance_schema.* there, and remove the cause.", stepStart},
	},
	{
		codes: []int64{1236, 13114}, otherSource: true, substring: "purged", what: "the source has purged the binary logs it needs",
		why: "The missing events are gone from the source: it cannot catch up from there.",
		do:  []string{stepOtherSource, stepRebuild, "Keep binary logs longer: binlog_expire_logs_seconds."},
	},
	{
		codes: []int64{1236, 13114}, otherSource: true, substring: "could not find first log file", what: "the source has purged the binary logs it needs",
		why: "The source no longer has the binary log that it needs next.",
		do:  []string{stepOtherSource, stepRebuild, "Keep binary logs longer: binlog_expire_logs_seconds."},
	},
	{
		codes: []int64{1236, 13114}, substring: "not in the master's binlog", what: "it asks for a transaction that the source does not have",
		why: "The replica has writes of its own, or its source was replaced by a server that lacks some transactions.",
		do:  []string{"Compare the GTIDs of both before anything else: rows differ.", stepRebuild},
	},
	{
		codes: []int64{1236, 13114}, substring: "same server_uuid/server_id", what: "another replica has the same server_id",
		why: "The source serves only one replica per server_id, so the two keep disconnecting each other.", do: []string{"Give every server its own server_id; after cloning a disk, remove auto.cnf too.", stepStart},
	},
	{
		codes: []int64{1236, 13114}, substring: "max_allowed_packet", what: "an event is larger than max_allowed_packet",
		why: "The source cannot send it.", do: []string{"Raise max_allowed_packet on {source} and slave_max_allowed_packet on {replica}.", stepStart},
	},
	{
		codes: []int64{1236, 13114}, what: "the source cannot read its binary log from there",
		why: "After a crash, the end of a binary log may be missing on the source, though the replica has it already.",
		do:  []string{"Read the full error and compare the position with SHOW BINARY LOGS on {source}.", stepRebuildIfAhead},
	},
	{
		retryable: true, codes: []int64{1593, 13117}, what: "both have the same server_id or server_uuid",
		why: "A replica ignores events with its own ID, so it refuses to start.", do: []string{"Give {replica} a server_id of its own; after cloning a disk, remove auto.cnf from its data directory and restart it.", stepStart},
	},
	{
		codes: []int64{1597, 13120}, substring: "access denied", what: "the source rejects its account",
		why: "The account lacks REPLICATION SLAVE.", do: []string{"Grant REPLICATION SLAVE to the account on {source}.", stepStart},
	},
	{
		codes: []int64{1045, 1044, 1130, 1142, 1143, 1227, 3159}, what: "the source rejects its account",
		why: "The password is wrong, the account may not connect from this host, or it lacks REPLICATION SLAVE.",
		do:  []string{"Check the account on {source}, then stop replication on {replica} and set the password with CHANGE REPLICATION SOURCE (MariaDB: CHANGE MASTER).", stepStart},
	},
	{
		retryable: true, codes: []int64{2026, 1184}, what: "no TLS connection to the source", why: "The certificates or TLS settings of the two servers do not match.",
		do: []string{"Check the certificates and the MASTER_SSL options on {replica}.", stepStart},
	},
	{
		retryable: true, codes: []int64{1040, 1203}, what: "the source has no free connection for it",
		why: "The replica keeps retrying. Until it succeeds, it falls behind.", do: []string{"Raise max_connections on {source}, or close connections there."},
	},
	{
		otherSource: true, retryable: true, codes: []int64{2002, 2003, 2005, 2006, 2013, 1040, 1129, 1158, 1159, 1160, 1161, 1203, 1053}, what: "the source cannot be reached",
		why: "The replica keeps retrying. Until it succeeds, it falls behind.",
		do:  []string{"Check that {source} is running, and that {replica} can resolve its name and reach it.", stepPromote},
	},
	{
		retryable: true, codes: []int64{1047}, what: "its node is in no Primary Component",
		why: "A Galera node without quorum accepts no writes, not even from replication.", do: []string{"Restore the cluster first. " + stepStart},
	},
	{
		retryable: true, codes: []int64{1205, 1213}, what: "it could not get a lock, after several attempts",
		why: "Something on the replica has locked the rows: a long transaction, a backup, another applier.", do: []string{"End whatever holds the lock.", stepStart},
	},
	{
		retryable: true, codes: []int64{1594, 1595, 13121}, what: "its relay log is damaged",
		why: "After a crash of the replica's host, the end of a relay log may be incomplete. The source still has the events.",
		do:  []string{"On {replica}, run RESET REPLICA (MariaDB: RESET SLAVE) with GTID on, or point it at the applied position again, so that it fetches them again.", stepStart},
	},
	{
		retryable: true, codes: []int64{1290, 1792, 1836}, what: "it is read-only even for its appliers", why: "super_read_only or a read-only storage engine rejects the event.",
		do: []string{"Find out which setting rejects it, and correct it.", stepStart},
	},
	{
		retryable: true, codes: []int64{1021, 1030, 1114, 3, 28}, what: "it could not write: disk or table full", why: "The replica needs room to apply the event.",
		do: []string{"Free disk space on {replica}.", stepStart},
	},
	{
		retryable: true, codes: []int64{1950}, what: "a GTID is out of order", why: "gtid_strict_mode rejects it: the replica itself, or a second source in the same domain, wrote in between.",
		do: []string{"Give each source its own gtid_domain_id, and set read_only=ON on {replica}.", "Compare the GTIDs of both: rows may differ."},
	},
}

// unreachable is the set of error codes after which a replica keeps retrying.
var unreachable = func() map[int64]bool {
	out := make(map[int64]bool)
	for _, f := range replicationFaults {
		if slices.Contains(f.codes, 2003) {
			for _, code := range f.codes {
				out[code] = true
			}
		}
	}
	return out
}()

// IsDataError reports whether an applier error comes from differing rows or schemas, so that retrying cannot help.
func IsDataError(e model.ReplicationError) bool { return !faultOf(e).retryable }

// faultOf looks an error up, falling back to the server's message.
func faultOf(e model.ReplicationError) replicationFault {
	text := strings.ToLower(e.Text)
	for _, f := range replicationFaults {
		if slices.Contains(f.codes, e.Code) && strings.Contains(text, f.substring) {
			return f
		}
	}
	return replicationFault{
		what: mark.Message(model.Printable(e.Text, 100)), why: "Replication stopped at this event and resumes once the cause is removed.",
		do: []string{"Read the full error, and remove its cause on {replica}.", stepStart, stepAvoidSkip},
	}
}
