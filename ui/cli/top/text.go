package top

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/topsql"
)

const unknown = "-"

// Text renders the ranking for a terminal. Examples stay in one piece, so that they can be copied.
func (r *Ranking) Text(zone *time.Location, width int) string {
	const examples, indent = 3, "    "
	var out, table strings.Builder
	for _, line := range r.heading(zone) {
		out.WriteString(humanize.Hanging("", line, width))
	}
	if len(r.Statements) == 0 {
		return out.String()
	}
	columns := tabwriter.NewWriter(&table, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, row := range r.table() {
		_, _ = fmt.Fprintln(columns, strings.Join(row, "\t")+"\t")
	}
	_ = columns.Flush() // into memory
	rows := strings.SplitAfter(table.String(), "\n")
	out.WriteString("\n" + rows[0])
	for i, s := range r.Statements {
		text := model.Printable(s.label(), 3*width)
		out.WriteString(rows[i+1] + humanize.Hanging(indent+" ", text, width))
	}
	for i, s := range r.Statements[:min(len(r.Statements), examples)] {
		if s.Example != "" {
			fmt.Fprintf(&out, "\n%s\n%s\n", s.exampleTitle(i, zone), indented(s.Example))
		}
	}
	return out.String()
}

// Markdown renders it for a ticket.
func (r *Ranking) Markdown(zone *time.Location) string {
	var out strings.Builder
	out.WriteString("# Top queries\n\n")
	for _, line := range r.heading(zone) {
		out.WriteString(timeline.Escape(line) + "\n\n")
	}
	rows := r.table()
	out.WriteString("| " + strings.Join(rows[0], " | ") + " | statement |\n")
	out.WriteString(strings.Repeat("|--:", len(rows[0])) + "|---|\n")
	for i, s := range r.Statements {
		for _, cell := range append(rows[i+1], s.label()) {
			out.WriteString("| " + timeline.Escape(cell) + " ")
		}
		out.WriteString("|\n")
	}
	for i, s := range r.Statements {
		if s.Example != "" {
			fmt.Fprintf(&out, "\n%s\n\n%s\n", timeline.Escape(s.exampleTitle(i, zone)), indented(s.Example))
		}
	}
	return out.String()
}

func indented(text string) string { return "    " + strings.ReplaceAll(text, "\n", "\n    ") }

func (r *Ranking) heading(zone *time.Location) []string {
	text := humanize.Count(r.Distinct, "distinct statement") + " took " + duration(model.R(r.Seconds))
	if r.AtLeast {
		text = "At least " + text
	}
	if r.Distinct == 0 && r.Seconds == 0 {
		text = "No statements"
	}
	lines := []string{text + Period{r.From, r.To}.Text(zone) + "."}
	if r.Before != nil {
		lines = append(lines, "Compared with the time"+r.Before.Text(zone)+". Changes come first.")
	}
	if r.limit > 0 {
		lines = append(lines, fmt.Sprintf("The list ends at %d; --limit shows more.", r.limit))
	}
	if slices.ContainsFunc(r.Statements, func(s *Statement) bool { return s.Cut }) {
		lines = append(lines, "A row that ends in … was cut, and sums all statements that begin alike.")
	}
	return append(lines, r.Notes...)
}

// Text returns " from ... to ...", or nothing if the times are unknown.
func (p Period) Text(zone *time.Location) string {
	if p.From.IsZero() {
		return ""
	}
	return " from " + p.From.In(zone).Format(time.DateTime) + " to " + p.To.In(zone).Format(time.DateTime+" MST")
}

var columns = []struct {
	title string
	cell  func(*Statement) string
}{
	{"share", func(s *Statement) string { return s.estimate(humanize.Percent(s.Share)) }},
	{"+/-", func(s *Statement) string {
		if s.Margin == 0 {
			return unknown
		}
		return humanize.Percent(s.Margin)
	}},
	{"total", func(s *Statement) string { return s.estimate(duration(model.R(s.Seconds))) }},
	{"calls", func(s *Statement) string { return s.count(s.Calls) }},
	{"errors", func(s *Statement) string {
		if s.Failed.V == 0 {
			return unknown
		}
		return s.count(s.Failed)
	}},
	{"mean", func(s *Statement) string { return duration(s.Mean) }},
	{"p95", func(s *Statement) string { return duration(s.P95) }},
	{"max", func(s *Statement) string { return duration(s.Max) }},
	{"rows read", func(s *Statement) string { return s.count(s.Examined) }},
	{"sent", func(s *Statement) string { return s.count(s.Sent) }},
}

// table returns the titles and the figures, without the columns that no statement has.
func (r *Ranking) table() [][]string {
	rows := make([][]string, len(r.Statements)+1)
	rows[0] = []string{"#"}
	for i := range r.Statements {
		rows[i+1] = []string{strconv.Itoa(i + 1)}
	}
	for _, c := range columns {
		if !slices.ContainsFunc(r.Statements, func(s *Statement) bool { return c.cell(s) != unknown }) {
			continue
		}
		rows[0] = append(rows[0], c.title)
		for i, s := range r.Statements {
			rows[i+1] = append(rows[i+1], c.cell(s))
		}
	}
	return rows
}

func (s *Statement) estimate(text string) string {
	if s.Margin > 0 || s.AtLeast {
		return "~" + text
	}
	return text
}

func (s *Statement) count(n model.Num) string {
	switch {
	case !n.Known:
		return unknown
	case s.AtLeast:
		return ">=" + humanize.Int(n.V)
	}
	return humanize.Int(n.V)
}

func duration(seconds model.Real) string {
	switch v := seconds.V; {
	case !seconds.Known:
		return unknown
	case v < 0.9995:
		return fmt.Sprintf("%.3gms", math.Round(v*1e6)/1e3)
	case v < 100:
		return fmt.Sprintf("%.3gs", v)
	}
	return humanize.Int(int64(math.Round(seconds.V))) + "s"
}

func (s *Statement) label() string {
	lead := s.change()
	if len(s.Accounts) > 0 {
		lead += "(by " + humanize.And(s.Accounts) + ") "
	}
	if s.Numbered {
		lead += "(sum of several tables; N is any number) "
	}
	return lead + sqltext.Brief(s.Text)
}

func (s *Statement) change() string {
	switch s.Change {
	case New:
		if s.sightings > 0 {
			return "NEW, or too fast to be seen before: "
		}
		return "NEW: "
	case Slower:
		return "SLOWER (the mean was " + duration(s.Before.Mean) + "): "
	case Busier:
		return "BUSIER: "
	case topsql.Failing:
		return "FAILS: "
	case Gone:
		return "GONE (it took " + duration(model.R(s.Before.Seconds)) + " in all): "
	case Faster:
		return "FASTER (the mean was " + duration(s.Before.Mean) + "): "
	case topsql.TooFast:
		return "TOO FAST TO BE SEEN, or no longer run (it took ~" + duration(model.R(s.Before.Seconds)) + " in all): "
	case topsql.TooFew:
		return "(too few samples to compare) "
	case Quieter:
		return "QUIETER: "
	}
	return ""
}

func (s *Statement) exampleTitle(index int, zone *time.Location) string {
	text := fmt.Sprintf("Example of statement %d", index+1)
	if !s.ExampleAt.IsZero() {
		text = fmt.Sprintf("Slowest call of statement %d, at %s", index+1, s.ExampleAt.In(zone).Format(time.DateTime))
	}
	if s.Schema != "" {
		text += ", in " + s.Schema
	}
	return text + " (seen on " + humanize.Some(slices.Sorted(maps.Keys(s.Nodes))) + "):"
}
