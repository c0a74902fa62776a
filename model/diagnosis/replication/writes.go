package replication

import (
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/gtid"
	"github.com/galeratop/galeratop/model/judge"
)

// writableReplica finds replicas that take writes of their own.
func writableReplica(v *rule.View, l *link) *model.Finding {
	if l.intoCluster() || judge.ReadOnly(l.replica) != model.Off || l.Source != &l.replica.Links()[0] {
		return nil
	}
	if fed := v.Whole.Replicas(l.replica); len(fed) > 0 && (!l.Running() || l.from == nil || l.feedsBack(v) || !writableUpstream(v.Whole, l.from, fed...)) {
		return nil // it may have taken over from its source, or is part of a ring
	}
	return &model.Finding{
		Title: l.replica.Name + " is a replica but accepts writes",
		Why:   "A write there never reaches its source, and the next change to the same row from " + l.name + " stops replication.",
		Do:    l.fillNames([]string{"Set read_only=ON on {replica}, in its option file too.", "If clients are meant to write there, nothing is wrong."}),
		Evidence: []model.Evidence{
			rule.Reported(l.replica, "read_only", l.replica.Setting("read_only")),
		},
	}
}

// partialLog finds members and intermediate sources that have replicas but log only their own writes.
func partialLog(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		value, ok := n.Running("log_slave_updates")
		if !ok || model.ParseFlag(value) != model.Off {
			continue
		}
		if names := dependents(v.Whole, n); len(names) > 0 {
			out = append(out, model.Finding{
				About: n.ID, Nodes: []string{n.ID},
				Title: humanize.And(names) + " " + humanize.Agree(len(names), "misses", "miss") + " the writes of other nodes: " + n.Name + " logs only its own",
				Why:   "Without log_slave_updates, a server leaves what it receives from others out of its binary log. Its replicas diverge without an error.",
				Advice: []step.Step{
					step.On(model.EffectRestart,
						"Set log_slave_updates=ON in the option file of "+n.Name+" and restart it, "+
							"one node at a time if others lack it too.", n.ID),
					step.On(model.EffectRemove,
						"Then rebuild "+humanize.And(names)+": the missed writes will not arrive later."),
				},
				Evidence: []model.Evidence{rule.Reported(n, "log_slave_updates", value)},
			})
		}
	}
	return out
}

// writableUpstream reports whether source or any server upstream of it is writable, ignoring those in but and their
// cluster.
func writableUpstream(s *model.Snapshot, source *model.Node, but ...*model.Node) bool {
	return slices.ContainsFunc(galera.Upstream(s, source), func(n *model.Node) bool {
		same := func(o *model.Node) bool { return o == n || !o.WithoutGalera() && !n.WithoutGalera() }
		return judge.ReadOnly(n) == model.Off && !slices.ContainsFunc(but, same)
	})
}

// dependents returns the replicas that get other servers' writes only through n.
func dependents(s *model.Snapshot, n *model.Node) (names []string) {
	for _, r := range s.Replicas(n) {
		relayed := func(l model.Source) bool {
			from := s.SourceOf(&l)
			return l.Running() && from != nil && s.LinkFrom(from, r) == nil && writableUpstream(s, from, n, r)
		}
		if (n.InGroup() && n.LogsApplied() == model.Off) || slices.ContainsFunc(n.Links(), relayed) {
			names = append(names, r.Name)
		}
	}
	return names
}

