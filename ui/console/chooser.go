package console

// Chooser is embedded by the menus that typing filters. Its cursor is an ID, so it stays on its entry when the list
// changes.
type Chooser struct {
	Input
	At  string // ID of the entry under the cursor
	Top int    // first visible line
}

// Window scrolls so that line at and the heading above it are visible, and returns at most height lines. A negative at
// means that there is no cursor.
func (c *Chooser) Window(lines []string, at, height int) []string {
	c.Top = max(0, min(c.Top, len(lines)-height))
	if at >= 0 {
		c.Top = max(min(c.Top, max(0, at-1)), at-height+1)
	}
	return lines[c.Top:min(len(lines), c.Top+height)]
}

// MoveIndex returns the position that a key moves the cursor to in a menu of n entries. ok is false if the key is not
// a movement or the menu is empty.
func MoveIndex(key string, at, n int) (to int, ok bool) {
	const page = 5
	by, ok := map[string]int{"up": -1, "down": 1, "pgup": -page, "pgdown": page, "home": -n, "end": n}[key]
	return min(max(at+by, 0), n-1), ok && n > 0
}
