package rule

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// This file decides whether kills would help the other clients of an overloaded node, and says so in a finding.

// OfferKills puts the index or the kill of a statement first in a finding's advice, or only its index where kills could
// have work done twice.
func OfferKills(f *model.Finding, n *model.Node, form string) {
	const (
		kill   = "If the statement lacks an index, add it: that fails no request. Otherwise kill the statement."
		inCall = "Find the index that the statement lacks. Do not kill it: it may run inside a stored procedure, " +
			"so a kill can leave half of the work done, or have it done twice."
		writes = "Find the index that the statement lacks. Do not keep killing it: a write that is killed as it " +
			"commits can be sent again, and done twice."
	)
	f.Action, f.Blame.Form = model.StopStatement, form
	first, copies := step.On(model.EffectKill, kill, n.ID), copiesOf(n, &f.Blame)
	sign := overload.SignOfForm(form) // at a moment when no copy runs
	if len(copies) > 0 {
		sign = overload.CallsOn(n).OfMost(copies)
	}
	switch {
	case sign != overload.NoSign:
		f.Action, first = model.FindIndex, step.Step{Text: inCall}
		f.Evidence = append(f.Evidence, Reported(n, "sign of a stored procedure", string(sign)))
	case !overload.Selects.MatchString(form) && recurs(copies):
		f.Action, first = model.FindIndex, step.Step{Text: writes}
	}
	step.Set(f, append([]step.Step{first}, step.Of(f)...))
}

func recurs(copies []*model.Process) bool {
	old := slices.DeleteFunc(slices.Clone(copies), func(p *model.Process) bool { return p.Time < overload.Young })
	return 2*len(old) <= len(copies)
}

func copiesOf(n *model.Node, blame *model.Blame) (copies []*model.Process) {
	var forms sqltext.Forms
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !p.Active() || p.Query == "" {
			continue
		}
		form := forms.Of(p.Statement())
		if SameForm(form, blame.Form) || (blame.Table != "" && overload.Table(form) == blame.Table) {
			copies = append(copies, p)
		}
	}
	return copies
}

// DeclineKills says in the title that kills would only make requests fail, and puts what helps first in the advice.
func DeclineKills(f *model.Finding, helps string) {
	f.Title += "; no kill will help"
	step.Set(f, append(step.Harmless(helps), step.Of(f)...))
}

// OfferForHotRow names the row and the account of a queue that moves. Only ProxySQL can keep such a statement away from
// the other clients, and no index helps.
func (v *View) OfferForHotRow(f *model.Finding, n *model.Node, q *Queue) {
	f.Evidence = append(f.Evidence, Reported(n, "waits for the row", DraftThread(&q.Example)))
	f.Title += ", by " + mark.User(q.Example.User)
	if slices.ContainsFunc(v.Balancers, func(b model.Balancer) bool { return b.Kind == model.BalancerProxySQL }) {
		step.Set(f, append(step.Harmless(shortenTheHold(&q.Example)), step.Of(f)...))
		OfferKills(f, n, sqltext.Normalise(q.Example.Query))
		return
	}
	DeclineKills(f, shortenTheHold(&q.Example))
}

// shortenTheHold is all that helps a queue for a row. The values of a waiting statement name that row.
func shortenTheHold(waiter *model.Process) string {
	return "Have the application change this row last, and commit at once: " +
		mark.Statement(model.Printable(waiter.Query, 200)) + ". A kill only fails one request, and the next takes its place."
}

// IsCostly reports whether the statements that keep a node's cores busy are at fault, and not just their number: they
// scan tables or long ranges, or one would be slow even with a core of its own. longest is the time that one was seen
// to run. Without the counters of rows, nothing proves them cheap.
func IsCostly(n *model.Node, longest time.Duration, working float64) bool {
	const slow, leastScanned = 200 * time.Millisecond, 20_000 // rows a second; monitors scan fewer
	if u := n.Usage(); !u.RowsScanned.Known || u.RowsScanned.V >= max(u.RowsRead.V/2, leastScanned) {
		return true
	}
	const longRange = 20_000 // rows, on average over all statements
	if calls := n.Rates.Questions.V; calls > 0 && n.Usage().RowsRead.V >= longRange*calls {
		return true
	}
	share := min(cmp.Or(n.Cores(), 1)/working, 1)
	return longest.Seconds()*share >= slow.Seconds()
}

// HotRow returns a node's queue for rows if it moves, and else nil. Each client then holds the row for a moment, and
// none of them is to blame.
func (v *View) HotRow(n *model.Node) *Queue {
	if n.Status().RowLockWaits.V == 0 {
		return nil
	}
	for _, q := range v.Past.Node(n.ID).Waits.Queues() {
		if q.Kind == InRowLock && q.Moves && !hasLastingHolder(n) {
			return &q
		}
	}
	return nil
}

// hasLastingHolder is true where a queue moves only because its clients give up. In one that passes the row on, the
// holder has just been the longest waiter.
func hasLastingHolder(n *model.Node) bool {
	const moment = 2 * time.Second
	all := threads.Of(n)
	var longest time.Duration
	for _, t := range all {
		if t.Wait != nil {
			longest = max(longest, t.Time)
		}
	}
	return slices.ContainsFunc(all, func(t threads.Thread) bool {
		if t.Blocks == 0 || t.Wait != nil || t.Trx == nil {
			return false
		}
		return (t.Idle() && t.Time >= moment) || t.Trx.Age > 2*(longest+moment)
	})
}