// errantWrites finds errant transactions on a replica. In a ring they reach the source and are not errant.
func errantWrites(v *rule.View, l *link) *model.Finding {
	r := l.replica.Sample.Slow.Replication
	if l.intoCluster() || !l.GTID || l.feedsBack(v) {
		return nil
	}
	own, level, kind := ownWrites(l.replica, l.Source, l.from), model.LevelWarning, model.KindExposed
	if own == "" && l.from != nil && l.from.Up() && l.from.Sample.Slow.Replication != nil {
		// Older ones may predate replication, such as locally created accounts.
		own, level, kind = earlierWrites(r.Logged, l.from.Sample.Slow.Replication.Logged, l.replica.Setting("server_id")), model.LevelNotice, model.KindStanding
	}
	if own == "" {
		return nil
	}
	f := &model.Finding{
		Level: level, Kind: kind,
		Title: l.replica.Name + " has writes of its own that " + l.name + " lacks",
		Why: "Rows may differ. If " + l.replica.Name + " becomes the source, " +
			"the others fetch these transactions from it, or stop because they are purged.",
		Advice: l.fillSteps([]step.Step{
			{Text: stepFindErrant},
			{Text: "Set read_only=ON on {replica}."},
			step.On(model.EffectRemove,
				"Repeat the ones you need on {source}, then rebuild {replica} from a backup: it has them already, "+
					"so its replication may stop on them."),
		}),
		Evidence: []model.Evidence{rule.Reported(l.replica, "own transactions", own), rule.Reported(l.replica, "applied GTIDs", rule.OrNone(l.DoneGTID))},
	}
	if TookOver(v.Whole, l.replica, l.Source) {
		f.Advice, f.Rivals = l.fillSteps(step.Harmless(stepFindErrant)), promotionRivals
	} else if level == model.LevelNotice {
		f.Rivals = []model.Rival{
			{Cause: "they are from when it was set up", Check: "they only create accounts or load the first copy"},
			{Cause: "a client wrote to the replica", Check: "they change the application's rows"},
		}
	}
	return f
}

// ownWrites returns the replica's errant GTIDs, or "".
func ownWrites(on *model.Node, l *model.Source, from *model.Node) string {
	r := on.Sample.Slow.Replication
	if on.Sample.Server.Flavour == model.FlavourMariaDB {
		return localWrites(gtid.Parse(r.Position), gtid.Parse(l.GotGTID), on.Setting("server_id")).String()
	}
	if from == nil || !from.Up() || from.Sample.Slow.Replication == nil || from.Sample.Slow.Replication.Position == "" {
		return ""
	}
	return gtid.Missing(r.Position, from.Sample.Slow.Replication.Position, on.Sample.Server.UID)
}

// TookOver reports whether a replica has been promoted: it has replicas, and writes that its old source lacks.
func TookOver(s *model.Snapshot, n *model.Node, l *model.Source) bool {
	return l.GTID && n.WithoutGalera() && s.Feeds(n) && n.Sample.Slow.Replication != nil && ownWrites(n, l, s.SourceOf(l)) != ""
}

// earlierWrites returns a server's own logged transactions that its source lacks.
func earlierWrites(logged, source, server string) string {
	has := gtid.Parse(source)
	if len(has) == 0 {
		return ""
	}
	return slices.DeleteFunc(gtid.Parse(logged), func(id gtid.ID) bool {
		return strconv.FormatUint(uint64(id.Server), 10) != server || has.Holds(id)
	}).String()
}

// localWrites returns the last GTIDs that a MariaDB replica wrote itself in domains that it also receives.
func localWrites(logged, received gtid.Position, server string) gtid.Position {
	return slices.DeleteFunc(logged, func(own gtid.ID) bool {
		at, receives := received.In(own.Domain)
		return !receives || at == own || strconv.FormatUint(uint64(own.Server), 10) != server
	})
}

// doubleLink finds two members replicating from the same source. Filtered links are exempt: each may carry a subset.
func doubleLink(v *rule.View, l *link) *model.Finding {
	if !l.intoCluster() || l.Filtered || !l.appliedBy(l.replica) {
		return nil
	}
	for _, o := range galera.Counterparts(v.Whole, l.replica, l.Source) {
		other := galera.LinkTo(o, l.Source)
		if o.ID < l.replica.ID || other.Filtered || !l.appliedBy(o) {
			continue // report once, on the first node
		}
		return &model.Finding{
			Title: l.replica.Name + " and " + o.Name + " both replicate from " + l.name + ": every write arrives twice",
			Why: "Each transaction is applied by both. Inserts collide and stop a link; " +
				"updates such as a = a + 1 are silently done twice.",
			Do: l.fillNames([]string{
				"Stop replication on one of them now, and remove its link. On {replica}, that is {reset}.",
				"Compare the rows that {source} changed since.",
			}),
			Evidence: []model.Evidence{rule.Reported(l.replica, "applied up to", l.Executed.String()), rule.Reported(o, "applied up to", other.Executed.String())},
		}
	}
	return nil
}

const stepFindErrant = "Find out what they are: SHOW BINLOG EVENTS or mysqlbinlog on {replica}, from the first of them."
