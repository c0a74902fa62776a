package timeline

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

const (
	timeWidth = len(time.TimeOnly)
	minColumn = 20 // narrower ones only get a mark, and the text stands beside them
	maxColumn = 70
	cellLines = 6
)

var (
	marks   = [...]string{model.LevelOK: "", model.LevelNotice: "", model.LevelWarning: "! ", model.LevelCritical: "!! "}
	colours = [...]string{model.LevelOK: "", model.LevelNotice: "36", model.LevelWarning: "33", model.LevelCritical: "1;31"}
)

// page is text for a terminal.
type page struct {
	strings.Builder
	width  int
	colour bool
}

// Text renders the account for a terminal or a pipe of that width.
func (a *Account) Text(width int, colour bool) string {
	p := &page{width: max(width, 40), colour: colour}
	for i := range a.Nodes {
		p.paragraph("", "  ", model.LevelOK, a.Nodes[i].Name+": "+a.Nodes[i].about())
	}
	p.paragraph("", "", model.LevelOK, "Times are "+a.Zone+".")
	column := min((p.width-timeWidth)/len(a.Nodes)-len(" | "), maxColumn)
	if len(a.Nodes) == 1 {
		column = p.width - timeWidth - len(" | ")
	}
	switch rows := a.rows(); {
	case len(rows) == 0:
		p.line("\n" + a.withoutEntries())
	case column >= minColumn:
		p.columns(a, rows, column)
	default:
		p.lanes(a, rows)
	}
	p.line("\nConclusions")
	for i := range a.Conclusions {
		c := &a.Conclusions[i]
		p.line("")
		p.paragraph(fmt.Sprintf("%-3s", marks[c.Level]), "   ", c.Level, c.Text)
		for _, q := range c.Evidence {
			p.paragraph("   > ", "     ", model.LevelOK, q.place()+": "+q.Text)
		}
		for _, r := range c.Rivals {
			p.paragraph("   ? ", "     ", model.LevelOK, r.String())
		}
		if c.Advice != "" {
			p.paragraph("   ", "   ", model.LevelOK, c.Advice)
		}
	}
	return p.String()
}

func (n *Node) about() string {
	files := humanize.Count(len(n.Files), "file")
	if len(n.Files) == 1 {
		files = n.Files[0]
	}
	period := "no times"
	if !n.From.IsZero() {
		period = n.From.Format(time.DateTime) + " to " + n.To.Format(time.DateTime)
	}
	starts := humanize.Count(n.Starts, "start")
	if n.FailedStarts > 0 {
		starts += fmt.Sprintf(" (%d failed)", n.FailedStarts)
	}
	return fmt.Sprintf("%s, %s, %s; %s", period, starts, humanize.Count(n.Views, "view"), files)
}

func (q *Quote) place() string {
	if q.Line == 0 {
		return q.Node
	}
	return q.File + ":" + strconv.Itoa(q.Line)
}

func (p *page) line(text string) { p.WriteString(strings.TrimRight(text, " ") + "\n") }

func (p *page) paint(level model.Level, text string) string {
	if !p.colour || colours[level] == "" || text == "" {
		return text
	}
	return "\x1b[" + colours[level] + "m" + text + "\x1b[m"
}

func (p *page) paragraph(first, further string, level model.Level, text string) {
	for _, line := range wrap(text, p.width-max(ansi.StringWidth(first), ansi.StringWidth(further)), 0) {
		p.line(first + p.paint(level, line))
		first = further
	}
}

// wrap breaks a text at spaces into at most limit lines; 0 is no limit. Hyphens are no places to break: names have them.
func wrap(text string, width, limit int) (lines []string) {
	for text != "" {
		line := ansi.Truncate(text, width, "")
		if len(line) < len(text) && len(lines)+1 == limit {
			return append(lines, ansi.Truncate(text, width, "..."))
		}
		if space := strings.LastIndexByte(line, ' '); len(line) < len(text) && text[len(line)] != ' ' && space > 0 {
			line = line[:space]
		}
		if space := strings.LastIndexByte(line, ' '); space > 0 && humanize.BeforeUnit(text, len(line)+1) {
			line = line[:space]
		}
		lines, text = append(lines, line), strings.TrimLeft(text[max(len(line), 1):], " ")
	}
	return lines
}

