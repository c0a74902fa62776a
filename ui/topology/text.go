package topology

import "github.com/galeratop/galeratop/ui/draw"

// text is styled, untrusted words that can be measured before they are drawn.
type text []span

type span struct {
	st    draw.Style
	words string
}

func (t text) add(st draw.Style, words string) text { return append(t, span{st, words}) }

func (t text) width() (cells int) {
	for _, s := range t {
		cells += draw.Cells(s.words)
	}
	return cells
}

func (t text) put(l *draw.Line) *draw.Line {
	for _, s := range t {
		l.Put(s.st, s.words)
	}
	return l
}
