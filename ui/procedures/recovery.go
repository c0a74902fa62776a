package procedures

import (
	"slices"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
)

// Recovery is the walkthrough for crashes, quorum loss and split brain.
type Recovery struct{ Walkthrough }

// NewRecovery returns the recovery screen, or nil if g is nil.
func NewRecovery(g steps.Guide) *Recovery {
	if g == nil {
		return nil
	}
	return &Recovery{Walkthrough{guide: g, title: "Recovery", returnHint: "R returns to the recovery"}}
}

// WhyUnavailable returns why recovery cannot be opened, or "".
func (r *Recovery) WhyUnavailable(s *console.Console) string {
	return whyNoCluster(s, r != nil, "; for a cluster that is down, give the addresses of all its nodes")
}

// whyNoCluster returns why no procedure can be opened, or "". hint follows if the servers are no cluster.
func whyNoCluster(s *console.Console, live bool, hint string) string {
	switch {
	case !live:
		return "not connected to a live cluster"
	case s.Rewound:
		return console.ShowsPast
	case s.Snap.PlainOnly():
		return console.NoCluster + hint
	}
	return ""
}

// Keys returns the recovery binding. It appears in the footer when a finding calls for recovery.
func (r *Recovery) Keys(s *console.Console) []console.Action {
	a := console.Do("recovery", r.Show, "R").
		Detail("step by step out of crashes, quorum loss and split brain").Unless(func() string { return r.WhyUnavailable(s) })
	if slices.ContainsFunc(s.Snap.Findings, Recoverable) {
		a = a.AlwaysInFooter("recovery")
	}
	return []console.Action{a}
}

// Show shows the next step.
func (r *Recovery) Show(s *console.Console) { r.show(s) }

// Recoverable reports whether recovery can help.
func Recoverable(f model.Finding) bool { return f.Recover }
