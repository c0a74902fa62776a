package errorlog

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

// groupCauses keep a node out of the group.
var groupCauses = []Cause{
	{
		ID: model.CauseNotLast, Meaning: "it is not allowed to bootstrap, as it was not the last to leave",
		Cure: "If a Primary Component runs, start it without bootstrapping. " +
			"If not, galeratop recover finds the node with the highest position.",
		Traces: anywhere("may not be safe to bootstrap", "is not safe to bootstrap"),
	},
	{
		ID: "cluster-name", Side: AnyMember, Meaning: "the nodes differ in wsrep_cluster_name",
		Cure: "Check that it is not another cluster's server: galeratop preflight on its host tells. " +
			"Only then give all nodes the same wsrep_cluster_name.",
		Traces: slices.Concat(
			anywhere("handshake failed, my group"),
			beside("handshake with", "failed: 'invalid group'"),
		),
	},
	{
		ID: "certificate-expired", Side: AnyMember, Meaning: "a certificate for the group's TLS has expired",
		Cure:   "Renew the certificates on all nodes. Do not restart another node before that.",
		Traces: anywhere("certificate expired", "certificate has expired"),
	},
	{
		ID: causeTLSOneSide, Side: AnyMember, Meaning: "perhaps only one side uses TLS for the group",
		Cure: "Set socket.ssl and its files, or pxc_encrypt_cluster_traffic, the same on all nodes.",
		Rivals: []model.Rival{
			{Cause: "a scanner or a health check reached port 4567", Check: "the sender's address is no node's"},
		},
		Traces: anywhere("wrong version number", "unknown protocol", "packet length too long"),
	},
	{
		ID: "certificates", Side: AnyMember, Meaning: "the nodes do not trust each other's certificates",
		Cure: "Give all nodes certificates of one authority. PXC makes a new one on each node: " +
			"copy those of one node to the others.",
		Traces: anywhere(
			"certificate verify failed", "unknown ca", "alert decrypt error", "certificate signature failure",
			"alert bad certificate",
		),
	},
	{
		ID: "tls-handshake", Side: AnyMember, Rank: Likely, Meaning: "the group's TLS handshake fails",
		Cure:   "Give all nodes the same TLS settings, and certificates of one authority.",
		Traces: anywhere("handshake with remote endpoint", "no shared cipher"),
	},
	{
		ID: "lone-arbitrator", Meaning: "it met an arbitrator that was left alone as a Primary Component",
		Cure:   "Stop garbd on its host, and start it again after the servers. No upgrade is needed.",
		Traces: anywhere("Group requested repl_proto_ver: 127"),
	},
	{
		ID: "server-protocol", Meaning: "its server is too old for the cluster",
		Cure:   "Upgrade the server to the latest release of its series. A newer Galera library does not help.",
		Traces: anywhere("Group requested appl_proto_ver"),
	},
	{
		ID: "provider-version", Meaning: "its Galera library is too old for the cluster",
		Cure:   "Upgrade the server and the Galera library to the versions of the other nodes.",
		Traces: anywhere("max supported by this node", "unrecognized gmcast protocol version"),
	},
	{
		ID: model.CauseAhead, Meaning: "it has writes that the cluster lacks",
		Cure: "The wrong node was bootstrapped. Save this data before anything else; " +
			"then rebuild either this node or the others.",
		Effect: model.EffectRebuild,
		Traces: slices.Concat(
			anywhere("Reversing history"),
			inErrors("is greater than group seqno"),
		),
	},
	{
		ID: model.CauseOutvoted, Lasting: true, Meaning: "it left the cluster because its data differs",
		Cure:   "Keep a copy of its data if you need the differences, then restart it: it gets an SST.",
		Effect: model.EffectRebuild,
		Traces: anywhere("Inconsistent by consensus", "is inconsistent with group", "Inconsistency detected",
			"Node consistency compromi"),
	},
	{
		ID: model.CauseRows, Rank: Likely, Meaning: "its rows differ from those that a write-set of the cluster expects",
		Cure: "If the other nodes have no such error, keep a copy of its data and give it an SST with the action " +
			"force-sst. A plain start may fail on the same row again.",
		Effect: model.EffectRebuild,
		Traces: traces(Error, byApplier, []string{
			"HA_ERR_FOUND_DUPP_KEY", "HA_ERR_KEY_NOT_FOUND", "HA_ERR_END_OF_FILE", "HA_ERR_ROW_IS_REFERENCED",
			"HA_ERR_NO_REFERENCED_ROW",
		}),
	},
	// In these two, asynchronous replication names its GTID after the quote, or its channel before the colon.
	{
		ID: "table-differs", Rank: Likely, Meaning: "the definition of a table differs from the cluster's",
		Cure: "The line names the table. Compare SHOW CREATE TABLE with another node, " +
			"and look for a schema change that ran on one node only (RSU, or wsrep_on=OFF).",
		Traces: slices.Concat(
			traces(Error, "', Internal MariaDB error", []string{"Slave SQL: Column "}),
			traces(Error, "', Error_code", []string{"Slave SQL: Column ", "Replica SQL: Column "}),
		),
	},
	{
		ID: "table-missing", Rank: Likely, Meaning: "a table that the cluster writes to is missing here",
		Cure:   "The line names the table. Look for a CREATE, DROP or RENAME that ran on one node only.",
		Traces: traces(Error, "exist', Internal MariaDB error", []string{"Slave SQL: Error executing row event"}),
	},
	{
		ID: model.CauseConflict, Lasting: true, Meaning: "it met another Primary Component",
		Cure:   "Two parts were Primary at once. Save the data of both, and decide which to keep.",
		Traces: anywhere("conflicting prims"),
	},
	{
		ID: model.CauseSameUUID, Meaning: "a member has the same UUID",
		Cure: "If its data directory is a copy of a member's, remove gvwstate.dat from it. " +
			"If not, the group still remembers its last run: start it again in a minute.",
		Effect: model.EffectRemove,
		Traces: anywhere("same UUID already exists"),
	},
	{
		ID: "saved-view", Meaning: "its gvwstate.dat is empty or damaged",
		Cure:   "Move gvwstate.dat out of its data directory, and start it again. A full disk leaves the file empty.",
		Traces: inErrors("invalid UUID: 00000000"),
	},
	{
		ID: "evicted", Lasting: true, Meaning: "the cluster evicted it",
		Cure:   "Fix its network, remove gvwstate.dat from its data directory, and start it again.",
		Effect: model.EffectRemove,
		Traces: anywhere("evicted out of the cluster", "evicted permanently from cluster"),
	},
	{
		ID: "no-view", Rank: Likely, Lasting: true, Meaning: "the members could not agree on a view, and it gave up",
		Cure:   "Look for packet loss, or a member that was frozen then. This node does not rejoin without a restart.",
		Traces: inErrors("exceeding max_install_timeouts"),
	},
	{
		ID: model.CauseUnresolved, Rank: Vague, Meaning: "the names of other members may not resolve",
		Cure: "Correct wsrep_cluster_address or the name service. If all nodes are down, galeratop recover brings them back.",
		Rivals: []model.Rival{
			{Cause: "wsrep_cluster_address names only this node", Check: "the log has no line with Failed to resolve"},
		},
		Traces: slices.Concat(
			beside("://", "Failed to resolve"),
			inErrors("No address to connect"), // so it has not sent a packet
		),
	},
	{
		ID: model.CauseAlone, Rank: Likely, Meaning: "it found no Primary Component",
		Cure: "Check wsrep_cluster_address, that port 4567 is open in both directions, " +
			"and that it uses TLS if the others do. If no Primary Component is left, run galeratop recover.",
		Traces: slices.Concat(
			anywhere("failed to reach primary view"),
			inErrors("gcs connect failed: Connection timed out"),
		),
	},
}
