package sqlscan

import "strings"

// CloseComments prepares a statement for being put on one line and cut at a limit. A comment that ends with its line
// is put between /* and */, or it would swallow the rest. The limit grows by the bytes that this adds.
func CloseComments(sql string, limit int) (text string, newLimit int) {
	mayHaveComment := strings.Contains(sql, "--") || strings.Contains(sql, "#")
	if !mayHaveComment || !strings.Contains(sql, "\n") {
		return sql, limit
	}
	var closed strings.Builder
	added := 0
	for t := range (Mode{}).Tokens(sql) {
		text := t.Text
		if t.Kind == LineComment && t.End() < min(len(sql), limit) {
			words := strings.TrimSpace(strings.TrimLeft(text, "-#"))
			text = "/* " + strings.ReplaceAll(words, "*/", "* /") + " */"
			added += len(text) - len(t.Text)
		}
		closed.WriteString(text)
		if t.End() > limit {
			break
		}
	}
	return closed.String(), limit + added
}

// Start returns a statement from its first word on, also if that is within a comment that servers execute.
func Start(sql string) string {
	for sql != "" {
		t := Mode{}.At(sql, 0)
		if !t.Blank() {
			break
		}
		skipped := t.End()
		if opening, executable := Executable(t); executable {
			skipped = opening.Length
		}
		sql = sql[skipped:]
	}
	return sql
}

// Bare returns a statement with one space for each run of white space and comments. What servers execute in a comment
// stays.
func Bare(sql string) string {
	var out strings.Builder
	blank, inside := false, false
	for at := 0; at < len(sql); {
		t := Mode{}.At(sql, at)
		opening, executable := Executable(t)
		switch {
		case executable:
			at, blank, inside = at+opening.Length, true, true
		case inside && strings.HasPrefix(sql[at:], "*/"):
			at, blank, inside = at+len("*/"), true, false
		case t.Blank():
			at, blank = t.End(), true
		default:
			if blank && out.Len() > 0 {
				out.WriteByte(' ')
			}
			out.WriteString(t.Text)
			at, blank = t.End(), false
		}
	}
	return out.String()
}
