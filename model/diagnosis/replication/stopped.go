package replication

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
)

// The causes of a link that is stopped without an error.
var (
	rivalByHand     = model.Rival{Cause: "somebody stopped it", Check: "the error log shows a clean exit"}
	rivalLoggedOnly = model.Rival{Cause: "an error that was only logged", Check: "the error log has it before the exit"}
	rivalNotStarted = model.Rival{Cause: "it was never started", Check: "the link is new, or skip_slave_start is set"}
	rivalConflict   = model.Rival{
		Cause: "it lost a conflict with another member", Check: "clients write to the same tables on other members",
	}
	// MariaDB 10.11 and 11.8 leave Last_SQL_Errno at 0 for it.
	rivalJSON = model.Rival{
		Cause: "a row has a JSON column of MySQL, which MariaDB cannot apply",
		Check: `the error log has "unknown field type field 245" and the column's name`,
	}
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
		Why:    "It reports no error. It falls behind, and the source may purge binary logs that it still needs.",
		Rivals: []model.Rival{rivalByHand, rivalLoggedOnly},
		Do: l.fillNames([]string{
			"Ask whether somebody is working on {replica}: a backup, a schema change, a move to another source.",
			"If not, run {start} on {replica}.",
		}),
		Evidence: append([]model.Evidence{rule.Reported(l.replica, "receives", l.Receives.String()), rule.Reported(l.replica, "applies", l.Applies.String()), rule.Reported(l.replica, "applied up to", l.Executed.String())}, l.lagEvidence()...),
	}
	if l.intoCluster() && l.Receives == model.On {
		f.Title = l.replica.Name + " applies nothing from " + l.name + ", and reports no error"
		f.Why = "The cluster gets no writes from " + l.name + " meanwhile."
		f.Rivals = slices.Insert(f.Rivals, 1, rivalConflict)
		f.Do = l.fillNames([]string{
			"If nobody is working on {replica}, run {start} there: it applies the interrupted transaction again.",
			"If it happens again, keep clients from writing to the tables that come from {source}, or let them write through {replica} only.",
		})
	}
	if l.Idle() {
		f.Rivals = append(f.Rivals, rivalNotStarted)
	}
	if l.Receives == model.On && l.mayFeedMySQLToMariaDB() {
		f.Action, f.Rivals = "", slices.Insert(f.Rivals, 0, rivalJSON)
		f.Do = l.fillNames([]string{
			"Read the end of the error log of {replica}.",
			"If it names a column, a start does not help. galeratop report on {source} lists all such columns.",
			"If it has no error and nobody is working on {replica}, run {start} there.",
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

// mayFeedMySQLToMariaDB goes by the link if the source was not seen: MariaDB cannot follow MySQL by GTID.
func (l *link) mayFeedMySQLToMariaDB() bool {
	if l.replica.Sample.Server.Flavour != model.FlavourMariaDB {
		return false
	}
	if l.from == nil || l.from.Sample == nil {
		return !l.GTID
	}
	return l.from.Sample.Server.Flavour != model.FlavourMariaDB
}

// describeOrphaned handles a standby link when the member that was replicating is gone.
func describeOrphaned(v *rule.View, f *model.Finding, l *link) {
	f.Level, f.Kind, f.Rivals = model.LevelCritical, model.KindFault, nil
	f.Title = "No member replicates from " + l.name + " any more"
	f.Why = "The cluster gets no writes from " + l.name + ". The link of " + l.replica.Name + " is still at its old position, from before another member took over: if you just start it, it applies transactions twice."
	var do []string
	if len(galera.Counterparts(v.Whole, l.replica, l.Source)) > 0 {
		do = append(do, "If the member that replicated is coming back soon, wait: it resumes on its own if wsrep_restart_slave is ON.")
	}
	at, why := galera.TakeoverPosition(v.Whole, l.replica, l.Source)
	if why != "" {
		do = append(do, "If not, find out which position the cluster has reached, and start a link from there. "+
			"galeratop cannot tell: "+why+".")
		f.Action = ""
		step.Set(f, step.Harmless(do...))
		return
	}
	f.Action, f.Title = "take-over-replication", f.Title+": "+l.replica.Name+" can take over"
	do = append(do, "Let "+l.replica.Name+" take over. "+
		"Set skip_slave_start in the option file of every member that has this link: "+
		"after a state transfer it would repeat transactions that the cluster already has.")
	step.Set(f, step.Harmless(do...))
	f.Evidence = append(f.Evidence, rule.Reported(l.replica, "the cluster has", at.String()))
}

// nonRestartingLink finds links into a cluster that stay stopped after their node leaves the group.
func nonRestartingLink(_ *rule.View, l *link) *model.Finding {
	value, ok := l.replica.Variable("wsrep_restart_slave")
	if !ok || !l.intoCluster() || !l.Running() || model.ParseFlag(value) != model.Off {
		return nil
	}
	return &model.Finding{
		Title: "The link from " + l.name + " into the cluster ends when " + l.replica.Name + " leaves the cluster",
		Why:   "After a lost quorum or a state transfer, replication stays stopped until somebody starts it again.",
		Do:    l.fillNames([]string{"Set wsrep_restart_slave=ON on {replica}, and on every node that may take over the link."}),
		Evidence: []model.Evidence{
			rule.Reported(l.replica, "wsrep_restart_slave", value),
		},
	}
}
