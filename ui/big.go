package ui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// bigMode shows the verdict in large letters, for a wall display.
type bigMode struct{ of *shell }

// letters is a font that covers the level names and NO DATA.
var letters = map[rune][]string{
	'A': {" ### ", "#   #", "#####", "#   #", "#   #"},
	'C': {" ####", "#    ", "#    ", "#    ", " ####"},
	'D': {"#### ", "#   #", "#   #", "#   #", "#### "},
	'E': {"#####", "#    ", "#### ", "#    ", "#####"},
	'G': {" ####", "#    ", "#  ##", "#   #", " ####"},
	'I': {"###", " # ", " # ", " # ", "###"},
	'K': {"#   #", "#  # ", "###  ", "#  # ", "#   #"},
	'L': {"#    ", "#    ", "#    ", "#    ", "#####"},
	'N': {"#   #", "##  #", "# # #", "#  ##", "#   #"},
	'O': {" ### ", "#   #", "#   #", "#   #", " ### "},
	'R': {"#### ", "#   #", "#### ", "#  # ", "#   #"},
	'T': {"#####", "  #  ", "  #  ", "  #  ", "  #  "},
	'W': {"#   #", "#   #", "# # #", "## ##", "#   #"},
	' ': {"  ", "  ", "  ", "  ", "  "},
}

// banner renders a word in large letters; each pixel is wide cells across.
func banner(word, point string, wide int) []string {
	lines := make([]string, 5)
	for _, c := range word {
		for i, row := range letters[c] {
			lines[i] += row + " "
		}
	}
	for i, line := range lines {
		line = strings.ReplaceAll(strings.TrimSuffix(line, " "), " ", strings.Repeat(" ", wide))
		lines[i] = strings.ReplaceAll(line, "#", strings.Repeat(point, wide))
	}
	return lines
}

func (m *bigMode) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	if s.Mode = nil; slices.Contains([]string{"esc", "B", "q", "enter"}, k.String()) {
		return nil
	}
	return m.of.press(k)
}

// Body shows NO DATA instead of a stale level.
func (m *bigMode) Body(s *console.Console, width, height int) []string {
	h := s.Snap.Headline
	word, st := levelWords[min(int(h.Level), len(levelWords)-1)], s.St.Level(h.Level)
	v := headline(s)
	text := v.text + v.more + v.since
	if old := s.StaleFor(); old != "" {
		word, st, text = "NO DATA", s.St.Crit, "for "+old+"; before that: "+s.Redact(h.Text)
	}
	wide := 1
	if big := banner(word, "#", 2); draw.Cells(big[0]) < width-4 {
		wide = 2
	}
	var lines []string
	center := func(st draw.Style, text string) {
		lines = append(lines, s.Line(width).To(max(0, (width-draw.Cells(text))/2)).Put(st, text).String())
	}
	for _, line := range banner(word, s.G.Spark[len(s.G.Spark)-1], wide) {
		center(st, line)
	}
	lines = append(lines, s.Line(width).String())
	for _, part := range console.Prose(text, width-4) {
		center(s.St.Text, part)
	}
	lines = append(lines, s.Line(width).String())
	lines = append(lines, m.nodes(s, width)...)
	above := slices.Repeat([]string{s.Line(width).String()}, max(0, (height-len(lines))/2))
	return s.Fit(slices.Concat(above, lines), width, height)
}

// nodes renders each node's symbol and name, plus its state unless it is Synced.
func (*bigMode) nodes(s *console.Console, width int) []string {
	var lines []string
	var l *draw.Line
	for _, n := range s.Snap.Nodes {
		c := s.Condition(n)
		text := n.Name
		if !n.Synced() {
			text += " " + c.Word
		}
		if l == nil || l.Left() < draw.Cells(text)+5 {
			if l != nil {
				lines = append(lines, l.String())
			}
			l = s.Line(width).To(2)
		}
		l.Put(c.St, c.Symbol+" ").Put(s.St.Text, text).Fill("", " ", 3)
	}
	if l != nil {
		lines = append(lines, l.String())
	}
	return lines
}

func (*bigMode) Footer(s *console.Console, l *draw.Line) {
	l.To(1).Put(s.St.Key, "B").Put(s.St.Dim, " back; other keys work as usual")
}
