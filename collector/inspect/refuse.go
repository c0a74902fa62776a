package inspect

import (
	"errors"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/internal/sqlscan"
)

func mysqlMessage(err error) string {
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return e.Message
	}
	return ""
}

// explainable are the statements that EXPLAIN is asked about.
var explainable = map[string]bool{
	"SELECT": true, "UPDATE": true, "DELETE": true, "INSERT": true, "REPLACE": true, "WITH": true,
}

const onlyTheStart = "only the start of the statement is known"

// unexplainable says why the text may not be given to EXPLAIN; empty when it
// may. It must be one whole statement of a kind that has a plan, and hold no
// commands in comments before its first word: those could turn EXPLAIN into
// ANALYZE, which runs the statement.
func unexplainable(text string) string {
	switch {
	case strings.TrimSpace(text) == "":
		return "no statement is known"
	case len(text) > TextLimit:
		return onlyTheStart
	case strings.ContainsAny(text, "\x00\uFFFD"):
		return "its text cannot be reproduced exactly: it contains binary data"
	}
	r := refusal{}
	for token := range (sqlscan.Mode{}).Tokens(text) {
		if why := r.of(token); why != "" {
			return why
		}
	}
	return ""
}

// refusal reads a statement token by token.
type refusal struct {
	first string // word
	ended bool   // a semicolon was there
}

// of is why this token forbids to explain the statement; empty when it does not.
func (r *refusal) of(token sqlscan.Token) string {
	_, executable := sqlscan.Executable(token)
	switch {
	case executable && r.first == "":
		return "it starts with a comment that servers execute"
	case token.Blank():
		return ""
	case token.Open:
		return "its text is truncated: unclosed quote"
	case r.ended:
		return "it is more than one statement"
	}
	word := strings.ToUpper(token.Text)
	switch word {
	case ";":
		r.ended = true
		return ""
	case "OUTFILE", "DUMPFILE":
		return "it writes a file"
	}
	if r.first == "" && word != "(" {
		r.first = word
		if word == "CALL" {
			return "a CALL has no plan: read SHOW CREATE PROCEDURE, and give its statements to galeratop explain -e"
		}
		if !explainable[word] {
			return word + " has no plan; SELECT, INSERT, UPDATE, DELETE and REPLACE have"
		}
	}
	return ""
}
