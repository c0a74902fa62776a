package ui

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/changes"
	"github.com/galeratop/galeratop/model/metrics"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/statements"
)

// linesPerChange is the height of a row: what it is, and below that its figures.
const linesPerChange = 2

// list renders the ranked changes, and then what they rest on.
func (m *diffMode) list(width int) (lines []string) {
	s, r := m.of, m.report
	if r == nil {
		return s.AppendWrapped(nil, s.St.Dim, "Comparing"+s.G.Ellipsis, width)
	}
	for i := range r.Rows {
		lines = append(lines, m.change(&r.Rows[i], i == m.cursor, width)...)
	}
	if r.Before == 0 || r.After == 0 {
		text := "The load cannot be compared: nothing is remembered on one side of this moment."
		if m.usesHistory() {
			text = "The load cannot be compared, since one period is missing: " + r.Reach + "."
		}
		return s.AppendWrapped(lines, s.St.Warn, text, width)
	}
	if len(r.Rows) == 0 {
		lines = s.AppendWrapped(lines, s.St.Text, "No change was seen in statements, load, settings or schema.", width)
	}
	if r.Unexplained && len(m.recent) > 0 {
		lines = s.AppendWrapped(lines, s.St.Text, "Sampling, to find the statement that reads more"+s.G.Ellipsis, width)
	}
	for i := range r.Unsure[:min(len(r.Unsure), 3)] {
		text := "Too few samples to tell: " + statements.DigestText(&s.Env, r.Unsure[i].Name)
		lines = append(lines, s.Line(width).To(1).Clip(s.St.Dim, text, width-2).String())
	}
	spans := draw.Duration(r.Before.Round(time.Second)) + " before and " + draw.Duration(r.After.Round(time.Second))
	source := "Sampled (~) for " + spans + " after. Samples miss statements that take little time."
	if r.Counted {
		source = "Counted by performance_schema for " + spans + " after."
	}
	if !r.Counted && dialogs.OffersCounters(&s.Env) {
		source += " Calls and errors by statement need performance_schema: press a."
	}
	return s.AppendWrapped(lines, s.St.Dim, source, width)
}

func (m *diffMode) change(r *changes.Row, selected bool, width int) []string {
	const indent, graphWidth = 15, 2*changes.Steps + 1
	s := m.of
	st := s.St.Accent
	if r.Worse() {
		st = s.St.Warn
	}
	head, figures := s.Line(width), s.Line(width).To(indent)
	if selected {
		head.Put(s.St.Key, ">")
	}
	word, name, text := describeChange(&s.Env, r)
	head.To(1).Field(st, word, indent-2, false).To(indent).Clip(s.St.Text, name, width-indent-1)
	if r.Graph != nil {
		top := draw.Peak(r.Graph, 0)
		figures.Spark(s.St.Dim, r.Graph[:changes.Steps], changes.Steps, top).Put(s.St.Dim, "|")
		figures.Spark(st, r.Graph[changes.Steps:], changes.Steps, top).To(indent + graphWidth + 1)
	}
	return []string{head.String(), figures.Clip(s.St.Text, text, figures.Left()).String()}
}

var metricNames = map[metrics.Metric]string{
	metrics.Replicated: "writes/s", metrics.Questions: "queries/s", metrics.Running: "running threads",
	metrics.Paused: "writers paused", metrics.RecvQueue: "write-sets to apply", metrics.Conflicts: "conflicts/s",
	metrics.RowsRead: "rows read/s", metrics.Failed: "failed statements/s",
}

// describeChange returns the kind of a change, its subject, and its figures.
func describeChange(e *console.Env, r *changes.Row) (word, name, figures string) {
	nodes := humanize.Some(slices.Sorted(slices.Values(r.Nodes)))
	switch r.Kind {
	case changes.Setting:
		value := func(v string) string { return cmp.Or(e.Setting(r.Name, v), "''") }
		return "setting", r.Name + " " + value(r.Is) + ", was " + value(r.Was), "on " + nodes + ", " + timeOfEdit(e, r)
	case changes.Schema:
		name = cmp.Or(statements.DigestText(e, r.Name),
			cmp.Or(r.Verb, "a change")+" ran; it was too brief to see on which table")
		if nodes == "" {
			return "schema", name, timeOfEdit(e, r) + "; it was not seen where it was sent"
		}
		return "schema", name, "on " + nodes + ", " + timeOfEdit(e, r)
	case changes.Rate:
		format := draw.Rate
		if r.Metric == metrics.Paused {
			format = draw.Percent
		}
		figures = format(model.R(r.After.Rate())) + ", was " + format(model.R(r.Before.Rate()))
		return "rate", metricNames[r.Metric] + " on " + cmp.Or(nodes, "all nodes"), figures
	case changes.Account:
		return "account", e.User(r.Name), sampledFigures(r)
	}
	name = statements.DigestText(e, r.Name)
	if r.Suspect {
		return "suspect", name, fmt.Sprintf("~%.2f threads busy; it may be why more rows are read", r.After.Load())
	}
	sampled := r.After.Sampled || (r.Before.Sampled && r.Before.Time > 0)
	figures = countedFigures(r.After) + ", was " + countedFigures(r.Before)
	if sampled && r.Change != topsql.Failing {
		figures = sampledFigures(r)
	}
	return r.Change.Words(sampled || r.Before.Sampled), name, figures + origin(e, r)
}

// origin says whose statement has changed, and since when.
func origin(e *console.Env, r *changes.Row) (text string) {
	if len(r.Accounts) > 0 {
		names := make([]string, len(r.Accounts))
		for i, account := range r.Accounts {
			names[i] = e.User(account)
		}
		text += "; by " + humanize.And(names)
	}
	switch {
	case r.To.Sub(r.From) > time.Hour:
		text += "; since about " + r.From.Local().Format("Mon Jan 2")
	case !r.From.IsZero():
		text += "; since " + stamp(r.From, e.Snap.At, "15:04")
	}
	return text
}

func sampledFigures(r *changes.Row) string {
	was, is := fmt.Sprintf("~%.2f", r.Before.Load()), fmt.Sprintf("~%.2f", r.After.Load())
	switch r.Change {
	case topsql.TooFast:
		return "too fast to be seen, or no longer run; was " + was + " threads busy"
	case topsql.Appeared:
		was = "not seen"
	}
	return is + " threads busy, was " + was
}

func countedFigures(u topsql.Usage) string {
	switch share := u.Failed / u.Calls; {
	case u.Calls == 0 && u.Sampled:
		return "not seen"
	case u.Calls == 0:
		return "not run"
	case share >= 0.005:
		return draw.Short(u.Rate()) + "/s, " + humanize.Percent(min(share, 1)) + " fail"
	}
	return draw.Short(u.Rate()) + "/s of " + humanize.Millis(u.Mean())
}

func timeOfEdit(e *console.Env, r *changes.Row) string {
	return "between " + stamp(r.From, e.Snap.At, time.TimeOnly) + " and " + r.To.Local().Format(time.TimeOnly)
}
