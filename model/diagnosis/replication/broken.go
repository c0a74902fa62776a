package replication

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/mark"
)

// brokenLink finds a link that an error stopped, or that cannot connect.
func brokenLink(v *rule.View, l *link) *model.Finding {
	e := l.Error()
	if e.Code == 0 || l.Running() || l.standsBy(v) || l.reconnects(e) {
		return nil
	}
	fault := l.shownFault(v, faultOf(e))
	f := &model.Finding{
		Title: fmt.Sprintf("%s stopped replicating from %s: %s", l.replica.Name, l.name, fault.what),
		Why:   fault.why, Advice: l.fillSteps(l.adaptAdvice(v, fault.do)), Rivals: fault.rivals,
		Evidence: []model.Evidence{
			rule.Reported(l.replica, "error "+humanize.Int(e.Code), mark.Message(e.Text)),
			rule.Reported(l.replica, "read up to", l.Received.String()), rule.Reported(l.replica, "applied up to", l.Executed.String()),
		},
	}
	f.Evidence = append(f.Evidence, l.lagEvidence()...)
	if l.Applies == model.On {
		f.Title = fmt.Sprintf("%s receives nothing from %s: %s", l.replica.Name, l.name, fault.what)
	}
	l.addErrorDetails(f, e)
	if galera.Overtaken(v.Whole, l.replica, l.Source) && !slices.ContainsFunc(galera.Counterparts(v.Whole, l.replica, l.Source), l.appliedBy) {
		describeOrphaned(v, f, l)
	}
	if fault.otherSource {
		l.offerSources(v, f, fault)
	}
	if unreachable[e.Code] && l.Receives == model.Off {
		l.describeGaveUp(f)
	}
	if l.outsideCluster(v) {
		f.Level = model.LevelWarning
	}
	// Below a working cluster, writes of its own are an accident, often the very one that broke the link.
	belowCluster := l.from != nil && slices.ContainsFunc(galera.Upstream(v.Whole, l.from), (*model.Node).Synced)
	if !belowCluster && !l.feedsBack(v) && TookOver(v.Whole, l.replica, l.Source) {
		l.describeObsolete(f)
	}
	return f
}

func (l *link) addErrorDetails(f *model.Finding, e model.ReplicationError) {
	if l.GTID {
		f.Evidence = append(f.Evidence, rule.Reported(l.replica, "applied GTIDs", rule.OrNone(l.DoneGTID)))
	}
	if io := l.IOError; io.Code != 0 && io != e && !unreachable[io.Code] {
		f.Evidence = append(f.Evidence, rule.Reported(l.replica, "also, error "+humanize.Int(io.Code), mark.Message(io.Text)))
		f.Why += " It cannot receive either: " + faultOf(io).what + "."
	}
	if l.intoCluster() {
		f.Why += " The cluster gets no writes from " + l.name + " meanwhile."
	}
}

// describeGaveUp handles a receiver that stopped after failing to connect. Most servers retry almost forever; MySQL 8.4
// and later make 10 attempts, a minute apart.
func (l *link) describeGaveUp(f *model.Finding) {
	f.Why = "Its receiver thread has stopped: it used up its connection attempts, or somebody stopped it. It will not restart on its own."
	if l.from == nil || !l.from.Up() {
		step.Add(f, l.fillSteps(step.Harmless("When {source} is back, run {start} on {replica}."))...)
		return
	}
	f.Title, f.Action = l.replica.Name+" has given up connecting to "+l.name+", which answers again", "start-replication"
	f.Advice = l.fillSteps(step.Harmless("Run {start} on {replica}."))
	if s := &l.replica.Sample.Server; s.Flavour != model.FlavourMariaDB && s.Release >= 80400 {
		const more = "Allow more attempts: MySQL makes 10, a minute apart, unless SOURCE_RETRY_COUNT is set."
		step.Add(f, step.Step{Text: more})
	}
}

// shownFault settles by the source's list of logs what the error leaves open.
func (l *link) shownFault(v *rule.View, fault replicationFault) replicationFault {
	if fault.rivals != nil && fault.otherSource && l.logsPurged(v) {
		return purgedFault
	}
	return fault
}

// promotionRivals explain a replica that has both replicas and writes of its own.
var promotionRivals = []model.Rival{
	{Cause: "it was promoted in a failover", Check: "the application writes to the replica"},
	{Cause: "somebody wrote to it by mistake", Check: "the application still writes to the source"},
}

