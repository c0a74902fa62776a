package symptom

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// DeadlockRules take over from statements-fail where deadlocks are the reason.
var DeadlockRules = rule.Table([]rule.Rule{{
	ID: "deadlocks", Level: model.LevelNotice, Kind: model.KindFault, Confirm: 1, Clear: 3,
	Source: "Innodb_deadlocks, SHOW ENGINE INNODB STATUS", Find: findDeadlocks,
	Label: "deadlocks", Routes: rule.RoutesMimic,
}})

// nextDeadlockWithin is how long after a deadlock it is worth waiting for another.
const nextDeadlockWithin = 5 * time.Second

// findDeadlocks reports leastEvents deadlocks within a minute on one node. They are a warning while they go on and take
// failingShare of its transactions.
func findDeadlocks(v *rule.View) []model.Finding {
	var f model.Finding
	var count int64
	var span time.Duration
	var example *model.Deadlock
	for _, n := range v.Servers() {
		recent := n.Deadlocks().Recent(v.At)
		if recent.Count == 0 || !n.Up() {
			continue
		}
		if recent.Count < leastEvents {
			if v.At.Sub(recent.To) < nextDeadlockWithin {
				v.Suspect(model.LevelNotice)
			}
			continue
		}
		count += recent.Count
		within := max(v.At.Sub(recent.From), time.Second)
		span = max(span, within)
		f.Level = max(f.Level, deadlockLevel(v, n, recent))
		f.Nodes = append(f.Nodes, n.ID)
		f.Evidence = append(f.Evidence,
			rule.Reported(n, "deadlocks", fmt.Sprintf("%d in %s", recent.Count, humanize.Span(within))))
		if d := commonest(n.Deadlocks(), v.At); d != nil {
			f.Evidence = append(f.Evidence, deadlockEvidence(n, d)...)
			if example == nil || d.Streak > example.Streak {
				example = d
			}
		}
	}
	if count == 0 {
		return nil
	}
	f.Title = fmt.Sprintf("%d deadlocks in %s on %s", count, humanize.Span(span), names(v, f.Nodes))
	f.Why = "Transactions on the same node wait for each other's locks, and InnoDB rolls one back with error 1213. " +
		"Unlike a conflict between nodes, this does not end when all writes go to one node."
	f.Do = []string{
		"Change rows in the same order in all transactions, and keep them short. The Locks pane has the statements.",
		"Index what these statements search by, so that they lock fewer rows; have the application retry after error 1213.",
		"InnoDB describes only its latest deadlock. With innodb_print_all_deadlocks it writes all of them to the error log.",
	}
	if example != nil {
		f.Title += ", such as " + pairText(example)
	}
	return []model.Finding{f}
}

func deadlockLevel(v *rule.View, n *model.Node, recent model.DeadlockBurst) model.Level {
	const goesOnFor = 15 * time.Second
	commits := n.Rates.LocalCommits.V
	if c := total(v, n); c.Span > 0 {
		commits = float64(max(c.Of[model.CountCommits], c.Of[model.CountAskedCommits])) / c.Span.Seconds()
	}
	rate := deadlockRate(recent)
	frequent := v.At.Sub(recent.To) < goesOnFor && rate >= failingShare*(rate+commits)
	if frequent || failsByDeadlocks(v, n, failures.proven(v, n)) {
		return model.LevelWarning
	}
	return model.LevelNotice
}

func deadlockRate(b model.DeadlockBurst) float64 {
	return float64(b.Count) / max(b.To.Sub(b.From), time.Second).Seconds()
}

// failsByDeadlocks reports whether findDeadlocks tells of most of a node's failed statements.
func failsByDeadlocks(v *rule.View, n *model.Node, failed trends) bool {
	recent := n.Deadlocks().Recent(v.At)
	if len(failed) == 0 || recent.Count < leastEvents {
		return false
	}
	return v.At.Sub(recent.To) < overAfter && 2*deadlockRate(recent) >= failed.rate()
}

// commonest returns the recent deadlock that was seen most often, or nil.
func commonest(all *model.Deadlocks, now time.Time) (most *model.Deadlock) {
	for i := range all.Seen {
		if d := &all.Seen[i]; now.Sub(d.At) <= model.DeadlockWindow && (most == nil || d.Streak > most.Streak) {
			most = d
		}
	}
	return most
}

func pairText(d *model.Deadlock) string {
	statements := make([]string, 0, len(d.Parties))
	for _, p := range d.Parties {
		text := "an unknown statement"
		if p.Normal != "" {
			text = mark.Statement(model.Printable(strings.ReplaceAll(p.Normal, "`", ""), 60))
		}
		statements = append(statements, text)
	}
	if distinct := slices.Compact(statements); len(distinct) > 1 {
		return distinct[0] + " against " + distinct[1]
	}
	if d.TooDeep {
		return statements[0] + " in too long a queue"
	}
	return statements[0] + " against itself"
}

func deadlockEvidence(n *model.Node, d *model.Deadlock) []model.Evidence {
	out := make([]model.Evidence, 0, 1+len(d.Parties))
	out = append(out, rule.Reported(n, "seen most", humanize.Count(int(d.Streak), "time")+" with these statements"))
	for _, p := range d.Parties {
		role, who := "went on", "the server"
		if p.Victim {
			role = "rolled back"
		} else if !slices.ContainsFunc(d.Parties, func(p model.DeadlockParty) bool { return p.Victim }) {
			role = "took part"
		}
		if p.User != "" {
			who = mark.User(p.User)
		}
		statement := cmp.Or(mark.Statement(model.Printable(p.Normal, 200)), "no statement")
		out = append(out, rule.Reported(n, role, who+", waiting for "+p.Object()+": "+statement))
	}
	return out
}
