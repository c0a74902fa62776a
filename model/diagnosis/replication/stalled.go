package replication

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/mark"
)

// stalledSource finds a running link whose source gets nothing new itself, or is not known to.
func stalledSource(v *rule.View, l *link) *model.Finding {
	if !l.Running() || !l.Stalled() {
		return nil
	}
	at := v.Whole.Node(l.Chain.HeldAt)
	if at == nil || l.holdReported(v, at) {
		return nil
	}
	lag := time.Duration(l.Lag().Or(0)) * time.Second
	f := &model.Finding{
		Title: l.replica.Name + " gets nothing new: " + v.Whole.DescribeHold(l.Source), Level: l.lagLevel(v, lag, false),
		Why: "Its own replication runs and reports no lag, so it looks healthy to a load balancer while its data gets older.",
		Do: l.fillNames([]string{
			"Look at " + at.Name + ". Nothing needs repair on {replica}.",
			"Until then, keep readers that need current data away from {replica}.",
		}),
		Evidence: append(l.lagEvidence(),
			rule.Reported(l.replica, "Seconds_Behind", l.Behind.Text()), rule.Reported(at, "state", l.Hold().Says())),
	}
	if l.Hold() == model.HoldSilent || l.Hold() == model.HoldUnread {
		f.Title = "The age of the data on " + l.replica.Name + " is unknown: " + v.Whole.DescribeHold(l.Source)
		f.Why = "A replica reports no lag while it has all that its source has sent, even if the source hangs or is behind itself."
	}
	if lag > 0 {
		f.Title, f.Timed = l.replica.Name+" is "+l.atLeast()+humanize.Span(lag)+" behind: "+
			v.Whole.DescribeHold(l.Source), true
	}
	if l.Hold() == model.HoldUnread && lag < lagNotice {
		f.Level, f.Kind = model.LevelNotice, model.KindStanding
	}
	return f
}

// holdReported reports whether a finding about the server that holds up the link already says what that means for the
// replica.
func (l *link) holdReported(v *rule.View, at *model.Node) bool {
	about := func(f model.Finding) bool { return f.About == at.ID }
	switch {
	case at != l.from:
		return false
	case l.Hold() == model.HoldSilent:
		return slices.ContainsFunc(silentSource(v), about) || slices.ContainsFunc(unreachedSources(v), about)
	}
	return l.Hold() == model.HoldUnlogged && slices.ContainsFunc(partialLog(v), about)
}

// silentReplicas finds replicas and relaying servers that answered before and no longer do. No membership rule misses
// them.
func silentReplicas(v *rule.View) []model.Finding {
	var out []model.Finding
	for _, n := range v.Whole.Nodes {
		if n.Up() || n.Connecting() || n.Sample == nil || !v.Whole.IsReplica(n) {
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: n.Name + ", an asynchronous replica, does not answer",
			Why:      "Its lag and errors are unknown. If it is down, its readers fail and its own replicas get nothing new.",
			Do:       []string{"Check its host, its server and the network to it.", "If it is gone for good: galeratop forget " + n.Address},
			Evidence: []model.Evidence{rule.Reported(n, "last answer", humanize.Span(v.At.Sub(n.Sample.At))+" ago")},
		}
		if n.Failure != nil {
			f.Evidence = append(f.Evidence, rule.Reported(n, "connection", mark.Message(n.Failure.Text)))
		}
		out = append(out, f)
	}
	return out
}
