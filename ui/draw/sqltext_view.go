package draw

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// SQLView caches a rendered statement, since formatting is too slow to repeat on every refresh.
type SQLView struct {
	text  string
	width int
	key   Style // detects a theme change
	lines []string
}

// Of renders a statement. The caller must have redacted it.
func (v *SQLView) Of(k Kit, text string, width int) []string {
	if v.lines != nil && v.text == text && v.width == width && v.key == k.St.Keyword {
		return v.lines
	}
	*v = SQLView{text: text, width: width, key: k.St.Keyword}
	shown, rest := text, 0
	if len(shown) > maxSQLBytes {
		cut := maxSQLBytes
		for cut > 0 && !utf8.RuneStart(shown[cut]) {
			cut--
		}
		shown, rest = text[:cut], len(text)-cut
	}
	for _, line := range layoutSQL(shown) {
		v.lines = append(v.lines, k.sql(line, width)...)
	}
	if rest > 0 {
		more := fmt.Sprintf("%s %sB more not shown; y copies everything", k.G.Ellipsis, Bytes(float64(rest)))
		v.lines = append(v.lines, k.Line(width).To(1).Put(k.St.Notice, more).String())
	}
	return v.lines
}

// sql wraps one line, indenting the continuation rows.
func (k Kit) sql(line sqlLine, width int) []string {
	looks := [...]Style{sqlPlain: k.St.Text, sqlKeyword: k.St.Keyword, sqlLiteral: k.St.literal, sqlComment: k.St.comment}
	var out []string
	start := 1 + min(line.indent, width/3)
	l := k.Line(width).To(start)
	for _, span := range line.spans {
		for text := span.text; text != ""; {
			if l.Left() < min(12, Cells(text)) && l.At > start {
				out = append(out, l.String())
				start = 1 + min(line.indent+4, width/3)
				l = k.Line(width).To(start)
				text = strings.TrimLeft(text, " ")
				continue
			}
			part := Wrap(text, l.Left(), 0)[0]
			l.Put(looks[span.role], strings.TrimRight(part, " "))
			if text = text[len(part):]; text != "" {
				out = append(out, l.String())
				start = 1 + min(line.indent+4, width/3)
				l = k.Line(width).To(start)
				continue
			}
			l.To(l.At + len(part) - len(strings.TrimRight(part, " ")))
		}
	}
	return append(out, l.String())
}
