// Package quote puts names and texts into SQL and into shell commands, so that they cannot end early, in any
// sql_mode. It also splits command lines.
package quote

import (
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Name returns an identifier, or a qualified one for several parts. Backticks do not depend on ANSI_QUOTES.
func Name(parts ...string) string {
	quoted := make([]string, len(parts))
	for i, part := range parts {
		quoted[i] = "`" + strings.ReplaceAll(part, "`", "``") + "`"
	}
	return strings.Join(quoted, ".")
}

// Literal returns a string for a place that takes an expression.
func Literal(text string) string {
	if IsPlain(text) {
		return doubled(text)
	}
	return Hex(text)
}

// Hex returns a literal that is UTF-8 in any session, and is not NULL under EMPTY_STRING_IS_NULL.
func Hex(text string) string { return "_utf8mb4 x'" + hex.EncodeToString([]byte(text)) + "'" }

// Plain returns a string for a place that takes no expression, such as the name in STOP SLAVE 'name'. Callers refuse
// a text that is not IsPlain. Should one forget, the text becomes a placeholder that no server accepts.
func Plain(text string) string {
	if IsPlain(text) {
		return doubled(text)
	}
	return "<name>"
}

// IsPlain reports whether a text can stand between single quotes. No spelling of a backslash means the same with and
// without NO_BACKSLASH_ESCAPES, and a control character would not be shown as it is sent.
func IsPlain(text string) bool {
	return utf8.ValidString(text) && !strings.Contains(text, `\`) && !strings.ContainsFunc(text, unicode.IsControl)
}

// SQLite returns a string for ProxySQL's admin port, where a backslash is an ordinary character.
func SQLite(text string) string { return doubled(text) }

// Shown returns a text in quotes for people to read. It is never sent to a server.
func Shown(text string) string { return doubled(text) }

func doubled(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
