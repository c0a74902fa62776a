// Package scrub is the way in for the statements and error messages that servers report. What it returns is printable,
// has no password or key, and shares no memory with its input.
package scrub

import (
	"strings"

	"github.com/galeratop/galeratop/internal/sqlscan"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

const (
	hidden = "********"
	quotes = `'"`
)

// Statement returns one line of at most limit bytes.
func Statement(raw string, limit int) string {
	return strings.Clone(sqltext.HideSecrets(model.Printable(sqlscan.CloseComments(raw, limit))))
}

// Message returns an error message. It may quote a secret without the words that announce it, so it is compared with
// its statement, which may be cut or unknown.
func Message(raw, statement string, limit int) string {
	text := model.Printable(raw, limit)
	statement = model.Printable(statement, 0)
	shown := sqltext.HideSecrets(statement)
	secret := strings.TrimPrefix(statement, strings.TrimSuffix(shown, " "+hidden))
	if before, quoted, found := strings.Cut(text, " near '"); found { // a syntax error has the rest of the statement
		quoted, _, _ = strings.Cut(quoted, "' at line ")
		if !strings.Contains(shown, strings.TrimRight(quoted, ".…")) {
			text = before + " near " + hidden
		}
	}
	for i := 0; i < len(text) && secret != ""; i++ {
		if strings.ContainsAny(text[i:i+1], quotes) && isPartOf(secret, text[i+1:]) {
			text = text[:i] + hidden
		}
	}
	const harmless, standIn = "(using password: ", "\x00" // printable text has none
	text = sqltext.HideSecrets(strings.ReplaceAll(text, harmless, standIn))
	return strings.Clone(strings.ReplaceAll(text, standIn, harmless))
}

func isPartOf(secret, quoted string) bool {
	if end := strings.IndexAny(quoted, quotes); end >= 0 {
		quoted = quoted[:end]
	}
	quoted = strings.TrimRight(quoted, ".…")
	return len(quoted) > 1 && strings.Contains(secret, quoted)
}

// Error returns an error that a client got. A message that is not Known may be all the client's. It is put in quotes
// like any other value, so that privacy hides it and no advice is taken from it.
func Error(raw model.ClientError) model.ClientError {
	e := model.ClientError{
		Code: raw.Code, Message: Message(raw.Message, raw.Statement, 300), Statement: Statement(raw.Statement, 500),
		User: strings.Clone(model.Printable(raw.User, 128)), Host: strings.Clone(model.Printable(raw.Host, 128)),
	}
	if !Known(e.Message) {
		e.Message = `"` + strings.ReplaceAll(e.Message, `"`, "'") + `"`
	}
	return e
}
