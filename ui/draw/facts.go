package draw

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
)

// Fact is one line of a section: a name, a value and its style.
type Fact struct {
	Name, Value string
	St          Style
	NoTruncate  bool // exempt from wrapLimit
}

// Section is a titled block of facts. Narrow sections are laid out side by side.
type Section struct {
	Title, Detail string
	Note          string // at the right: age, failure
	NoteStyle     Style
	Facts         []Fact
	// Wide, if set, renders a full-width body instead of Facts.
	Wide func(width int) []string
}

// Width limits of the name column.
const (
	minNameWidth = 20
	maxNameWidth = 32
)

// wrapLimit is how many lines a long value may take.
const wrapLimit = 3

// Lines draws the section in one column.
func (s *Section) Lines(k Kit, width int) []string {
	lines := []string{k.Rule(width, s.Title, s.Detail, s.Note, s.NoteStyle)}
	if s.Wide != nil {
		return append(lines, s.Wide(width)...)
	}
	name := minNameWidth
	for _, f := range s.Facts {
		name = max(name, Cells(f.Name))
	}
	name = min(name, maxNameWidth, width/2)
	for _, f := range s.Facts {
		limit := wrapLimit
		if f.NoTruncate {
			limit = 0
		}
		for i, part := range Wrap(f.Value, width-name-2, limit) {
			l := k.Line(width).To(1)
			if i == 0 {
				l.Field(k.St.Dim, f.Name, name, false)
			}
			lines = append(lines, l.To(name+2).Put(f.St, part).String())
		}
	}
	return lines
}

// Wrap splits text into at most limit lines (0: unlimited) of width cells, at spaces where possible. A word that fits
// on a line is never split: half a seqno reads as a different one.
func Wrap(text string, width, limit int) []string { return wrap(text, width, limit, nil) }

// wrap also keeps together the parts of text that whole gives by their first byte and their end.
func wrap(text string, width, limit int, whole [][]int) []string {
	width = max(width, 1)
	var lines []string
	done := 0
	mayBreak := func(at int) bool {
		inside := func(part []int) bool { return part[0] < done+at && done+at < part[1] }
		return !inNumber(text, at) && !humanize.BeforeUnit(text, at) && !slices.ContainsFunc(whole, inside)
	}
	for Wider(text, width) {
		if limit > 0 && len(lines) == limit-1 {
			break
		}
		cut, blank, at := 0, 0, 0
		for cut < len(text) {
			_, size, w := cell(text[cut:])
			if at+w > width {
				break
			}
			if strings.IndexByte(" ,;", text[cut]) >= 0 && mayBreak(cut+1) {
				blank = cut + 1
			}
			cut, at = cut+size, at+w
		}
		if blank > cut/2 || blank > 0 && !Wider(firstWord(text[blank:]), width) {
			cut = blank
		}
		for before := cut; before > 0; before-- {
			if mayBreak(before) {
				cut = before
				break
			}
		}
		cut = max(cut, 1)
		lines = append(lines, text[:cut])
		text, done = text[cut:], done+cut
	}
	return append(lines, text)
}

// inNumber reports whether a break before text[at] would split a number, such as 32,767 or 0.5.
func inNumber(text string, at int) bool {
	digit := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= '0' && text[i] <= '9' }
	joins := func(i int) bool { return digit(i-1) && digit(i+1) && (text[i] == ',' || text[i] == '.') }
	return (digit(at-1) && digit(at)) || joins(at-1) || joins(at)
}

func firstWord(text string) string {
	if end := strings.IndexAny(text, " ,;"); end >= 0 {
		return text[:end]
	}
	return text
}

// Wider reports whether text fills more than width cells; it reads no further than
// needed, so that wrapping a long text takes linear time.
func Wider(text string, width int) bool {
	for i, at := 0, 0; i < len(text); {
		_, size, w := cell(text[i:])
		if at += w; at > width {
			return true
		}
		i += size
	}
	return false
}

// Arrange lays out sections: narrow ones in as many balanced columns as fit, wide ones across the full width.
func (k Kit) Arrange(sections []Section, width, _ int) []string {
	var out []string
	var narrow []Section
	flush := func() {
		out = append(out, k.Columns(narrow, width)...)
		narrow = nil
	}
	for _, s := range sections {
		if s.Wide == nil {
			narrow = append(narrow, s)
			continue
		}
		flush()
		out = append(out, s.Lines(k, width)...)
	}
	flush()
	return out
}

// ColumnGap is the space between two columns of sections.
const ColumnGap = 3

// Columns draws narrow sections side by side, each in the column that is the
// shortest so far.
func (k Kit) Columns(sections []Section, width int) []string {
	n := max(1, min(3, (width+ColumnGap)/(56+ColumnGap)))
	each := (width - ColumnGap*(n-1)) / n
	cols := make([][]string, n)
	for i := range sections {
		shortest := 0
		for c := range cols {
			if len(cols[c]) < len(cols[shortest]) {
				shortest = c
			}
		}
		cols[shortest] = append(cols[shortest], sections[i].Lines(k, each)...)
	}
	blocks := make([]Block, n)
	for c := range cols {
		blocks[c] = Drawn(cols[c]...)
	}
	return k.Place(width, 0, k.Row(ColumnGap, blocks...)).Lines()
}