func pad(text string, width int) string {
	return text + strings.Repeat(" ", max(width-ansi.StringWidth(text), 0))
}

// headEvery is how many rows may pass until the names are given again.
const headEvery = 40

// days calls head before the first row of each day, and now and then in between.
func days(rows []row, head func(day string), body func(clock string, r *row)) {
	day, since := "", 0
	for i := range rows {
		date, clock := "no date", "-"
		if at := rows[i].at; !at.IsZero() {
			date, clock = at.Format(time.DateOnly), at.Format(time.TimeOnly)
		}
		since++
		if date != day || since > headEvery {
			day, since = date, 1
			head(date)
		}
		body(clock, &rows[i])
	}
}

func (p *page) columns(a *Account, rows []row, width int) {
	head := func(day string) {
		names := make([][]string, len(a.Nodes))
		for i := range a.Nodes {
			names[i] = wrap(a.Nodes[i].Name, width, 0)
		}
		p.line("\n" + day)
		p.cells("", names, width)
		p.line(strings.Repeat("-", timeWidth) + strings.Repeat("-+-"+strings.Repeat("-", width), len(a.Nodes)))
	}
	days(rows, head, func(clock string, r *row) {
		cells := make([][]string, len(r.cells))
		for i, e := range r.cells {
			if e == nil {
				continue
			}
			for n, line := range wrap(marks[e.Level]+e.label(), width-1, cellLines) {
				cells[i] = append(cells[i], strings.Repeat(" ", min(n, 1))+p.paint(e.Level, line))
			}
		}
		p.cells(clock, cells, width)
	})
}

func (p *page) cells(clock string, cells [][]string, width int) {
	for n, more := 0, true; more; n++ {
		var line strings.Builder
		line.WriteString(pad(clock, timeWidth))
		clock, more = "", false
		for _, cell := range cells {
			text := ""
			if n < len(cell) {
				text, more = cell[n], more || n+1 < len(cell)
			}
			line.WriteString(" | " + pad(text, width))
		}
		p.line(line.String())
	}
}

// lanes gives each node a column of one mark, and says beside them who logged what.
func (p *page) lanes(a *Account, rows []row) {
	digits := len(strconv.Itoa(len(a.Nodes)))
	legend := make([]string, len(a.Nodes))
	var heading strings.Builder
	for i := range a.Nodes {
		legend[i] = strconv.Itoa(i+1) + "=" + a.Nodes[i].Name
		fmt.Fprintf(&heading, " %*d", digits, i+1)
	}
	numbers := heading.String()
	if timeWidth+len(numbers)+minColumn > p.width { // the names beside the marks say it all
		numbers, legend = "", nil
	}
	head := func(day string) {
		p.line("")
		p.paragraph("", "  ", model.LevelOK, day+"  "+strings.Join(legend, " "))
		p.line(pad("", timeWidth) + numbers)
	}
	days(rows, head, func(clock string, r *row) {
		var names []string
		var lanes strings.Builder
		lanes.WriteString(pad(clock, timeWidth))
		for _, e := range r.cells {
			mark := "."
			if e != nil {
				mark, names = "*", append(names, e.Node)
			}
			if numbers != "" {
				fmt.Fprintf(&lanes, " %*s", digits, mark)
			}
		}
		who := strings.Join(names, ", ")
		if len(names) > 2 && numbers != "" {
			who = humanize.Count(len(names), "node")
		}
		e := r.first()
		p.paragraph(lanes.String()+"  ", pad("", lanes.Len()+3), e.Level, marks[e.Level]+who+": "+e.label())
	})
}
