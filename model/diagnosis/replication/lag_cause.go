package replication

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/threads"
)

// othersLag reports whether another link of the replica lags too. Appliers then cannot be attributed to a link.
func (l *link) othersLag() bool {
	return slices.ContainsFunc(l.replica.Links(), func(o model.Source) bool { return o.Connection != l.Connection && o.Lag().V >= 10 })
}

// manyQueued is how many appliers must be waiting for another to be worth reporting.
const manyQueued = 2

// addLagCause adds what is blocking the replica's appliers, if known.
func (l *link) addLagCause(v *rule.View, f *model.Finding) {
	at, keyless := threads.ReplicaAppliers(l.replica), l.replica.Sample.Slow.Replication.Keyless
	if at.By == nil {
		l.addBottleneck(v, f)
		return
	}
	var why string
	var do step.Step
	switch {
	case at.Owner != nil:
		why = fmt.Sprintf("thread %d there holds a lock that it needs", at.Owner.ID)
		do = step.Kill(l.replica.ID, at.Owner.ID,
			fmt.Sprintf("Have thread %d on {replica} commit or roll back, or kill it: nothing is applied until then.",
				at.Owner.ID))
		f.Action, f.Thread = "kill-connection", at.Owner.ID
		if at.Owner.Thread != nil {
			f.Evidence = append(f.Evidence, rule.Reported(l.replica, "holds the lock", rule.DraftThread(at.Owner.Thread)))
		}
	case threads.WaitsForLock(at.By):
		why = "it is waiting for a lock that a client there holds"
		do.Text = "Find out on {replica} who reads or locks the table in a transaction that is still open, " +
			"and have it commit: nothing is applied until then."
	case threads.ChangesSchema(at.By):
		why = "it is applying a schema change"
		do.Text = "Wait for the schema change: everything behind it waits too. " +
			"If you stop it on {replica}, it starts over."
	case len(keyless) > 0:
		why = humanize.And(keyless) + " " + humanize.Agree(len(keyless), "has", "have") + " no primary key"
		do.Text = "Add a primary key to " + humanize.And(keyless) + " on {source}: " +
			"without one, {replica} scans the whole table for each changed row."
	case at.Trx != nil && at.Trx.Modified >= rule.HugeRows:
		why = "it is applying one transaction, " + humanize.Int(at.Trx.Modified) + " rows so far"
		do.Text = "Wait for this transaction: everything behind it waits too. Make such changes in smaller batches."
	case at.Queued >= manyQueued && !v.Bottleneck(l.replica).Cause.Decided():
		why = fmt.Sprintf("%d appliers are waiting for thread %d to commit", at.Queued, at.By.ID)
		do.Text = "Check what that thread is doing. " +
			"More appliers do not help: these transactions have to commit in order."
	default:
		l.addBottleneck(v, f)
		return
	}
	f.Title += ": " + why
	step.Set(f, append(l.fillSteps([]step.Step{do}), step.Step{Text: l.protectReaders()}))
	f.Evidence = append(f.Evidence, rule.Reported(l.replica, "applies", rule.DraftThread(at.By)))
}

// addBottleneck names what slows a replica down where its threads show nothing.
func (l *link) addBottleneck(v *rule.View, f *model.Finding) {
	b := v.Bottleneck(l.replica)
	if b.Clients {
		return
	}
	f.Cause, f.Evidence = b.Cause, append(f.Evidence, b.Evidence...)
	if b.Cause.Decided() {
		f.Title, f.Why = f.Title+b.Clause(), f.Why+" "+b.Why
		step.Set(f, append(step.Join(b.Do, b.Advice), step.Step{Text: l.protectReaders()}))
		f.Rivals = append(f.Rivals, b.Rivals...)
	}
}
