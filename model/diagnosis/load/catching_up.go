package load

import (
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/step"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/threads"
)

// catchingUp finds joiners that answer and refuse queries. A donor is Synced again once it has sent an IST, which its
// joiner may take hours to apply, so no transfer shows that.
func catchingUp(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		if _, refuses := judge.Refusal(n); !refuses || !judge.Joins(n) {
			continue
		}
		f := model.Finding{
			About: n.ID, Nodes: []string{n.ID}, Title: n.Name + " is joining and refuses queries",
			Why: "It has to apply what was written while it was away, and since. " +
				"Until it is Synced, its clients get error 1047.",
			Do: []string{"Send no clients to " + n.Name + " until it is Synced, and let it run."},
			Evidence: []model.Evidence{
				rule.Reported(n, "wsrep_local_state_comment", n.Status().State().String()),
				rule.Reported(n, "wsrep_ready", n.Status().Ready.String()),
			},
		}
		describeBacklog(v, n, &f)
		describeApplied(v, n, &f)
		out = append(out, f)
	}
	return out
}

// describeBacklog compares seqnos: the write-sets of an IST are not in the receive queue.
func describeBacklog(v *rule.View, n *model.Node, f *model.Finding) {
	head, own := galera.MostAdvanced(v.Snapshot), model.Seqno(n.Status().LastCommitted)
	if head == nil || own.V <= 0 || head.Status().LastCommitted.V <= own.V {
		return
	}
	behind := head.Status().LastCommitted.V - own.V
	f.Title = n.Name + " is catching up and refuses queries: " + humanize.Count(int(behind), "write-set") + " behind"
	f.Evidence = append(f.Evidence,
		rule.Reported(n, "wsrep_last_committed", own.Text()),
		rule.Reported(head, "wsrep_last_committed", head.Status().LastCommitted.Text()))

	since := v.Past.Node(n.ID).StateSince
	applied, written := commitRate(v, n, since), commitRate(v, head, since)
	if !applied.Known || !written.Known {
		v.Suspect(model.LevelNotice)
		return
	}
	rates := fmt.Sprintf("%.1f write-sets a second, while the group writes %.1f", applied.V, written.V)
	f.Evidence = append(f.Evidence, rule.Reported(n, "applied", rates))
	if gain := applied.V - written.V; gain > 0 {
		f.Title += ", about " + humanize.Roughly(time.Duration(float64(behind)/gain+1)*time.Second) + " to go"
		return
	}
	f.Title += " and not gaining"
	slower := "If it stays like this, slow down the writers, or give " + n.Name + " more applier threads."
	step.Add(f, step.Step{Text: slower})
}

// commitRate returns the write-sets a second that a node has committed since a time. A joiner has no seqno at first.
func commitRate(v *rule.View, n *model.Node, since time.Time) model.Real {
	const enough = 3
	points := v.Past.Node(n.ID).Queue
	first := slices.IndexFunc(points, func(p galera.QueuePoint) bool { return p.Applied > 0 && !p.At.Before(since) })
	if first < 0 || len(points)-first < enough {
		return model.Real{}
	}
	return galera.TrendOf(points[first:]).Applied
}

// describeApplied names the table that an applier is changing.
func describeApplied(v *rule.View, n *model.Node, f *model.Finding) {
	if own := groupstall.On(v, n.ID); own != nil && own[0].Cause == model.CauseKeyless {
		c := describe(v, own[0])
		f.Title, f.Why, f.Cause = f.Title+"; "+c.Title, f.Why+" "+c.Why, c.Cause
		f.Evidence = append(f.Evidence, c.Evidence...)
		step.Add(f, c.Advice...)
		return
	}
	for i := range n.Sample.Processes.Rows {
		p := &n.Sample.Processes.Rows[i]
		if !threads.Applies(n.Sample, p) {
			continue
		}
		if tables := threads.Tables(p); len(tables) > 0 {
			f.Title += "; it applies changes to " + tables[0]
			f.Evidence = append(f.Evidence, rule.Reported(n, "applies", rule.DraftThread(p)))
			return
		}
	}
}
