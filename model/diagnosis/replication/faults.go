package replication

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
)

// replicationFault explains a replication error and how to fix it.
type replicationFault struct {
	codes []int64
	// substring of the error text, if the code is ambiguous
	substring string
	what      string // after "db2 stopped replicating from db1:"
	why       string
	do        []step.Step   // templates for link.fillSteps
	rivals    []model.Rival // if the error leaves the cause open
	// retryable is true if the event itself is fine and applies once the cause is removed.
	retryable bool
	// otherSource is true if another server may have what this source cannot provide. do must then contain stepPromote
	// or stepOtherSource.
	otherSource bool
}

const (
	stepCompareRow = "Compare the row on {source} and {replica}. " +
		"Bring {replica} to what {source} had before this event, then run {start}."
	stepFindWriter = "Find out who writes to {replica} besides its source, and set read_only=ON there. " +
		"More rows may differ."
	stepAvoidSkip = "Skip the event only if you know what will differ afterwards: " +
		"any later change to these rows may stop replication again."
	stepPromote     = "If {source} is lost, promote the replica that has received the most."
	stepOtherSource = "If another server still has them, point {replica} at that one by GTID."
	stepStart       = "Then run {start} on {replica}."
)

var (
	stepRebuild = step.On(model.EffectRemove,
		"Rebuild {replica} from a fresh backup of {source} or of another replica.")
	stepRebuildIfPurged = step.On(model.EffectRemove, "If none has them: "+stepRebuild.Text)
)

var rivalPosition = model.Rival{Cause: "the link was given a wrong position", Check: "it has not run since it was set"}

var purgedFault = replicationFault{
	codes: []int64{1236, 13114}, otherSource: true, substring: "purged",
	what: "the source has purged the binary logs it needs",
	why:  "The missing events are gone from the source: it cannot catch up from there.",
	do:   []step.Step{{Text: stepOtherSource}, stepRebuild, {Text: "Keep binary logs longer: {expiry}."}},
}

