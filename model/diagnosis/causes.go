package diagnosis

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// covered reports whether confirmed findings of other rules take the place of x.
func (d *Diagnosis) covered(x *trackedFinding) bool {
	for _, other := range d.seen {
		if killsSpared(&other.Finding, &x.Finding) && other.confirmed {
			return true
		}
		sameSubject := other.About == "" || x.About == "" || other.About == x.About
		if other.Rivals != nil && rule.Proves(x.Cause, x.Rivals) {
			continue
		}
		if sameSubject && slices.Contains(d.rule(other.Rule).Covers, x.Rule) && d.mayReplace(other, x.Cluster, d.withSymptoms(x).Level) {
			return true
		}
	}
	return d.explained(x)
}

// killsSpared reports whether a finding advises to kill the backup that another would let finish. The first knows whom
// it hurts.
func killsSpared(f, sparing *model.Finding) bool {
	thread := sparing.Blame.Spared
	if thread == 0 || !slices.Contains(f.Nodes, sparing.Nodes[0]) {
		return false
	}
	return f.Action != "" && (f.Thread == thread || slices.Contains(f.Blame.Threads, thread))
}

// mayReplace reports whether a finding could stand for one of that cluster and level. If config.toml keeps it below the
// level it cannot, or silencing a cause would silence what clients suffer from it. Nor can one that may be
// out of date.
func (d *Diagnosis) mayReplace(by *trackedFinding, cluster string, level model.Level) bool {
	return by.confirmed && !by.stale && by.Cluster == cluster && d.limits.Allow(&by.Finding, level)
}

// explained reports whether x is a symptom that has a cause on each of its nodes.
func (d *Diagnosis) explained(x *trackedFinding) bool {
	unexplained := slices.Clone(x.Nodes)
	for _, cause := range d.seen {
		unexplained = slices.DeleteFunc(unexplained, func(node string) bool { return d.explains(cause, x, node) })
	}
	return len(x.Nodes) > 0 && len(unexplained) == 0
}

// explains reports whether a finding is a cause of a symptom on one node.
func (d *Diagnosis) explains(cause, symptom *trackedFinding, node string) bool {
	if !d.mayReplace(cause, symptom.Cluster, symptom.Level) {
		return false
	}
	causes := &d.rule(symptom.Rule).Causes
	return slices.Contains(causes.Group, cause.Rule) || slices.Contains(causes.Local, cause.Rule) && slices.Contains(cause.Nodes, node)
}

// withSymptoms returns a finding with the level of the symptoms that it explains, and with their evidence: what clients
// experience decides how bad a cause is.
func (d *Diagnosis) withSymptoms(cause *trackedFinding) model.Finding {
	var symptoms []*trackedFinding
	for _, x := range d.seen {
		if x.confirmed && slices.ContainsFunc(x.Nodes, func(node string) bool { return d.explains(cause, x, node) }) {
			symptoms = append(symptoms, x)
		}
	}
	slices.SortFunc(symptoms, func(a, b *trackedFinding) int { return cmp.Compare(d.rank(a.Rule), d.rank(b.Rule)) })
	f := cause.Finding
	for _, x := range symptoms {
		f.Level = max(f.Level, x.Level)
		if cause.Thread == 0 && cause.Blame.Clients == 0 { // a thread has its own count of those behind it
			f.Blame.Clients = max(f.Blame.Clients, x.Blame.Clients)
		}
		if kindOrder[x.Kind] < kindOrder[f.Kind] {
			f.Kind = x.Kind
		}
		f.Evidence = append(slices.Clip(f.Evidence), model.Evidence{Variable: "what clients see", Value: x.Title})
	}
	return f
}
