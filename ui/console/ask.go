package console

import "github.com/galeratop/galeratop/ui/draw"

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
