package ddl

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

type tokenKind uint8

const (
	endToken tokenKind = iota
	wordToken
	symbolToken
	numberToken
	nameToken // in backticks
	stringToken
)

type token struct {
	kind       tokenKind
	text       string // unquoted
	start, end int
}

func (t token) is(word string) bool {
	return (t.kind == wordToken || t.kind == symbolToken) && strings.EqualFold(t.text, word)
}

var (
	numberPattern = regexp.MustCompile(`^(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?`)

	kinds = map[sqlscan.Kind]tokenKind{
		sqlscan.Word: wordToken, sqlscan.Symbol: symbolToken, sqlscan.Number: numberToken,
		sqlscan.Name: nameToken, sqlscan.String: stringToken,
	}
)

// tokenize returns what a server executes. Each byte of an operator is a token.
func tokenize(text string, server Server) (tokens []token, err error) {
	mode := sqlscan.Mode{ANSIQuotes: server.mode("ansi"), NoBackslashEscapes: server.mode("no_backslash_escapes")}
	inComment := false
	for at := 0; at < len(text); {
		t := mode.At(text, at)
		opening, executable := sqlscan.Executable(t)
		switch {
		case inComment && strings.HasPrefix(text[at:], "*/"):
			inComment, t.Text = false, "*/"
		case executable && server.executes(opening.OnlyMariaDB, opening.Version):
			inComment, t.Text = true, t.Text[:opening.Length]
		case t.Open:
			return nil, &SyntaxError{Offset: at}
		case !t.Blank():
			if t.Kind == sqlscan.Symbol {
				t.Text = t.Text[:1]
			}
			tokens = append(tokens, token{kinds[t.Kind], mode.Value(t), at, t.End()})
		}
		at = t.End()
	}
	if inComment {
		return nil, &SyntaxError{Offset: len(text)}
	}
	return tokens, nil
}

// executes reports whether the content of a versioned comment counts. For an unknown server, all do.
func (s Server) executes(onlyMariaDB bool, version string) bool {
	n, _ := strconv.Atoi(version) // none is 0
	switch {
	case s.Release == 0:
		return true
	case onlyMariaDB && !s.mariaDB():
		return false
	case !onlyMariaDB && s.mariaDB() && n >= 50700 && n <= 99999: // MariaDB leaves these to MySQL
		return false
	}
	return n <= int(s.Release)
}
