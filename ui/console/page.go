package console

import (
	"strings"
	"unicode"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/draw"
)

// Page stacks the headings, sentences and lists of an explanation, a dialog or a procedure. Its methods return the page,
// and add nothing for empty text.
type Page struct {
	Width  int
	Spaced bool // a blank line precedes each heading
	e      *Env
	redact func(string) string
	blocks []draw.Block
}

// FindingPage starts a page whose sentences come from a finding.
func (e *Env) FindingPage(width int, spaced bool) *Page {
	return &Page{Width: width, Spaced: spaced, e: e, redact: e.Redact}
}

// PlanPage starts a page whose sentences come from a plan or a step.
func (e *Env) PlanPage(width int, spaced bool) *Page {
	return &Page{Width: width, Spaced: spaced, e: e, redact: e.RedactPlan}
}

// Part starts an empty page like p, with another width.
func (p *Page) Part(width int) *Page {
	return &Page{Width: width, Spaced: p.Spaced, e: p.e, redact: p.redact}
}

// Block returns the finished page.
func (p *Page) Block() draw.Block { return p.e.Place(p.Width, 0, p.e.Stack(p.blocks...)) }

// Lines returns the lines of the finished page.
func (p *Page) Lines() []string { return p.Block().Lines() }

// Height returns the number of lines so far.
func (p *Page) Height() (lines int) {
	for _, b := range p.blocks {
		lines += b.Height()
	}
	return lines
}

// Put adds a block.
func (p *Page) Put(b draw.Block) *Page {
	p.blocks = append(p.blocks, b)
	return p
}

// Add adds finished lines.
func (p *Page) Add(lines ...string) *Page { return p.Put(draw.Drawn(lines...)) }

// Gap adds a blank line.
func (p *Page) Gap() *Page { return p.Add(" ") }

// Rule adds a heading with a detail and a note, as Kit.Rule does.
func (p *Page) Rule(title, detail, note string, noteStyle draw.Style) *Page {
	if p.Spaced {
		p.Gap()
	}
	return p.Add(p.e.Rule(p.Width, title, detail, note, noteStyle))
}

// Heading adds a heading.
func (p *Page) Heading(title string) *Page { return p.Rule(title, "", "", "") }

// Note adds one line of the console's own words, cut if it is too long.
func (p *Page) Note(st draw.Style, text string) *Page {
	if text == "" {
		return p
	}
	return p.Add(p.e.Line(p.Width).To(1).Put(st, text).String())
}

// Words adds a paragraph that is not redacted: the console's own words, or text that is redacted already.
func (p *Page) Words(st draw.Style, text string) *Page {
	return p.Put(p.e.Indent(1, p.e.Text(st, text, min(p.Width-2, maxProseWidth))))
}

// Say adds a sentence.
func (p *Page) Say(st draw.Style, text string) *Page {
	// A line break sets off what is to be copied. The text is redacted as a whole, since a quote may span lines.
	for line := range strings.SplitSeq(p.redact(text), "\n") {
		p.Put(p.e.Indent(1, p.e.Sentence(st, line, p.e.Spans(line), min(p.Width-2, maxProseWidth))))
	}
	return p
}

// Item adds a sentence that hangs to the right of a label, which is as wide as its line.
func (p *Page) Item(label *draw.Line, st draw.Style, text string) *Page {
	left := draw.Drawn(label.String())
	return p.Put(p.e.Row(0, left, p.sentence(st, text, p.Width-left.Width())))
}

// Verbatim is like Item for a statement or a command: it is not redacted, uses the full width and keeps white space.
func (p *Page) Verbatim(label *draw.Line, st draw.Style, text string) *Page {
	return p.verbatim(label, st, text, nil)
}

// Command is Verbatim for what we run or advise. It can be copied as it stands, even if it takes several lines.
func (p *Page) Command(label *draw.Line, st draw.Style, text string) *Page {
	commands := humanize.Commands(text)
	if len(commands) > 0 && commands[0].From == 0 {
		commands = []humanize.Command{{To: len(text), Shell: commands[0].Shell}}
	}
	return p.verbatim(label, st, text, commands)
}

