package changes

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/settings"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

// sameEdit is how far apart the reports of one schema change may be. Digests are read that seldom.
const sameEdit = 30 * time.Second

// Edits returns the changes of settings and schemas that snapshots show, the newest first.
func Edits(snapshots iter.Seq[*model.Snapshot]) []Row {
	var all edits
	last := map[string]*model.Sample{}
	for s := range snapshots {
		for _, n := range s.Nodes {
			if !n.Up() {
				continue
			}
			if was := last[n.ID]; was != nil {
				all.addSettings(n, was)
				all.addSchema(n, was)
			}
			last[n.ID] = n.Sample
		}
	}
	rows := slices.DeleteFunc(slices.Clone(all), func(r Row) bool { return r.Name == "" && all.hasStatementOf(&r) })
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(b.To.Compare(a.To), cmp.Compare(a.Name, b.Name)) })
	return rows
}

type edits []Row

// add merges the reports that several nodes, or several samples, give of one change.
func (e *edits) add(node string, r Row) {
	for i := range *e {
		known := &(*e)[i]
		if known.subject() == r.subject() && known.near(&r) {
			known.Nodes = lists.AppendNew(known.Nodes, node)
			return
		}
	}
	r.Nodes = []string{node}
	*e = append(*e, r)
}

func (r *Row) subject() [4]string { return [4]string{r.Name, r.Verb, r.Was, r.Is} }

func (r *Row) near(o *Row) bool { return o.From.Sub(r.To) < sameEdit && r.From.Sub(o.To) < sameEdit }

// hasStatementOf reports whether a schema change that only a counter shows is also listed with its statement.
func (e *edits) hasStatementOf(counted *Row) bool {
	return slices.ContainsFunc(*e, func(r Row) bool { return r.Kind == Schema && r.Name != "" && r.near(counted) })
}

func (e *edits) addSettings(n *model.Node, was *model.Sample) {
	for _, c := range settings.Edited(&was.Slow, &n.Sample.Slow) {
		e.add(n.Name, Row{Kind: Setting, Name: c.Name, Was: c.Was, Is: c.Is, From: c.From, To: n.Sample.At})
	}
}

// addSchema has three sources: a long change is in the process list, a brief one has a digest, and without
// performance_schema it still moves a counter.
func (e *edits) addSchema(n *model.Node, was *model.Sample) {
	now := n.Sample
	add := func(statement string, from, to time.Time) {
		e.add(n.Name, Row{Kind: Schema, Name: statement, From: from, To: to})
	}
	for i := range now.Processes.Rows {
		if p := &now.Processes.Rows[i]; threads.ChangesSchema(p) {
			add(sqltext.Normalise(p.Query), was.At.Add(-p.Time), now.At)
		}
	}
	if c := now.Counts; c != nil && c != was.Counts && c.TableChanges > 0 {
		e.add(n.Name, Row{Kind: Schema, Verb: c.TableChange, From: c.At.Add(-c.Span), To: c.At})
	}
	old, read := was.Slow.Digests, now.Slow.Digests
	if old == nil || read == nil || !read.At.After(old.At) {
		return
	}
	for i := range read.Rows {
		d := &read.Rows[i]
		if !threads.DefinesTables(d.Text) {
			continue
		}
		at := slices.IndexFunc(old.Rows, func(o model.Digest) bool { return o.ID == d.ID && o.Schema == d.Schema })
		ended := read.At.Add(-d.Age)
		switch {
		case at >= 0 && d.Calls > old.Rows[at].Calls:
			add(sqltext.Normalise(d.Text), old.At, read.At)
		case at < 0 && ended.After(old.At.Add(-time.Second)):
			add(sqltext.Normalise(d.Text), ended.Add(-d.Max-time.Second), ended.Add(time.Second))
		}
	}
}
