package replication

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/dialect"
	"github.com/galeratop/galeratop/model/galera"
)

// Rules are about asynchronous replication: into a cluster, out of it, and
// between servers that have nothing to do with Galera.
var Rules = rule.Table([]rule.Rule{
	{
		ID: "source-silent", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 3, Clear: 2,
		Source: "a source that was killed, or hung", Find: silentSource,
	},
	{
		ID: "link-broken", Level: model.LevelCritical, Kind: model.KindFault, Clear: 2,
		Source: "SHOW REPLICA STATUS; error numbers of MySQL and MariaDB", Find: eachLink(brokenLink),
		Label: "link broken",
	},
	{
		ID: "link-connecting", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 4, Clear: 2,
		Source: "Slave_IO_Running: Connecting", Find: eachLink(connectingLink),
		Label: "link down",
	},
	{
		ID: "same-server-id", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of server_id", Find: eachLink(sameIDs),
		Label: "same server_id",
	},
	{
		ID: "semi-sync-stall", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of semi-synchronous replication", Find: semiSync,
		Label: "commits wait",
	},
	{
		ID: "semi-sync-off", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "documentation of rpl_semi_sync_master_timeout", Find: semiSyncOff,
		Label: "no semi-sync",
	},
	{
		ID: "links-unread", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 2, Clear: 2,
		Source: "privileges of SHOW REPLICA STATUS", Find: unreadLinks,
		Label: "link stopped",
	},
	{
		ID: "link-parallel", Level: model.LevelWarning, Kind: model.KindStanding, Confirm: 2, Clear: 2,
		Source: "documentation of MariaDB replication with Galera", Find: eachLink(parallelLink),
		Label: "wrong setting",
	},
	{
		// At the pace of check, two snapshots share one reading, which may fall between a STOP and its START.
		ID: "link-stopped", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2,
		Source: "STOP SLAVE", Find: eachLink(stoppedLink),
		Label: "link stopped",
	},
	{
		ID: "link-lost", Level: model.LevelCritical, Kind: model.KindFault, Clear: 2,
		Source: "the incident of a node that died with its link", Find: lostLink,
		Label: "link lost",
	},
	{
		ID: "link-twice", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of GTIDs", Find: eachLink(doubleLink),
		Label: "writes twice",
	},
	{
		ID: "writes-twice", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of gtid_ignore_duplicates", Find: eachLink(duplicatePaths),
		Label: "writes twice",
	},
	{
		ID: "partial-log", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of log_slave_updates with wsrep", Find: partialLog,
		Label: "partial binlog",
	},
	{
		ID: "errant-writes", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "documentation of GTIDs", Find: eachLink(errantWrites),
		Label: "errant writes",
	},
	{
		ID: "logs-purged", Level: model.LevelCritical, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "documentation of PURGE BINARY LOGS", Find: eachLink(purgedLogs),
		Label: "logs purged",
	},
	{
		ID: "logs-expire", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 2, Clear: 2,
		Source: "documentation of binlog_expire_logs_seconds and slave_connections_needed_for_purge", Find: eachLink(expiringLogs),
		Label: "needs old logs",
	},
	{
		ID: "gtid-domains", Level: model.LevelWarning, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "documentation of wsrep_gtid_mode", Find: gtidDomains,
	},
	{
		ID: "replica-silent", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 3, Clear: 2,
		Source: "a replica that was killed, or hung", Find: silentReplicas,
	},
	{
		ID: "source-stalled", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 2, Clear: 2,
		Source: "Seconds_Behind_Master ignores what the source has not logged", Find: eachLink(stalledSource),
		Routes: rule.RoutesHarmClients,
	},
	{
		ID: "replica-lags", Level: model.LevelWarning, Kind: model.KindFault, Confirm: 5, Clear: 5,
		Source: "heartbeat tables, commit times, GTIDs, Seconds_Behind_Master", Find: eachLink(laggingLink),
		Label: "lags", Routes: rule.RoutesHarmClients,
	},
	{
		ID: "replica-writable", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "documentation of read_only", Find: eachLink(writableReplica),
	},
	{
		ID: "source-returned", Level: model.LevelWarning, Kind: model.KindExposed, Confirm: 3, Clear: 2,
		Source: "an old source that comes back after a failover", Find: returnedSources,
		Label: "writable", Fixed: rule.SplitBrain,
	},
	{
		ID: "ring-writable", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "documentation of auto_increment_increment", Find: eachLink(writableRing),
	},
	{
		ID: "link-filtered", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "documentation of replication filters", Find: eachLink(filteredLink),
	},
	{
		ID: "replicas-unwatched", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 2, Clear: 2,
		Source: "SHOW REPLICAS; registration is open to whoever may replicate", Find: unwatchedReplicas,
	},
	{
		ID: "source-unreached", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 2, Clear: 1,
		Source: "documentation of slave_net_timeout", Find: unreachedSources,
	},
	{
		ID: "replica-unreached", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 1,
		Source: "SHOW REPLICAS", Find: unreachedReplicas,
	},
	{
		ID: "link-ends-with-restart", Level: model.LevelNotice, Kind: model.KindStanding, Confirm: 3, Clear: 2,
		Source: "documentation of wsrep_restart_slave", Find: eachLink(nonRestartingLink),
	},
})

