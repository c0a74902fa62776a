// Package script splits a migration file into statements, as the mysql client, Flyway and Liquibase do.
package script

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/internal/bounded"
	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/internal/textfile"
)

// MaxSize is the limit of a file, in bytes.
const MaxSize = 16 << 20

// maxStatements bounds the memory, since each statement gets a result.
const maxStatements = 200_000

// Why a file is not read.
var (
	ErrTooLarge = fmt.Errorf("it is larger than %d MiB: split it, or dump with --no-data", MaxSize>>20)
	ErrTooMany  = errors.New("it has more than the limit of 200,000 statements: split it")
	ErrEmpty    = errors.New("it has no statement, and no comment") // the program before a pipe may have failed
	ErrNotText  = errors.New("it has NUL bytes, so it is compressed, no text, or unmarked UTF-16: save it as UTF-8")
)

// Why the text of a statement is not what a server would get.
var (
	ErrUnclosed    = errors.New("a quote, comment or BEGIN is not closed before the end of the file")
	ErrPlaceholder = errors.New("it has a placeholder, ${...}: replace that by its value")
)

// Statement is one statement of a file.
type Statement struct {
	Line int    // where it begins, from 1
	Text string // each run of spaces and comments is one space; /*! */ is kept
	Err  error
}

// Read splits a file.
func Read(r io.Reader) ([]Statement, error) {
	data, err := io.ReadAll(bounded.Reader(textfile.Reader(r), MaxSize))
	text := string(data)
	switch _, tooLarge := errors.AsType[*bounded.TooLargeError](err); {
	case tooLarge:
		return nil, ErrTooLarge
	case err != nil:
		return nil, err
	case strings.Trim(text, " \t\r\n;"+byteOrderMark) == "":
		return nil, ErrEmpty
	case strings.Contains(text, "\x00"):
		return nil, ErrNotText
	case !strings.Contains(text, "\n"):
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	statements := split(text, maxStatements)
	if len(statements) > maxStatements {
		return nil, ErrTooMany
	}
	for _, s := range statements {
		if err := sqlscan.CheckLimits(s.Text); err != nil {
			return nil, fmt.Errorf("line %d: %w", s.Line, err)
		}
	}
	return statements, nil
}

// Split returns the statements of a text.
func Split(text string) []Statement { return split(text, len(text)) }

// split stops once it has more than the most statements.
func split(text string, most int) []Statement {
	s := splitter{line: 1, delimiter: ";"}
	for text != "" && len(s.done) <= most {
		n := s.step(text)
		s.line += strings.Count(text[:n], "\n")
		text = text[n:]
	}
	s.end()
	return s.done
}

type splitter struct {
	done      []Statement
	line      int
	delimiter string
	liquibase bool
	lineEnder string // Liquibase's endDelimiter, which counts at the end of a line

	current Statement
	text    []byte
	spaced  bool
	body    body
}

const byteOrderMark = "\ufeff"

var (
	scanner sqlscan.Mode

	delimiterLine = regexp.MustCompile(`(?i)^delimiter[ \t]+['"]?([^\s'"]{1,16})['"]?`)
	liquibaseLine = regexp.MustCompile(`(?i)^--\s*liquibase formatted`)
	changesetLine = regexp.MustCompile(`(?i)^--\s*changeset\s(?:.*endDelimiter:"?(?:\\n)?([^\s"]{1,16}))?`)
	// The sandbox line of mariadb-dump has a backslash after its version, and is for the client.
	executable = regexp.MustCompile(`^/\*M?!\d*[^\\\d]`)
	lineEnd    = regexp.MustCompile(`^[ \t\r]*(\n|$)`)
)

func opensExecutable(rest string) bool { return rest[0] == '/' && executable.MatchString(rest) }

// step consumes one token, and returns its length.
func (s *splitter) step(rest string) int {
	if n := s.terminator(rest); n > 0 {
		s.end()
		return n
	}
	if n := s.blank(rest); n > 0 {
		s.spaced = true
		return n
	}
	if len(s.text) == 0 {
		if m := delimiterLine.FindStringSubmatch(rest); m != nil {
			s.delimiter = m[1]
			return len(m[0])
		}
		s.current.Line = s.line
	} else if s.spaced {
		s.text = append(s.text, ' ')
	}
	n := s.token(rest)
	if rest[0] != '\'' && strings.Contains(rest[:min(n+1, len(rest))], "${") {
		s.current.Err = ErrPlaceholder
	}
	if s.delimiter == ";" {
		s.body.read(rest[:n])
	}
	s.text, s.spaced = append(s.text, rest[:n]...), false
	return n
}

func (s *splitter) terminator(rest string) int {
	if s.lineEnder != "" && s.lineEnder != ";" && strings.HasPrefix(rest, s.lineEnder) && lineEnd.MatchString(rest[len(s.lineEnder):]) {
		return len(s.lineEnder)
	}
	if s.body.depth <= 0 && strings.HasPrefix(rest, s.delimiter) {
		return len(s.delimiter)
	}
	return 0
}

// blank returns the length of the space or comment that rest begins with.
func (s *splitter) blank(rest string) int {
	if strings.HasPrefix(rest, byteOrderMark) { // also where files were joined
		return len(byteOrderMark)
	}
	if opensExecutable(rest) {
		return 0
	}
	t := scanner.At(rest, 0)
	// The client needs no space after the dashes before a statement, and Liquibase none within one.
	needsNoSpace := len(s.text) == 0 || (s.liquibase && s.spaced)
	looseDashes := needsNoSpace && strings.HasPrefix(rest, "--")
	switch {
	case t.Kind == sqlscan.LineComment, looseDashes:
		line, _, _ := strings.Cut(rest, "\n")
		s.liquibase = s.liquibase || liquibaseLine.MatchString(line)
		if m := changesetLine.FindStringSubmatch(line); m != nil && s.liquibase {
			s.end()
			s.lineEnder = strings.ReplaceAll(m[1], `\`, "")
		}
		return len(line)
	case t.Blank() && !t.Open:
		return len(t.Text)
	}
	return 0
}

// token returns the length of the next token, or of its part before a delimiter, as in END$$.
func (s *splitter) token(rest string) int {
	if opensExecutable(rest) { // its content is read like any other text
		return 1
	}
	t := scanner.At(rest, 0)
	switch {
	case strings.HasPrefix(rest, "*/"):
		return len("*/")
	case t.Open:
		s.current.Err = ErrUnclosed
	case t.Kind != sqlscan.String && t.Kind != sqlscan.Name:
		for n := 1; n < len(t.Text); n++ {
			if s.terminator(rest[n:]) > 0 {
				return n
			}
		}
	}
	return len(t.Text)
}

func (s *splitter) end() {
	if s.body.depth > 0 {
		s.current.Err = ErrUnclosed
	}
	if len(s.text) > 0 {
		s.current.Text = string(s.text)
		s.done = append(s.done, s.current)
	}
	s.current, s.text, s.body = Statement{}, s.text[:0], body{}
}
