package console

import "github.com/galeratop/galeratop/ui/draw"

// boxedHeight is the least height that has room for a border around a question.
const boxedHeight = 18

// Ask adds a question, set off from the text around it: by a box or, if the height is scarce, not at all.
func (p *Page) Ask(title string, st draw.Style, height int, fill func(*Page)) *Page {
	if height < boxedHeight {
		fill(p)
		return p
	}
	inside := p.Part(min(p.Width-draw.BoxCells, maxProseWidth+2))
	fill(inside)
	return p.Put(p.e.Box(draw.Frame{Title: title, Style: st, TitleStyle: p.e.St.Title}, inside.Block()))
}

// Banner adds text on the background of its style. It is not redacted.
func (p *Page) Banner(st draw.Style, text string) *Page {
	for _, part := range Prose(text, p.Width-2) {
		p.Add(p.e.Line(p.Width).Put(st, " "+part+" ").String())
	}
	return p
}

// Prompt adds a question and the input for its answer, on one line if there is room to type.
func (p *Page) Prompt(text string, in *Input) *Page {
	const roomToType = 24
	e, l := p.e, p.e.Line(p.Width)
	if draw.Wider(text, p.Width-roomToType) {
		p.Banner(e.St.Alert, text)
		l.To(1).Put(e.St.Key, ">")
	} else {
		l.Put(e.St.Alert, " "+text+" ")
	}
	return p.Add(in.Draw(e.Kit, l.Put("", " ")).String())
}
