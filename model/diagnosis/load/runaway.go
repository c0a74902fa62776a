package load

import (
	"fmt"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/model/overload"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

var runawayRule = rule.Rule{
	ID: "long-statement", Level: model.LevelNotice, Kind: model.KindForecast, Confirm: 2, Clear: 2,
	Causes: rule.Causes{Local: []string{"statement-changed", "saturated"}}, Source: "the process list",
	Find: findRunaways, Label: "long statement",
}

const (
	runawayAfter = time.Minute
	piledAfter   = 10 * time.Second
)

func findRunaways(v *rule.View) []model.Finding {
	return perNode(func(n *model.Node) *model.Finding {
		atWork := func(p *model.Process) bool { return computes(n, p) }
		form, copies := commonest(n, atWork, piledAfter)
		if !pilesUp(v, n, copies) {
			form, copies = commonest(n, atWork, runawayAfter)
		}
		if len(copies) == 0 {
			return nil
		}
		return runaway(v, n, form, copies)
	})(v)
}

// pilesUp reports whether the copies of a statement queue for a node's cores. A job that runs one worker for each core
// does not, and neither do the quick calls beside one slow one.
func pilesUp(v *rule.View, n *model.Node, copies []*model.Process) bool {
	const leastCopies, quick = 3, time.Second
	slow := 0
	for _, p := range copies {
		if p.Time >= quick {
			slow++
		}
	}
	cores := n.Cores()
	if slow < leastCopies || float64(slow) <= cores {
		return false
	}
	if cores == 0 {
		awaitCores(v, n)
		return false
	}
	v.Want(n, model.SubjectUsage)
	if groupstall.UsesCPU(v, n, float64(slow)) {
		return true
	}
	if !n.Usage().PoolMisses.Known && !n.HostUsage().CPU.Known { // rates take two readings
		v.Suspect(model.LevelWarning)
	}
	return false
}

// awaitCores has a one-shot check wait for the settings that may tell a node's cores.
func awaitCores(v *rule.View, n *model.Node) {
	if n.Sample.Slow.Settings == nil {
		v.Want(n, model.SubjectSettings)
		v.Suspect(model.LevelWarning)
	}
}

// computes leaves out waits, and the work that other rules report.
func computes(n *model.Node, p *model.Process) bool {
	atWork := threads.Works(p.State) || p.Evaluates()
	if !atWork || threads.DumpsRows(p) || threads.RunsDDL(p) {
		return false
	}
	return !mayWaitForRow(n, p)
}

func mayWaitForRow(n *model.Node, p *model.Process) bool {
	if n.Status().RowLockWaits.V == 0 || !rule.MayLockRows(p) {
		return false
	}
	trx := threads.OpenTransaction(n, p.ID)
	return trx == nil || trx.State != "RUNNING"
}

// commonest returns the statement with the most copies, of which one has run for so long. The oldest comes first.
func commonest(
	n *model.Node, counts func(*model.Process) bool, age time.Duration,
) (form string, copies []*model.Process) {
	var byForm lists.Groups[string, *model.Process]
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !p.Active() || (p.Time < age && len(byForm.Keys) == 0) { // the list begins with the oldest statements
			break
		}
		if p.Query != "" && p.Command != "Killed" && counts(p) {
			byForm.Add(sqltext.Normalise(p.Query), p)
		}
	}
	for _, key := range byForm.Keys {
		if all := byForm.Of[key]; all[0].Time >= age && len(all) > len(copies) {
			form, copies = key, all
		}
	}
	return form, copies
}

func runaway(v *rule.View, n *model.Node, form string, copies []*model.Process) *model.Finding {
	oldest, statement := copies[0], mark.Statement(model.Printable(form, titleStatement))
	f := &model.Finding{
		Timed: true, Since: v.At.Add(-oldest.Time),
		Title: fmt.Sprintf("A statement of %s has run on %s for %s: %s",
			mark.User(oldest.User), n.Name, humanize.Span(oldest.Time), statement),
		Why:      "Each copy keeps one core or the disk busy until it ends, even if its client has given up.",
		Do:       []string{"Unless it is meant to take so long, explain it in Queries: it may lack an index."},
		Evidence: []model.Evidence{rule.Reported(n, "longest statement", rule.DraftThread(oldest))},
	}
	if len(copies) == 1 {
		return f
	}
	f.Evidence = append(f.Evidence, rule.Reported(n, "copies", humanize.Int(int64(len(copies)))))
	has := n.Cores()
	if has == 0 {
		awaitCores(v, n)
	}
	if has > 0 && float64(len(copies)) >= has {
		f.Level, f.Kind, f.Do = model.LevelWarning, model.KindFault, []string{explainAdvice}
		f.Title = fmt.Sprintf("%d copies of a statement fill the %s of %s, for up to %s: %s",
			len(copies), coresText(has), n.Name, humanize.Span(oldest.Time), statement)
		f.Blame.Clients = len(copies)
		rule.OfferKills(f, n, form)
	}
	return f
}

// commonestTable returns the table that most of a node's working clients read, if they do so with many statements.
func commonestTable(n *model.Node) (table string, copies []*model.Process, shapes int) {
	var byTable lists.Groups[string, *model.Process]
	var forms sqltext.Forms
	counts := map[string]int{}
	for i := range n.Sample.Processes.Rows {
		if p := &n.Sample.Processes.Rows[i]; p.Active() && computes(n, p) {
			byTable.Add(overload.Table(forms.Of(p.Statement())), p)
		}
	}
	for _, name := range byTable.Keys {
		if name != "" && len(byTable.Of[name]) > len(copies) {
			table, copies = name, byTable.Of[name]
		}
	}
	most := 0
	for _, p := range copies {
		form := forms.Of(p.Statement())
		counts[form]++
		most = max(most, counts[form])
	}
	if !overload.IsSpread(most, len(copies)) {
		return "", nil, 0
	}
	return table, copies, len(counts)
}
