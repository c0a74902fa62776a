package sqlscan

import (
	"errors"
	"strings"
)

// The parsers keep all tokens of a statement, and some of them read a bracket's content once for each level.
const (
	maxTokens = 1_000_000
	maxDepth  = 1000
)

// Why a statement is refused.
var (
	ErrTooLong = errors.New("the statement has more than the limit of a million words and signs: split it")
	ErrTooDeep = errors.New("the statement is nested deeper than the limit of 1,000 levels")
)

// CheckLimits refuses a statement that would cost a parser too much. The content of executable comments counts.
func CheckLimits(sql string) error {
	tokens, depth := 0, 0
	for at := 0; at < len(sql); {
		t := Token{Kind: Symbol, At: at, Text: executableOpening(sql[at:])}
		if t.Text == "" {
			t = Mode{}.At(sql, at)
		}
		if !t.Blank() {
			tokens++
		}
		switch {
		case t.Kind != Symbol:
		case t.Text == "(", strings.HasPrefix(t.Text, "/*"):
			depth++
		case t.Text == ")", strings.HasPrefix(sql[at:], "*/"):
			depth = max(depth-1, 0)
		}
		if depth > maxDepth {
			return ErrTooDeep
		}
		if tokens > maxTokens {
			return ErrTooLong
		}
		at = t.End()
	}
	return nil
}

func executableOpening(rest string) string {
	if !strings.HasPrefix(rest, "/*") {
		return ""
	}
	return opening.FindString(rest)
}
