package draw

// Kit bundles the styles and glyphs to draw with.
type Kit struct {
	St *Styles
	G  *Glyphs
}

// Line starts a line of the given width.
func (k Kit) Line(width int) *Line { return newLine(k.G, width) }