// link is one server that replicates from another.
type link struct {
	*model.Source
	replica *model.Node // the replica
	from    *model.Node // the source; nil if not in the snapshot
	name    string      // of the source
}

// eachLink turns a per-link check into a rule's Find function. Findings are attributed to the replica.
func eachLink(look func(*rule.View, *link) *model.Finding) func(*rule.View) []model.Finding {
	return func(v *rule.View) []model.Finding {
		var out []model.Finding
		for _, n := range v.Whole.Nodes {
			if !n.Up() {
				continue
			}
			links := n.Links()
			for i := range links {
				l := &link{Source: &links[i], replica: n, from: v.Whole.SourceOf(&links[i]), name: v.Whole.SourceName(&links[i])}
				f := look(v, l)
				if f == nil {
					continue
				}
				if f.About, f.Nodes = n.ID, []string{n.ID}; i > 0 {
					f.About += "/" + l.Connection
				}
				if l.Connection != "" {
					f.Evidence = append(f.Evidence, rule.Reported(n, "connection", l.Connection))
				}
				out = append(out, *f)
			}
		}
		return out
	}
}

// intoCluster reports whether the replica is a cluster member.
func (l *link) intoCluster() bool { return !l.replica.WithoutGalera() }

// outsideCluster reports whether there is a cluster and the replica is not part of it.
func (l *link) outsideCluster(v *rule.View) bool {
	return !l.intoCluster() && slices.ContainsFunc(v.Whole.Nodes, (*model.Node).InGroup)
}

// feedsBack reports whether the replica's writes reach its source, directly or indirectly.
func (l *link) feedsBack(v *rule.View) bool {
	return l.from != nil && slices.Contains(galera.Upstream(v.Whole, l.from), l.replica)
}

// fillNames expands {replica} and {source} in advice, and the statements and variables that differ between releases.
func (l *link) fillNames(do []string) []string {
	words := dialect.Of(&l.replica.Sample.Server)
	expiry := words.LogExpiry
	if l.from != nil && l.from.Sample != nil {
		expiry = dialect.Of(&l.from.Sample.Server).LogExpiry
	}
	start := words.Link("START", l.Connection, "")
	if len(l.replica.Links()) == 1 {
		start = strings.TrimSuffix(start, " FOR CHANNEL ''")
	}
	names := strings.NewReplacer(
		"{replica}", l.replica.Name, "{source}", l.name,
		"{start}", start, "{reset}", words.Link("RESET", l.Connection, "ALL"),
		"{change}", words.Change, "{workers}", words.Workers, "{expiry}", expiry,
	)
	out := make([]string, len(do))
	for i, text := range do {
		out[i] = names.Replace(text)
	}
	return out
}

// fillSteps is fillNames for advice that can hurt. Its effects are on the replica.
func (l *link) fillSteps(templates []step.Step) []step.Step {
	steps := slices.Clone(templates)
	for i := range steps {
		steps[i].Text = l.fillNames([]string{steps[i].Text})[0]
		steps[i].Nodes = []string{l.replica.ID}
	}
	return steps
}

// standsBy reports whether this link is rightly stopped because another member replicates from the source.
func (l *link) standsBy(v *rule.View) bool {
	return l.intoCluster() && l.Applies == model.Off && slices.ContainsFunc(galera.Counterparts(v.Whole, l.replica, l.Source), l.appliedBy)
}

// appliedBy reports whether a member applies the writes of the link's source.
func (l *link) appliedBy(by *model.Node) bool {
	return by.Up() && by.Status().InPrimary() && galera.LinkTo(by, l.Source).Applies != model.Off
}
