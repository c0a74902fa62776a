package replication

import (
	"github.com/galeratop/galeratop/diagnosis/rule"
	"github.com/galeratop/galeratop/galera"
	"github.com/galeratop/galeratop/model"
)

// stoppedLink finds a link with one or both threads stopped without an error. If the receiver is connecting, the link
// may be starting: connectingLink reports it if that lasts.
func stoppedLink(v *rule.View, l *link) *model.Finding {
	halted := l.Receives == model.Off || (l.Receives == model.On && l.Applies == model.Off)
	if !halted || l.standsBy(v) || l.Error().Code != 0 || purgedLogs(v, l) != nil {
		return nil
	}
	what := "replication from " + l.name + " is stopped"
	switch {
	case l.Receives == model.On:
		what = "receives from " + l.name + " but applies nothing"
	case l.Applies == model.On:
		what = "no longer receives from " + l.name
	}
	f := &model.Finding{
		Title: l.replica.Name + ": " + what, Action: "start-replication",
		Why: "There is no error, so somebody stopped it. The replica is falling behind, and the source may purge binary logs that it still needs.",
		Do: l.fillNames([]string{
			"Ask whether somebody is working on {replica}: a backup, a schema change, a move to another source.",
			"If not, run {start} on {replica}.",
		}),
		Evidence: append([]model.Evidence{rule.Reported(l.replica, "receives", l.Receives.String()), rule.Reported(l.replica, "applies", l.Applies.String()), rule.Reported(l.replica, "applied up to", l.Executed.String())}, l.lagEvidence()...),
	}
	if l.intoCluster() && l.Receives == model.On {
		f.Title = l.replica.Name + " applies nothing from " + l.name + ": stopped by hand, or by a conflict with another member"
		f.Why = "There is no error. Either somebody stopped the applier, or it lost a conflict: when another member writes rows that it has just changed, it gives way and stops silently. " +
			"The cluster gets no writes from " + l.name + " meanwhile."
		f.Do = l.fillNames([]string{
			"If nobody is working on {replica}, run {start} there: it applies the interrupted transaction again.",
			"If it happens again, keep clients from writing to the tables that come from {source}, or let them write through {replica} only.",
		})
	}
	if l.outsideCluster(v) {
		f.Level, f.Kind = model.LevelNotice, model.KindStanding
	}
	if galera.Overtaken(v.Whole, l.replica, l.Source) {
		describeOrphaned(v, f, l)
	}
	return f
}

// describeOrphaned handles a standby link when the member that was replicating is gone.
func describeOrphaned(v *rule.View, f *model.Finding, l *link) {
	f.Level, f.Kind = model.LevelCritical, model.KindFault
	f.Title = "No member replicates from " + l.name + " any more"
	f.Why = "The cluster gets no writes from " + l.name + ". The link of " + l.replica.Name + " is still at its old position, from before another member took over: if you just start it, it applies transactions twice."
	var do []string
	if len(galera.Counterparts(v.Whole, l.replica, l.Source)) > 0 {
		do = append(do, "If the member that replicated is coming back soon, wait: it resumes on its own if wsrep_restart_slave is ON.")
	}
	at, why := galera.TakeoverPosition(v.Whole, l.replica, l.Source)
	if why != "" {
		f.Action, f.Do = "", do
		f.Do = append(f.Do, "If not, find out which position the cluster has reached, and start a link from there. galeratop cannot tell: "+why+".")
		return
	}
	f.Action, f.Title = "take-over-replication", f.Title+": "+l.replica.Name+" can take over"
	f.Do = do
	f.Do = append(f.Do, "Let "+l.replica.Name+" take over. Set skip_slave_start in the option file of every member that has this link: after a state transfer it would repeat transactions that the cluster already has.")
	f.Evidence = append(f.Evidence, rule.Reported(l.replica, "the cluster has", at.String()))
}

// nonRestartingLink finds links into a cluster that stay stopped after their node leaves the group.
func nonRestartingLink(_ *rule.View, l *link) *model.Finding {
	value, ok := l.replica.Variable("wsrep_restart_slave")
	if !ok || !l.intoCluster() || !l.Running() || model.ParseFlag(value) != model.Off {
		return nil
	}
	return &model.Finding{
		Title: "The link from " + l.name + " into the cluster ends when " + l.replica.Name + " leaves the group",
		Why:   "After a lost quorum or a state transfer, replication stays stopped until somebody starts it again.",
		Do:    l.fillNames([]string{"Set wsrep_restart_slave=ON on {replica}, and on every node that may take over the link."}),
		Evidence: []model.Evidence{
			rule.Reported(l.replica, "wsrep_restart_slave", value),
		},
	}
}
