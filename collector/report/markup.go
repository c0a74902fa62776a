package report

import (
	"fmt"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

func section(title string, content ...g.Node) g.Node {
	return h.Section(h.H2(g.Text(title)), g.Group(content))
}

// table scrolls sideways on a phone, by keyboard too.
func table(label, class string, heads, rows g.Group) g.Node {
	return h.Section(h.Class("wide "+class), h.TabIndex("0"), h.Aria("label", label), h.Table(h.THead(h.Tr(heads)), h.TBody(rows)))
}

func heads(class string, titles ...string) g.Group {
	return g.Map(titles, func(title string) g.Node {
		return h.Th(h.Scope("col"), g.If(class != "", h.Class(class)), g.Text(title))
	})
}

func rowHead(text string) g.Node { return h.Th(h.Scope("row"), g.Text(text)) }

func textCell(text string) g.Node { return h.Td(g.Text(text)) }

// numberCell is sorted by its value.
func numberCell[T int64 | float64](value T, text string) g.Node {
	return h.Td(h.Class("number"), h.Data("value", fmt.Sprint(value)), g.Text(text))
}

func barCell(value, most int64) g.Node {
	return h.Td(h.Data("value", humanize.Int(value)),
		h.SVG(h.Width("160"), h.Height("10"), g.Attr("viewBox", "0 0 100 10"), g.Attr("preserveAspectRatio", "none"), h.Aria("hidden", "true"),
			g.El("rect", h.Width(fmt.Sprintf("%.1f", 100*float64(value)/float64(max(most, 1)))), h.Height("10"))))
}

func items(texts []string) g.Group {
	return g.Map(texts, func(text string) g.Node { return h.Li(g.Text(text)) })
}

func literal(text string) g.Node { return h.Code(g.Text(text)) }

func dim(text string) g.Node { return g.Group{h.Class("dim"), g.Text(text)} }

func aside(text string) g.Node { return g.If(text != "", g.Group{h.Br(), h.Span(dim(text))}) }

// level renders a level in its colour, followed by the mark if there is one.
func level(l model.Level, mark string) g.Node {
	return g.Group{h.Class(l.String()), g.Text(l.String()), g.If(mark != "", g.Text(", "+mark))}
}

// findingLevel is level for findings, of which only silenced ones have none.
func findingLevel(l model.Level, mark string) g.Node {
	if l == model.LevelOK {
		return dim("silenced")
	}
	return level(l, mark)
}

// folded renders a collapsible section. Warnings and worse start open.
func folded(l model.Level, mark, title string, content ...g.Node) g.Node {
	return h.Details(g.If(l > model.LevelNotice, g.Attr("open")),
		h.Summary(h.Strong(findingLevel(l, mark)), g.Text(" "), h.H3(g.Text(title))), g.Group(content))
}
