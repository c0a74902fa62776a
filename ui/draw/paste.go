package draw

import (
	"regexp"
	"strings"
)

// Copied statements end up in a mysql client, which has commands of its own: \! and
// system run a shell. It finds them even where the server ignores them, as in a comment for another
// version, and the author of the statement may have put them there on purpose.

// fileCommands are the client commands that touch files, programs or other servers.
const fileCommands = `(system|source|tee|pager|edit|connect|ssl_session_data_print)\b`

// clientCommands matches them where the client would run them: at the start or after a delimiter. The delimiter itself
// can be changed anywhere.
var clientCommands = regexp.MustCompile(`(?is)(?:^|;)(?:\s|/\*.*?\*/|(?:--|#)[^\n]*\n)*` + fileCommands + `|\b(delimiter)\s|(\\r)[ \t]+\S`)

// After a delimiter or a command, any line may start another command.
var (
	statementEnd = regexp.MustCompile(`(?is);|^(?:\s|/\*.*?\*/|(?:--|#)[^\n]*\n)*(?:help|use)\b`)
	lineCommand  = regexp.MustCompile(`(?im)^\s*` + fileCommands)
)

// sqlEscapes are the characters that have a meaning after a backslash in SQL. Any other stands for itself.
const sqlEscapes = `0'"bnrtZ\%_`

// Pasteable removes the backslashes that the client would treat as commands, without changing what the statement means
// to the server. If a client command remains, its name is returned too.
func Pasteable(text string) (same, command string) {
	var b strings.Builder
	escaped := false
	for _, r := range text {
		switch {
		case escaped && !strings.ContainsRune(sqlEscapes, r):
			b.WriteRune(r)
		case escaped:
			b.WriteByte('\\')
			b.WriteRune(r)
		case r != '\\':
			b.WriteRune(r)
		}
		escaped = r == '\\' && !escaped
	}
	same = b.String()
	m := clientCommands.FindStringSubmatch(same)
	if m == nil && statementEnd.MatchString(same) {
		m = lineCommand.FindStringSubmatch(same)
	}
	if m != nil {
		command = strings.ToLower(strings.Join(m[1:], ""))
	}
	return same, command
}