// replicationFaults is searched in order, so specific entries precede general ones.
var replicationFaults = []replicationFault{
	{
		codes: []int64{1062, 1586}, what: "it already has a row with that key",
		why: "The row may have been written on the replica itself, or the same transaction may have arrived twice.",
		do:  step.Harmless(stepCompareRow, stepFindWriter, stepAvoidSkip),
	},
	{
		codes: []int64{1032}, what: "it lacks a row that was changed",
		why: "The row may have been deleted on the replica, or may never have reached it.",
		do:  step.Harmless(stepCompareRow, stepFindWriter, stepAvoidSkip),
	},
	{
		codes: []int64{1007, 1008, 1049, 1050, 1051, 1054, 1060, 1061, 1072, 1091, 1146, 1396, 1535, 1677}, what: "its schema or accounts differ from the source's",
		why: "A table, column or account was changed on one side only.",
		do: step.Harmless(
			"Compare the definition on {source} and {replica}, "+
				"and bring {replica} to what {source} had before this event.",
			stepStart, stepFindWriter,
		),
	},
	{
		retryable: true, codes: []int64{3030, 1756}, what: "one of its appliers stopped, and the others with it",
		why: "The transaction in this message is fine: an earlier one failed, and only performance_schema shows which.",
		do: step.Harmless(
			"Read the error log of {replica}, or grant this account SELECT ON performance_schema.* there, "+
				"and remove the cause.",
			stepStart,
		),
	},
	purgedFault,
	{
		codes: []int64{1236, 13114}, otherSource: true, substring: "could not find first log file",
		what: "the source lacks the binary logs it asks for", why: "The source may have purged them.",
		do: step.Harmless("Compare the position with SHOW BINARY LOGS on {source}.", stepOtherSource),
		rivals: []model.Rival{
			{Cause: "the source has purged them", Check: "its oldest binary log has a higher number"},
			rivalPosition,
		},
	},
	{
		codes: []int64{1236, 13114}, substring: "not in the master's binlog", what: "it asks for a transaction that the source does not have",
		why: "The replica may have rows that exist nowhere else.",
		do:  step.Harmless("Compare the GTIDs of both before anything else."),
		rivals: []model.Rival{
			{Cause: "the replica has writes of its own", Check: "the GTID in the error has the replica's server_id"},
			{Cause: "the source lost transactions", Check: "it crashed, was restored, or replaced another server"},
			rivalPosition,
		},
	},
	{
		codes: []int64{1236, 13114}, substring: "same server_uuid/server_id", what: "another replica has the same server_id",
		why: "The source serves only one replica per server_id, so the two keep disconnecting each other.",
		do: step.Harmless(
			"Give every server its own server_id; after cloning a disk, remove auto.cnf too.",
			stepStart,
		),
	},
	{
		codes: []int64{1236, 13114}, substring: "max_allowed_packet", what: "an event is larger than max_allowed_packet",
		why: "The source cannot send it.",
		do: step.Harmless(
			"Raise max_allowed_packet on {source} and slave_max_allowed_packet on {replica}.",
			stepStart,
		),
	},
	{
		codes: []int64{1236, 13114}, what: "the source cannot read its binary log from there",
		why: "The replica may have transactions that the source has lost.",
		do:  step.Harmless("Read the full error and compare the position with SHOW BINARY LOGS on {source}."),
		rivals: []model.Rival{
			{Cause: "the source lost the end of a binary log", Check: "it crashed, or its disk was full"},
			rivalPosition,
		},
	},
	{
		retryable: true, codes: []int64{1593, 13117}, substring: "have equal",
		what: "both have the same server_id or server_uuid",
		why:  "A replica ignores events with its own ID, so it refuses to start.",
		do: []step.Step{
			step.On(model.EffectRestart,
				"Give {replica} a server_id of its own; "+
					"after cloning a disk, remove auto.cnf from its data directory and restart it."),
			{Text: stepStart},
		},
	},
	{
		codes: []int64{1597, 13120}, substring: "access denied", what: "the source rejects its account",
		why: "The account lacks REPLICATION SLAVE.",
		do:  step.Harmless("Grant REPLICATION SLAVE to the account on {source}.", stepStart),
	},
	{
		codes: []int64{1045, 1044, 1130, 1142, 1143, 1227, 3159}, what: "the source rejects its account",
		why: "The password is wrong, the account may not connect from this host, or it lacks REPLICATION SLAVE.",
		do: step.Harmless(
			"Check the account on {source}, then stop replication on {replica} and set the password with {change}.",
			stepStart,
		),
	},
	{
		retryable: true, codes: []int64{2026, 1184}, what: "no TLS connection to the source", why: "The certificates or TLS settings of the two servers do not match.",
		do: step.Harmless("Check the certificates and the SSL options of {change} on {replica}.", stepStart),
	},
	{
		retryable: true, codes: []int64{1040, 1203}, what: "the source has no free connection for it",
		why: "The replica keeps retrying. Until it succeeds, it falls behind.",
		do:  step.Harmless("Raise max_connections on {source}, or close connections there."),
	},
	{
		otherSource: true, retryable: true, codes: []int64{2002, 2003, 2005, 2006, 2013, 1040, 1129, 1158, 1159, 1160, 1161, 1203, 1053}, what: "the source cannot be reached",
		why: "The replica keeps retrying. Until it succeeds, it falls behind.",
		do: step.Harmless(
			"Check that {source} is running, and that {replica} can resolve its name and reach it.",
			stepPromote,
		),
	},
	{
		retryable: true, codes: []int64{1047}, what: "its node is in no Primary Component",
		why: "A Galera node without quorum accepts no writes, not even from replication.",
		do:  step.Harmless("Restore the cluster first. " + stepStart),
	},
	{
		retryable: true, codes: []int64{1205, 1213}, what: "it could not get a lock, after several attempts",
		why: "Something on the replica has locked the rows: a long transaction, a backup, another applier.",
		do:  step.Harmless("Find out who holds the lock, and have it commit.", stepStart),
	},
	{
		retryable: true, codes: []int64{1594, 13121}, what: "it cannot read an event in its relay log",
		why: "The relay log may be the only copy of what the source has purged.",
		do: step.Harmless(
			"Read the relay log on {replica} and the binary log on {source} with mysqlbinlog.",
			"Only if {source} has all from the applied position on, point {replica} there again with {change}.",
			stepStart,
		),
		rivals: []model.Rival{
			{Cause: "the relay log is damaged", Check: "mysqlbinlog fails on the relay log only"},
			{Cause: "the source's binary log is damaged", Check: "mysqlbinlog fails on both"},
			{Cause: "its release does not know the event", Check: "the source's mysqlbinlog reads both"},
		},
	},
	{
		retryable: true, codes: []int64{1290, 1792, 1836}, what: "it is read-only even for its appliers", why: "super_read_only or a read-only storage engine rejects the event.",
		do: step.Harmless("Find out which setting rejects it, and correct it.", stepStart),
	},
	{
		retryable: true, codes: []int64{1021, 1030, 1114, 1595, 3, 28}, what: "it could not write",
		why: "Its disk or a table may be full.",
		do:  step.Harmless("Read the full error, and check the free disk space on {replica}.", stepStart),
		rivals: []model.Rival{
			{Cause: "its disk or a table is full", Check: "the error says full, or has the number 28"},
			{Cause: "its storage fails", Check: "its error log or the kernel's log has I/O errors"},
		},
	},
	{
		retryable: true, codes: []int64{1593, 13117}, what: "a replication thread failed",
		why: "Only the text of this error shows why.",
		do:  step.Harmless("Read the full error, and the error log of {replica}.", stepStart),
	},
	{
		codes: []int64{22, 1273}, what: "it does not know a collation that the source uses",
		why: "MySQL 8 uses utf8mb4_0900_ai_ci by default, also for connections. MariaDB has it since 11.4.5.",
		do:  step.Harmless("Use a release on {replica} that has the collation in the error."),
	},
	{
		retryable: true, codes: []int64{1950}, what: "a GTID is out of order", why: "gtid_strict_mode rejects it: the replica itself, or a second source in the same domain, wrote in between.",
		do: step.Harmless(
			"Give each source its own gtid_domain_id, and set read_only=ON on {replica}.",
			"Compare the GTIDs of both: rows may differ.",
		),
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
		do: step.Harmless("Read the full error, and remove its cause on {replica}.", stepStart, stepAvoidSkip),
	}
}
