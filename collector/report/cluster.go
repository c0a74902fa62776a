package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// topology describes fault tolerance, running state transfers and replication links.
func topology(s *model.Snapshot) (out []string) {
	for i := range s.Components {
		c := &s.Components[i]
		text := humanize.Count(int(c.Size.V), "member")
		switch q := c.Quorum; {
		case !c.Primary:
			text = "Without quorum: " + text
		case q == nil:
			text = "A Primary Component of " + text + ", whose weights are unknown"
		default:
			text = fmt.Sprintf("A Primary Component of %s, with a weight of %d, survives %s at once", text, q.Total, humanize.Number(q.Crashes, "crash", "crashes"))
			if q.EvenSplit {
				text += ", but not an even split"
			}
		}
		out = append(out, text)
	}
	for i := range s.Transfers {
		out = append(out, "A state transfer runs from "+cmp.Or(s.Transfers[i].Donor, "an unknown donor")+" to "+cmp.Or(s.Transfers[i].Joiner, "an unknown joiner"))
	}
	for _, n := range s.Nodes {
		for _, l := range n.Links() {
			state := "not running"
			switch {
			case !n.Up():
				state = "no answer"
			case l.Running():
				state = linkAge(s, &l)
			}
			out = append(out, n.Name+" replicates from "+s.SourceName(&l)+": "+state)
		}
	}
	return out
}

// linkAge says how old the data behind a running link is, and why.
func linkAge(s *model.Snapshot, l *model.Source) string {
	text := l.Age().Text() + " s behind"
	switch {
	case !l.Age().Known:
		text = "lag unknown"
	case l.AtLeast():
		text = "at least " + text
	}
	if l.Delayed() > 0 {
		text += ", delayed by " + model.N(l.Delayed()).Text() + " s on purpose"
	}
	if hold := s.DescribeHold(l); hold != "" {
		text += "; " + hold
	}
	return text
}

// Figures returns the capacity table, with a header row and one column per server.
func (r *Report) Figures() [][]string {
	rows := [][]string{{"since the start of"}}
	for _, f := range r.Checked.Figures {
		if !slices.Contains(rows[0][1:], f.Node) {
			rows[0] = append(rows[0], f.Node)
		}
	}
	slices.SortFunc(rows[0][1:], humanize.CompareNatural)
	for _, f := range r.Checked.Figures {
		i := slices.IndexFunc(rows, func(row []string) bool { return row[0] == f.Variable })
		if i < 0 {
			i, rows = len(rows), append(rows, make([]string, len(rows[0])))
		}
		rows[i][0], rows[i][1+slices.Index(rows[0][1:], f.Node)] = f.Variable, f.Value
	}
	return rows
}

// Caveats returns what the figures do not show, and where we disagree with common tuning advice.
func (r *Report) Caveats() []string {
	out := []string{
		"A container may have less memory than its host.",
		"These figures count backups by their locks only: dumps in one transaction, snapshots and backups of replicas take none.",
	}
	if !r.Checked.Cluster {
		return out
	}
	return slices.Concat(out, []string{
		"Tuning guides often raise gcs.fc_limit. That rides out short bursts, but makes no node faster: it lets one fall further behind, with staler reads and more conflicts.",
		"They also set innodb_flush_log_at_trx_commit=0, since the other nodes have the data. If nodes crash together, as in a power failure, confirmed commits are lost.",
	})
}
