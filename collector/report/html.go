package report

import (
	"bufio"
	_ "embed"
	"fmt"
	"io"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

var (
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// HTML writes the report as a self-contained page. It avoids html/template, which calls methods by name: the linker
// would keep every method, adding 3 MB to the binary.
func (r *Report) HTML(out io.Writer) error {
	return writePage(out, "Health of "+r.Cluster, r.At,
		r.htmlVerdict(),
		g.Iff(r.Period != nil, func() g.Node { return r.Period.html() }),
		g.If(len(r.Findings) > 0, section("The cluster", g.Map(r.ClusterItems(), htmlFinding))),
		r.htmlChecks(),
		g.Iff(r.Headroom != nil, r.htmlHeadroom),
		g.Iff(len(r.Checked.Figures) > 0, r.htmlCapacity),
		g.Iff(len(r.Checked.Sizes) > 0, r.htmlSizes),
		g.Iff(len(r.Checked.Queries) > 0, r.htmlQueries),
		g.Iff(r.Since != nil, r.htmlSince),
		g.If(len(r.Checked.Gaps) > 0, section("Not checked", h.Ul(g.Map(r.Checked.Gaps, htmlGap)))),
	)
}

func writePage(out io.Writer, title string, made time.Time, content ...g.Node) error {
	at := made.Format(time.DateTime)
	page := h.Doctype(h.HTML(h.Lang("en"),
		h.Head(h.Meta(h.Charset("utf-8")), h.Meta(h.Name("viewport"), h.Content("width=device-width, initial-scale=1")),
			h.TitleEl(g.Text(title+", "+at)), h.StyleEl(g.Raw(style))),
		h.Body(
			h.Header(h.H1(g.Text(title)), h.P(h.Time(h.DateTime(made.Format(time.RFC3339)), dim(at)))),
			h.Main(content...),
			h.Script(g.Raw(script)))))
	buffered := bufio.NewWriter(out)
	if err := page.Render(buffered); err != nil {
		return err
	}
	return buffered.Flush()
}

func (r *Report) htmlVerdict() g.Node {
	return g.Group{
		h.P(h.Class("verdict "+r.Headline.Level.String()), g.Text(r.Headline.Text)),
		h.P(h.Class("verdict "+r.shownLevel().String()), g.Text(r.Summary())),
		htmlFirst("Do first", r.First()),
		table("Nodes", "", g.Group{heads("", "node", "version", "state"), heads("number", "up")}, g.Map(r.Nodes, func(n Node) g.Node {
			return h.Tr(rowHead(n.Name), textCell(n.Version), textCell(n.State), h.Td(h.Class("number"), g.If(n.Uptime > 0, g.Text(humanize.Roughly(n.Uptime)))))
		})),
		g.If(len(r.Topology) > 0, h.Ul(items(r.Topology))),
		g.If(len(r.Backups) > 0, h.Ul(items(r.Backups))),
	}
}

func htmlFirst(title string, first []Priority) g.Node {
	return g.If(len(first) > 0, section(title, h.Ol(g.Map(first, func(t Priority) g.Node {
		return h.Li(h.Strong(level(t.Level, "")), g.Text(" "+t.Heading()), aside(strings.Join(t.Do, " ")))
	}))))
}

func htmlEvidence(e model.Evidence) g.Node {
	return g.Group{g.Text(e.Node + " " + e.Variable + ": "), literal(e.Value)}
}

func htmlFinding(f Item) g.Node {
	return folded(f.Level, f.Mark, f.heading(),
		h.Ul(g.Map(f.Evidence, func(e model.Evidence) g.Node { return h.Li(htmlEvidence(e)) })), h.P(g.Text(f.Why)), h.Ol(items(f.Do)))
}

func (r *Report) htmlChecks() g.Node {
	groups, fine := r.Groups()
	var found g.Node
	switch {
	case len(groups) > 0:
		found = g.Map(groups, htmlGroup)
	case len(fine) > 0:
		found = h.P(h.Class("ok"), g.Text("No problems were found"), g.If(len(r.Checked.Gaps) > 0, g.Text(" in what was read")), g.Text("."))
	default:
		found = h.P(g.Text("Nothing could be checked."))
	}
	return section("Schemas and servers", g.If(r.hasFixes(), h.P(g.Text(howToFix))), found,
		g.If(len(fine) > 0, h.P(dim(r.NotFoundLabel()+": "+strings.Join(fine, "; ")+"."))))
}

func htmlItems(label string, items []Item) g.Node {
	rows := g.Map(items, func(f Item) g.Node {
		return h.Tr(h.Td(findingLevel(f.Level, f.Mark)), textCell(f.heading()),
			h.Td(g.Map(f.Evidence, func(e model.Evidence) g.Node { return h.Div(htmlEvidence(e)) })),
			h.Td(g.Text(strings.Join(f.Do, " ")), g.If(f.SQL != "", g.Group{h.Br(), literal(f.SQL)}), aside(f.Cost)))
	})
	return table(label, "findings sortable", heads("", "level", "what", "proof", "what to do"), rows)
}

func htmlGroup(kind Group) g.Node {
	shown, rest := kind.Fold()
	return folded(kind.Level, "", fmt.Sprintf("%s (%d)", kind.Name, len(kind.Items)), h.P(g.Text(kind.Why)), htmlItems(kind.Name, shown),
		g.If(len(rest) > 0, h.Details(h.Summary(g.Textf("%d more", len(rest))), htmlItems(kind.Name+", continued", rest))))
}

func (r *Report) htmlCapacity() g.Node {
	return section("Capacity", htmlFigures("Capacity", r.Figures()), h.Ul(h.Class("dim"), items(r.Caveats())))
}

func (r *Report) htmlHeadroom() g.Node {
	return section("Headroom", h.P(g.Text(r.Headroom.Summary())), htmlFigures("Headroom", r.Headroom.Table()),
		h.Ul(h.Class("dim"), items(r.Headroom.Notes())),
		g.Map(r.Headroom.Outlook(), func(line string) g.Node { return h.P(g.Text(line)) }),
		g.Iff(len(r.Headroom.Weeks) > 0, func() g.Node { return htmlFigures("Growth by week", r.Headroom.GrowthTable()) }))
}

// htmlFigures takes the first row and the first column for headers.
func htmlFigures(label string, figures [][]string) g.Node {
	rows := g.Map(figures[1:], func(row []string) g.Node { return h.Tr(rowHead(row[0]), g.Map(row[1:], textCell)) })
	return table(label, "", heads("", figures[0]...), rows)
}

func (r *Report) htmlSizes() g.Node {
	const title = "Largest tables"
	sizes := r.Largest(largest)
	rows := g.Map(sizes, func(s Size) g.Node {
		return h.Tr(rowHead(s.Table), barCell(s.Bytes, sizes[0].Bytes), numberCell(s.Bytes, humanize.Bytes(s.Bytes)), numberCell(s.Rows, humanize.Int(s.Rows)))
	})
	return section(title, table(title, "sortable", g.Group{heads("", "table", "share of the largest"), heads("number", "size", "est. rows")}, rows))
}

func (r *Report) htmlQueries() g.Node {
	const title = "Costliest statements"
	rows := g.Map(r.Checked.Queries, func(q servers.Query) g.Node {
		read := q.Examined / max(q.Calls, 1)
		return h.Tr(numberCell(q.Share, humanize.Percent(q.Share)), numberCell(q.Calls, humanize.Int(q.Calls)), numberCell(int64(q.Average()), humanize.Millis(q.Average().Seconds())),
			numberCell(read, humanize.Int(read)), h.Td(literal(q.Text), g.Map(q.Advice, aside), g.Map(q.Plan, aside)))
	})
	return section(title, h.P(dim("On all nodes together, since their last reset.")),
		table(title, "sortable", g.Group{heads("number", "time", "calls", "average", "rows read/call"), heads("", "statement")}, rows))
}

func (r *Report) htmlSince() g.Node {
	c := r.Since
	return section("Since "+c.At.Format(time.DateTime),
		h.P(g.Textf("%d new, %d worse, %d gone.", len(c.New), len(c.Worse), len(c.Gone))),
		h.Ul(
			g.Map(c.Gone, func(f model.Finding) g.Node { return h.Li(h.Class("ok"), g.Text("gone: "+f.Title)) }),
			g.Map(c.Growth, func(t Growth) g.Node {
				return h.Li(g.Textf("%s grew by %s to %s", t.Table, humanize.Bytes(t.Bytes), humanize.Bytes(t.Now)))
			}),
			g.Map(c.Trends, func(t Trend) g.Node { return h.Li(g.Text(t.Summary()+": "), literal(t.Text)) })))
}

func htmlGap(gap Gap) g.Node {
	return h.Li(g.Text(gap.What+": "+gap.Why), g.If(gap.Grant != "", g.Group{g.Text(". It needs "), literal(gap.Grant)}))
}

// shownLevel is the level that colours the summary: unknown must not look healthy.
func (r *Report) shownLevel() model.Level {
	if r.Unknown() {
		return model.LevelWarning
	}
	return r.Worst()
}
