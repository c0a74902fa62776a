package ddl

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/sqltext"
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
	numberPattern  = regexp.MustCompile(`^(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?`)
	versionPattern = regexp.MustCompile(`^/\*(M?)!(\d{5,6})?`)
	escapes        = map[byte]string{'0': "\x00", 'b': "\b", 'n': "\n", 'r': "\r", 't': "\t", 'Z': "\x1a", '%': `\%`, '_': `\_`}
)

type lexer struct {
	server     Server
	executable bool // inside /*! */
}

func tokenize(text string, server Server) ([]token, error) {
	l := lexer{server: server}
	var tokens []token
	for at := 0; at < len(text); {
		if n := l.blank(text[at:]); n > 0 {
			at += n
			continue
		}
		kind, value, n := l.token(text[at:])
		if kind == endToken {
			return nil, &SyntaxError{Offset: at}
		}
		tokens = append(tokens, token{kind, value, at, at + n})
		at += n
	}
	if l.executable {
		return nil, &SyntaxError{Offset: len(text)}
	}
	return tokens, nil
}

// blank returns the length of the space or comment that rest begins with.
func (l *lexer) blank(rest string) int {
	dashes := strings.HasPrefix(rest, "--") && (len(rest) == 2 || rest[2] <= ' ')
	switch {
	case strings.IndexByte(" \t\r\n\f\v", rest[0]) >= 0:
		return 1
	case rest[0] == '#' || dashes:
		line, _, _ := strings.Cut(rest, "\n")
		return len(line)
	case l.executable && strings.HasPrefix(rest, "*/"):
		l.executable = false
		return 2
	case strings.HasPrefix(rest, "/*"):
		if m := versionPattern.FindStringSubmatch(rest); m != nil && l.server.executes(m[1] == "M", m[2]) {
			l.executable = true
			return len(m[0])
		}
		if end := strings.Index(rest[2:], "*/"); end >= 0 {
			return end + 4
		}
	}
	return 0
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

// token returns endToken for a quote or comment that is not closed.
func (l *lexer) token(rest string) (kind tokenKind, text string, length int) {
	switch c := rest[0]; {
	case strings.HasPrefix(rest, "/*"):
		return endToken, "", 0
	case c == '`' || (c == '"' && l.server.mode("ansi")):
		return unquote(nameToken, rest, false)
	case c == '\'' || c == '"':
		return unquote(stringToken, rest, !l.server.mode("no_backslash_escapes"))
	}
	if n := len(numberPattern.FindString(rest[:min(len(rest), 100)])); n > 0 && (n == len(rest) || !sqltext.WordByte(rest[n])) {
		return numberToken, rest[:n], n
	}
	for length < len(rest) && sqltext.WordByte(rest[length]) {
		length++
	}
	if length == 0 {
		return symbolToken, rest[:1], 1
	}
	return wordToken, rest[:length], length
}

func unquote(kind tokenKind, rest string, backslashes bool) (tokenKind, string, int) {
	var text strings.Builder
	for i := 1; i < len(rest); i++ {
		more := i+1 < len(rest)
		switch {
		case rest[i] == '\\' && backslashes && more:
			i++
			if escaped, ok := escapes[rest[i]]; ok {
				text.WriteString(escaped)
				continue
			}
		case rest[i] == rest[0] && more && rest[i+1] == rest[0]:
			i++
		case rest[i] == rest[0]:
			return kind, text.String(), i + 1
		}
		text.WriteByte(rest[i])
	}
	return endToken, "", 0
}
