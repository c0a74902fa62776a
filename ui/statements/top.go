package statements

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/model/topsql"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// top is the first view of Top queries: the cost of statements by digest, cluster-wide.
type top struct {
	console.Listing[topRow]
	e          *console.Env
	sum        *topsql.Top
	sinceStart bool // totals since counting began, rather than the last 30 seconds
	from       []topsql.Node
	window     time.Duration     // of the live figures
	ahead      bool              // the display is paused and the numbers are newer
	names      map[string]string // node names by ID
	sql        draw.SQLView      // of the preview
	runningOf  string            // the statement for which runningNow was looked up in this snapshot
	runningNow []threads.Thread
}

// topRow is a digest and its rank.
type topRow struct {
	topsql.Row
	rank int
}

func newTop(e *console.Env) *top {
	p := &top{e: e, sum: e.Top, names: make(map[string]string)}
	p.Of, p.List = "statements", &table.Table[topRow]{
		Columns: p.columns(),
		Prefs:   e.PrefsFor("top queries"),
		Sort:    "share",
		Spaced:  true,
		Key:     func(r *topRow) table.RowKey { return table.RowKey{Node: r.Key()} },
		Tie:     func(a, b *topRow) int { return strings.Compare(a.Key(), b.Key()) },
		Text: func(r *topRow) string {
			cells := []string{cmp.Or(r.Text, p.Title(r)), strings.Join(r.Schemas, " "), p.nodeShares(r), p.note(r)}
			return strings.Join(cells, " ")
		},
	}
	p.List.Default = p.List.CurrentOrFirst
	return p
}

func (p *top) grouping() string { return "statement" }

// Demand requests digests, full statements on every tick, and transactions to detect waits.
func (p *top) Demand() model.Subject {
	return model.SubjectDigests | model.SubjectProcesses | model.SubjectTransactions | model.SubjectProfile
}

func (p *top) Refresh() {
	for _, n := range p.e.Snap.Nodes {
		p.names[n.ID] = n.Name
	}
	p.fill()
}

func (p *top) fill() {
	p.runningOf, p.runningNow = "", nil
	if p.sum = p.e.Top; p.e.PastTop != nil {
		p.sum = p.e.PastTop()
	}
	p.from, p.ahead = p.sum.Sources(), p.e.Behind > 0 && p.e.PastTop == nil
	p.window = p.sum.Widen()
	from := p.sum.Rows(p.cumulative())
	rows := make([]topRow, len(from))
	for i := range from {
		rows[i] = topRow{from[i], i + 1}
	}
	p.List.Set(rows)
}

// cumulative reports whether totals since the start are shown, on request or because there are no live numbers yet.
func (p *top) cumulative() bool { return p.sinceStart || !p.sum.Live() }

func (p *top) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("details of the statement", p.open, "enter").
			Detail("nodes, numbers, an example, current threads").InFooter("open").Unless(p.WhyNoRow),
		console.Act("explain the query", func(s *console.Console) tea.Cmd { return p.explain(s, p.List.Current()) }, "e").
			Detail("of the thread that runs it longest, or else its example").AlwaysInFooter("explain").Unless(p.WhyNoRow),
		console.Do("since the start", p.togglePeriod, "m").Detail("totals, or back to live figures").InFooter("live/start"),
	}, console.Moves(p))
}

// pending reports whether the first answer of a node is still to come.
func (p *top) pending() bool {
	return slices.ContainsFunc(p.from, func(n topsql.Node) bool { return n.Pending })
}

func (p *top) WhyNoRow() string {
	if len(p.List.All) == 0 && p.pending() {
		return "too early; press it again when the statements appear"
	}
	return p.Listing.WhyNoRow()
}

func (p *top) togglePeriod(s *console.Console) {
	p.sinceStart = !p.sinceStart
	p.fill()
	if !p.sinceStart && p.cumulative() {
		s.Notify("live figures come in a few seconds")
	}
}

func (p *top) open(s *console.Console) { s.Mode = newTopDetail(p, p.List.Current()) }

