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