// ByHand is Command for a line that a person is to run: SQL, which begins in capitals, or else one for a shell.
func (p *Page) ByHand(label *draw.Line, st draw.Style, line string) *Page {
	word, _, _ := strings.Cut(line, " ")
	isSQL := strings.IndexFunc(word, unicode.IsUpper) == 0 && !strings.Contains(word, "=")
	return p.verbatim(label, st, line, []humanize.Command{{To: len(line), Shell: !isSQL}})
}

func (p *Page) verbatim(label *draw.Line, st draw.Style, text string, commands []humanize.Command) *Page {
	left := draw.Drawn(label.String())
	room := p.Width - left.Width() - 1
	lines := draw.WrapCommands(text, commands, room)
	for i := range lines {
		lines[i] = p.e.Line(room).Put(st, lines[i]).String()
	}
	return p.Put(p.e.Row(0, left, draw.Drawn(lines...)))
}

// Mark returns a label for Item: a symbol or a number, with a space on each side.
func (e *Env) Mark(st draw.Style, mark string) *draw.Line {
	return e.Line(draw.Cells(mark)+2).To(1).Put(st, mark)
}

// Bullets adds sentences as a list.
func (p *Page) Bullets(st draw.Style, texts ...string) *Page {
	for _, text := range texts {
		p.Item(p.e.Mark(p.e.St.Dim, p.e.G.Dot), st, text)
	}
	return p
}

// List adds a heading and its bullets, if there are any.
func (p *Page) List(title string, st draw.Style, texts ...string) *Page {
	if len(texts) == 0 || len(texts) == 1 && texts[0] == "" {
		return p
	}
	return p.Heading(title).Bullets(st, texts...)
}

// Wide reports whether Columns puts its parts side by side.
func (p *Page) Wide() bool { return p.Width >= 2*MinColumnWidth }

// Columns adds two parts: side by side if the page is wide and both have content, otherwise one below the other.
func (p *Page) Columns(first, second func(*Page)) *Page {
	if p.Wide() {
		left, right := p.Part(p.Width/2-draw.ColumnGap), p.Part(p.Width-p.Width/2)
		first(left)
		second(right)
		if left.Height() > 0 && right.Height() > 0 {
			return p.Put(p.e.Row(draw.ColumnGap, left.Block(), right.Block()))
		}
	}
	first(p)
	second(p)
	return p
}

// Meaning adds the section "What it means".
func (p *Page) Meaning(text string) *Page {
	if text == "" {
		return p
	}
	return p.Heading("What it means").Item(p.e.Line(3), p.e.St.Text, text)
}

// valueWidth is the room that the values of the evidence get before its variables do: a state UUID with a seqno fits.
const valueWidth = 44

// Evidence adds the table of evidence. A variable that would squeeze the values gets a line of its own.
func (p *Page) Evidence(all []model.Evidence) *Page {
	if len(all) == 0 {
		return p
	}
	const margin, gap = 3, 2
	e, node, variable, value := p.e, len("node"), len("variable"), 0
	for _, v := range all {
		node, value = max(node, draw.Cells(v.Node)), max(value, draw.Cells(v.Value))
	}
	node = min(node, p.Width/4)
	room := p.Width - margin - node - 2*gap
	for _, v := range all {
		if cells := draw.Cells(v.Variable); cells <= room-min(value, valueWidth, room*2/3) {
			variable = max(variable, cells)
		}
	}
	label := func(width int, nodeStyle draw.Style, name string, st draw.Style, text string) *draw.Line {
		return e.Line(width).To(margin).Field(nodeStyle, name, node, false).Fill("", " ", gap).Put(st, text)
	}
	values := margin + node + variable + 2*gap
	p.Heading("Evidence").Add(label(p.Width, e.St.Title, "node", e.St.Title, "variable").To(values).Put(e.St.Title, "value").String())
	for i, v := range all {
		if i > 0 && v.Node == all[i-1].Node {
			v.Node = "" // one node's facts read as one block
		}
		if draw.Cells(v.Variable) > variable {
			p.Add(label(p.Width, e.St.Accent, v.Node, e.St.Dim, v.Variable).String())
			v.Node, v.Variable = "", ""
		}
		p.Item(label(values, e.St.Accent, v.Node, e.St.Dim, v.Variable), e.St.Text, v.Value)
	}
	return p
}