// describeObsolete handles a link that may be left over from a failover: its events would then do harm.
func (l *link) describeObsolete(f *model.Finding) {
	f.Title = l.replica.Name + " stopped replicating from " + l.name + ", and may have taken over from it"
	f.Why = "Others replicate from " + l.replica.Name + ", and it has writes that " + l.name + " lacks. What " + l.name + " sends now would overwrite them."
	f.Action = ""
	f.Advice = l.fillSteps(step.Harmless(
		"Do not repair or skip anything on {replica} before you know which of the two the clients should write to.",
		"If it is {replica}, keep them away from {source}, and choose End replication (a) on {replica}.",
	))
	f.Rivals = promotionRivals
}

// offerSources adds the servers, if any, that the replica could switch to.
func (l *link) offerSources(v *rule.View, f *model.Finding, fault replicationFault) {
	heirs := l.successors(v)
	if len(heirs) == 0 {
		return
	}
	f.Action = "move-replica"
	way := humanize.Or(heirs) + " " + humanize.Agree(len(heirs), "has", "have") + " all that " + l.replica.Name + " has received: if " + l.name + " cannot provide the rest, point " + l.replica.Name + " there."
	var do []step.Step
	for _, s := range fault.do {
		switch s.Text {
		case stepPromote:
			do = append(do, s, step.Step{Text: way})
		case stepOtherSource:
			do = append(do, step.Step{Text: way})
		default:
			do = append(do, s)
		}
	}
	f.Advice = l.fillSteps(l.adaptAdvice(v, do))
}

// isLesserSibling reports whether n lost the same source and is not the replica that should be promoted.
func (l *link) isLesserSibling(v *rule.View, n *model.Node) bool {
	return l.from != nil && !l.from.Up() && v.Whole.LinkFrom(l.from, n) != nil && n != mostReceived(v.Whole, v.Whole.Replicas(l.from), l.from)
}

// successors returns the servers that the replica can switch to when its source is gone or has purged the logs it
// needs.
func (l *link) successors(v *rule.View) []string {
	if l.intoCluster() || unreachable[l.Error().Code] && l.from != nil && l.from.Up() {
		return nil
	}
	var out []string
	for _, n := range v.Whole.Nodes {
		if n == l.replica || n == l.from || !n.Up() || slices.Contains(galera.Upstream(v.Whole, n), l.replica) || l.isLesserSibling(v, n) {
			continue
		}
		if lost, known := galera.Purged(l.replica, n); known && lost != "" {
			continue
		}
		if at := galera.CompareSource(v.Whole, l.replica, l.Source, n); at.Why == "" && at.Lacks == "" && galera.BinlogProblem(n) == "" {
			out = append(out, n.Name)
		}
	}
	return out
}

// adaptAdvice replaces steps that suit only plain replication. A cluster member takes client writes and is not rebuilt
// from the source; a replica of a cluster can switch to any member.
func (l *link) adaptAdvice(v *rule.View, do []step.Step) []step.Step {
	out := slices.Clone(do)
	for i, s := range out {
		switch {
		case l.intoCluster() && s.Text == stepFindWriter:
			out[i] = step.Step{Text: "Find out who changes these rows in the cluster. More rows may differ."}
		case l.intoCluster() && s.Effect == model.EffectRemove:
			out[i] = step.Step{Text: "Copy what is missing from {source}, then resume replication from there. " +
				"Do not rebuild {replica} from {source}: it is a cluster member."}
		case s.Text == stepPromote && l.outsideCluster(v):
			out[i] = step.Step{Text: "If {source} is a member that will not come back, " +
				"point {replica} at another member, by GTID."}
		}
	}
	return out
}

// reconnectWait is slightly longer than the default connect retry interval.
const reconnectWait = 75 * time.Second

// reconnects reports whether the source started less than one retry interval ago, so that the link should recover by
// itself. It uses Uptime, since our own connection may be only as old as this console.
func (l *link) reconnects(e model.ReplicationError) bool {
	if l.Receives == model.Off || !unreachable[e.Code] || l.from == nil || !l.from.Up() {
		return false
	}
	up := l.from.Status().Uptime
	return up.Known && up.V < int64(reconnectWait.Seconds())
}
