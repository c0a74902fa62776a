package statements

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
)

type styledText struct {
	text string
	st   draw.Style
}

// sources explains where the numbers come from and how reliable they are.
func (p *top) sources() []styledText {
	var counted, pending, nothing []string
	var out []styledText
	var sampled lists.Groups[string, string]
	nodes, prepared := p.from, int64(0)
	for i := range nodes {
		n := &nodes[i]
		switch {
		case n.Pending:
			pending = append(pending, n.Name)
		case n.Source == topsql.FromDigests:
			counted = append(counted, n.Name)
			prepared += n.Samples
		case n.Source == topsql.FromSamples:
			sampled.Add(n.Why, n.Name)
		default:
			nothing = append(nothing, n.Name+": "+p.e.RedactError(n.Why))
		}
	}
	if len(pending) > 0 {
		out = append(out, styledText{"Reading performance_schema on " + nodeList(pending, len(nodes)) + p.e.G.Ellipsis, p.e.St.Dim})
	}
	if len(counted) > 0 {
		out = append(out, styledText{"Counted by performance_schema on " + nodeList(counted, len(nodes)) +
			"; statements over 5s count while still running.", p.e.St.Text})
	}
	if prepared > 0 {
		const text = "What its digests lack, such as prepared statements, is estimated (~)."
		out = append(out, styledText{text, p.e.St.Text})
	}
	for _, why := range sampled.Keys {
		where := nodeList(sampled.Of[why], len(nodes))
		out = append(out, styledText{fmt.Sprintf("Sampled on %s: %s.", where, p.e.RedactError(why)), p.e.St.Text})
	}
	if dialogs.LacksCounters(p.e.Snap) {
		text := "Samples miss calls, errors and short statements."
		if dialogs.OffersCounters(p.e) && !p.e.HasRemedy {
			text += " Press a to have them counted."
		}
		out = append(out, styledText{text, p.e.St.Dim})
	}
	for _, n := range nothing {
		out = append(out, styledText{"No data from " + n + ".", p.e.St.Warn})
	}
	return append(out, p.gapNotes(nodes)...)
}

// caveats are only in the details.
func (p *top) caveats() []styledText {
	all := p.coverageNotes(p.from)
	if slices.ContainsFunc(p.from, func(n topsql.Node) bool { return n.Source == topsql.FromSamples }) {
		all = slices.Insert(all, 0, styledText{p.samplingNote(), p.e.St.Dim})
	}
	return all
}

func (p *top) samplingNote() string {
	if slices.ContainsFunc(p.from, func(n topsql.Node) bool { return n.Profiled }) {
		return "~ is an estimate from random samples. Short calls cannot be counted."
	}
	return "~ is an estimate. Most statements shorter than " + draw.Interval(p.e.Snap.Interval) + " are missed."
}

// coverageNotes warns if counts or full statements cover only part of the period shown.
func (p *top) coverageNotes(nodes []topsql.Node) []styledText {
	var out []styledText
	counted, glanced := topsql.Window, time.Duration(0)
	for i := range nodes {
		switch n := &nodes[i]; {
		case n.Source == topsql.FromDigests && n.Live:
			counted = min(counted, n.Chain)
		case n.Source == topsql.FromSamples && n.Whole > 0 && (p.sinceStart || n.Whole < topsql.Window):
			if glanced == 0 || n.Whole < glanced {
				glanced = n.Whole
			}
		}
	}
	if counted < topsql.Window && !p.cumulative() {
		out = append(out, styledText{"Counts only cover the last " + draw.Duration(counted) + ": digests are only read while this pane is open.", p.e.St.Dim})
	}
	switch {
	case glanced > time.Second:
		text := "Samples older than " + draw.Duration(glanced) + " are cut at 100 characters: a row may mix statements."
		out = append(out, styledText{text, p.e.St.Dim})
	case glanced > 0:
		out = append(out, styledText{"Samples are cut at 100 characters: a row may mix statements.", p.e.St.Dim})
	}
	return out
}

// gapNotes warns of missing privileges and overflowing digest tables.
func (p *top) gapNotes(nodes []topsql.Node) []styledText {
	var out []styledText
	var partial []string
	var without lists.Groups[string, string]
	for i := range nodes {
		n := &nodes[i]
		if n.Grant != "" {
			without.Add(n.Grant, n.Name)
		}
		if n.Partial {
			partial = append(partial, n.Name)
		}
		if n.Left.V >= 0.005 {
			out = append(out, styledText{fmt.Sprintf("%s of the time on %s went to statements that did not fit in the digest table "+
				"(performance_schema_digests_size).", draw.Percent(n.Left), n.Name), p.e.St.Warn})
		}
	}
	if partial != nil {
		text := "Only the busiest digests are read on " + nodeList(partial, len(nodes)) +
			": the figures of a statement that runs in many schemas are too low."
		out = append(out, styledText{text, p.e.St.Warn})
	}
	for _, g := range without.Keys {
		where := nodeList(without.Of[g], len(nodes))
		out = append(out, styledText{fmt.Sprintf("On %s the account needs GRANT %s.", where, withScope(g)), p.e.St.Warn})
	}
	return out
}

// withScope appends ON *.* to a global privilege.
func withScope(grant string) string {
	if strings.Contains(grant, " ON ") {
		return grant
	}
	return grant + " ON *.*"
}

func nodeList(names []string, all int) string {
	if len(names) == all && all > 1 {
		return fmt.Sprintf("all %d nodes", all)
	}
	return strings.Join(names, ", ")
}

// estimate marks a figure as one. "<1%" needs no second sign.
func estimate(text string) string {
	if strings.ContainsAny(text, "<>") {
		return text
	}
	return "~" + text
}

// atLeast marks text as a lower bound, if it is one. A bound of nearly nothing is no figure.
func atLeast(e *console.Env, is bool, text string) string {
	switch {
	case !is || text == draw.Unknown:
		return text
	case text == "0" || strings.HasPrefix(text, "<"):
		return draw.Unknown
	case e.G == draw.ASCII:
		return ">" + text
	}
	return "≥" + text
}