// View draws where the numbers come from, then the digests.
func (p *top) View(width, height int) []string {
	if height <= 0 {
		return nil
	}
	lines := []string{p.rule(width)}
	for _, s := range p.sources() {
		lines = p.e.AppendWrapped(lines, s.st, s.text, width)
	}
	if most := max(2, height/3); len(lines) > most {
		lines = append(lines[:most-1], p.e.Line(width).To(1).Put(p.e.St.Dim, p.e.G.Ellipsis+" more in the details (Enter)").String())
	}
	if len(p.List.Rows) == 0 {
		text := "No statements yet."
		switch {
		case p.List.Filter != nil && len(p.List.All) > 0:
			text = "No statement matches."
		case p.pending():
			text = ""
		}
		lines = append(lines, p.e.Line(width).To(1).Put(p.e.St.Dim, text).String())
		return p.e.Fit(lines, width, height)
	}
	rest := p.previewLines(height-len(lines), height)
	lines = p.List.Append(lines, p.e.Kit, width, height-len(lines)-rest)
	return p.e.Fit(append(lines, p.preview(width, rest)...), width, height)
}

func (p *top) rule(width int) string {
	window := draw.Duration(p.window.Round(10 * time.Second))
	detail := "live, over the last " + window + " (m: since the start)"
	if p.window.Round(10*time.Second) > topsql.Window {
		detail = "over the last " + window + ", to have enough samples"
	}
	switch {
	case p.e.PastTop != nil:
		detail = "over the " + window + " before the moment shown"
	case p.e.Snap.AllUnreachable():
		detail = "from before the nodes stopped answering"
	case p.sinceStart:
		detail = "since the start (m: live)"
	case p.cumulative():
		detail = "since the start; live in a few seconds"
	}
	if p.ahead {
		detail = "still updating while the screen is frozen; " + detail
	}
	return p.e.Rule(width, "Top queries", detail, p.Count(p.e, humanize.Count(len(p.List.All), "statement")), p.e.St.Dim)
}

const maxNodesNamed = 1

// nodeShares lists the nodes that run the digest and their shares, or returns "all" if it is spread evenly.
func (p *top) nodeShares(r *topRow) string {
	if len(p.names) > 1 && len(r.Nodes) == len(p.names) && r.All.Load > 0 && r.Nodes[0].Load*float64(len(r.Nodes)) < 1.5*r.All.Load {
		return "all"
	}
	parts := make([]string, 0, len(r.Nodes))
	for i := range r.Nodes {
		n := &r.Nodes[i]
		if left := len(r.Nodes) - i; i >= maxNodesNamed && left > 1 {
			parts = append(parts, fmt.Sprintf("+%d", left))
			break
		}
		name := p.names[n.Node]
		if r.divisible() && len(p.names) > 1 {
			name += " " + draw.Percent(model.R(n.Load/r.All.Load))
		}
		parts = append(parts, name)
	}
	return strings.Join(parts, " ")
}

// divisible reports whether a row's time is known well enough to say how much of it each node has.
func (r *topRow) divisible() bool {
	const worstMargin = 0.5 // of its share, which takes about 16 samples
	return r.All.Load > 0 && !r.Unranked && r.All.Margin.V <= worstMargin*r.All.Share.V
}

// Title returns the digest's text, or a placeholder for the catch-all rows.
func (p *top) Title(r *topRow) string {
	switch r.Kind {
	case topsql.Left:
		return "(statements that did not fit in the server's digest table)"
	case topsql.Others:
		return "(all other statements: more than this console tracks)"
	}
	return DigestText(p.e, r.Text)
}

// note says what is notable about the digest.
func (p *top) note(r *topRow) string {
	var words []string
	if r.Unranked {
		words = append(words, "few samples")
	}
	if r.New > 0 {
		words = append(words, "new "+draw.Duration(r.New))
	}
	switch {
	case r.Trend == topsql.Rising && r.New == 0:
		words = append(words, "rising")
	case r.Trend == topsql.Falling:
		words = append(words, "falling")
	}
	if r.All.Outlier {
		words = append(words, "slower")
	}
	if sqltext.IsCut(r.Text) && r.All.Source == topsql.FromDigests {
		words = append(words, "cut")
	}
	if r.All.Waited > r.All.Total {
		words = append(words, "waits")
	}
	return strings.Join(words, ", ")
}
