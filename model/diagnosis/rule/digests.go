package rule

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// Calls sums the finished calls of a statement.
type Calls struct {
	Count    int64
	Time     time.Duration
	Examined int64
}

// Mean returns the time of one call, or 0 if there was none.
func (c Calls) Mean() time.Duration { return c.Time / time.Duration(max(c.Count, 1)) }

// Rows returns how many rows one call examined.
func (c Calls) Rows() int64 { return c.Examined / max(c.Count, 1) }

func (c *Calls) add(d *model.Digest, sign int64) {
	c.Count, c.Time, c.Examined = c.Count+sign*d.Calls, c.Time+time.Duration(sign)*d.Total, c.Examined+sign*d.Examined
}

// Digested is what a node's digests say about one statement, in all schemas.
type Digested struct {
	Form, Schema   string
	Age            time.Duration // since the server first saw it
	Recent, Before Calls         // in the span between the readings, and until then
}

// Digests is the change between a node's readings of its digests.
type Digests struct {
	Span time.Duration // 0 until there are two
	Rows []Digested    // without the statements of monitors
}

// DigestsOf asks for a node's digests, and returns what has been read of them so far.
func DigestsOf(v *View, n *model.Node) Digests {
	if !n.Up() || n.Sample.Server.PerfSchema != model.On {
		return Digests{}
	}
	v.Want(n, model.SubjectDigests)
	w := &v.Past.Node(n.ID).Work
	w.asked = n.Sample.At
	w.updateDigests(n.Sample)
	if len(w.digests) == 0 {
		return Digests{}
	}
	return compareDigests(w.digests[0], w.digests[len(w.digests)-1])
}

func compareDigests(first, last *model.Digests) Digests {
	type key struct{ schema, id string }
	before := make(map[key]*model.Digest, len(first.Rows))
	for i := range first.Rows {
		before[key{first.Rows[i].Schema, first.Rows[i].ID}] = &first.Rows[i]
	}
	out := Digests{Span: last.At.Sub(first.At)}
	places := make(map[string]int, len(last.Rows))
	for i := range last.Rows {
		row := &last.Rows[i]
		form := sqltext.Normalise(row.Text)
		if row.ID == "" || Monitors(form) {
			continue
		}
		if _, ok := places[form]; !ok {
			places[form] = len(out.Rows)
			out.Rows = append(out.Rows, Digested{Form: form, Schema: row.Schema})
		}
		out.Rows[places[form]].add(row, before[key{row.Schema, row.ID}], out.Span)
	}
	return out
}

func (d *Digested) add(now, then *model.Digest, span time.Duration) {
	d.Age = max(d.Age, now.Age)
	switch {
	case then != nil && now.Calls >= then.Calls && now.Total >= then.Total && now.Age >= then.Age:
		d.Before.add(then, 1)
		d.Recent.add(now, 1)
		d.Recent.add(then, -1)
	case now.Age <= span:
		d.Recent.add(now, 1)
	default: // the first reading had no room for it
		d.Before.add(now, 1)
	}
}

// Monitors reports whether a statement in normal form only looks at the server, as galeratop's own do.
func Monitors(form string) bool {
	form = strings.ToLower(form)
	about := func(part string) bool { return strings.Contains(form, part) }
	return strings.HasPrefix(form, "show ") || strings.HasPrefix(form, "set ") ||
		slices.ContainsFunc([]string{"information_schema", "performance_schema", "mysql.", "@@"}, about)
}

// Find returns the one row of a statement whose form may be cut; of several that begin alike, the busiest.
func (d *Digests) Find(form string) (found *Digested) {
	for i := range d.Rows {
		if row := &d.Rows[i]; SameForm(form, row.Form) && (found == nil || row.Recent.Time > found.Recent.Time) {
			found = row
		}
	}
	return found
}

// shortestStart is the least that must be left of a statement to tell it from others.
const shortestStart = 24

// SameForm compares normal forms of statements, either of which may be cut.
func SameForm(a, b string) bool {
	begins := func(whole, part string) bool {
		start, cut := strings.CutSuffix(part, sqltext.CutMark)
		return cut && len(start) >= shortestStart && strings.HasPrefix(whole, start)
	}
	return a == b || begins(a, b) || begins(b, a)
}
