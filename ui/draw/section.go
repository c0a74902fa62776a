package draw

// Rule renders a section heading: title, detail and a right-aligned note.
func (k Kit) Rule(width int, title, detail, note string, noteStyle Style) string {
	l := k.Line(width)
	l.Fill(k.St.Border, k.G.Rule, 2).Fill("", " ", 1).Put(k.St.Title, title).Fill("", " ", 1)
	room := l.Left()
	if note != "" {
		room -= Cells(note) + 4
	}
	if detail != "" && room > 8 {
		l.Fill("", " ", 1).Clip(k.St.Dim, detail, room-2).Fill("", " ", 1)
	}
	if note != "" && l.Left() > 8 {
		l.Fill(k.St.Border, k.G.Rule, l.Left()-Cells(note)-3)
		l.Fill("", " ", 1).Clip(noteStyle, note, l.Left()-2).Fill("", " ", 1)
	}
	l.Fill(k.St.Border, k.G.Rule, l.Left())
	return l.String()
}

// Fit truncates or pads lines to exactly height.
func (k Kit) Fit(lines []string, width, height int) []string {
	height = max(height, 0)
	if len(lines) > height {
		return lines[:height]
	}
	for len(lines) < height {
		lines = append(lines, k.Line(width).String())
	}
	return lines
}
