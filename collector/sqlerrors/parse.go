package sqlerrors

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/scrub"
)

// head matches the beginning of an entry, with the thread and database that sql_error_log_with_db_and_thread_info
// adds. The message, a separator and the statement follow. Nothing in them is escaped, not even a line break.
var head = regexp.MustCompile(`\d{4}-\d\d-\d\d +\d+:\d\d:\d\d (?:\d+ )?[^\[\n']{0,128}\[([^\]\n]*)\] @ (\S*) ` +
	`\[([^\]\n]*)\] (?:.{0,80}? )??(ERROR|WARNING|NOTE) (\d+): `)

const (
	separator = " : "
	// longestEntry is where the plugin cuts an entry, and its line break with it.
	longestEntry = 1023

	errSyntax = 1064
	errNoRow  = 1329 // the normal end of a cursor, which the routine's handler takes
)

// Parse counts the errors in a part of the file. It leaves out the warnings.
func Parse(text string) *model.ClientErrors {
	found := &model.ClientErrors{From: "SQL error log"}
	for at := head.FindStringIndex(text); at != nil; at = head.FindStringIndex(text) {
		text = text[at[0]:]
		fields := head.FindStringSubmatch(text)
		code, _ := strconv.Atoi(fields[5])
		end := endOfEntry(text, len(fields[0]), code)
		body := text[len(fields[0]):end]
		message, statement := split(body)
		// A message and its statement quote the same value, so a head that the first has forged comes again.
		forged := strings.Count(strings.ReplaceAll(text[:end], "\n"+fields[0], ""), fields[0]) > 1
		text = text[end:]
		if fields[4] != "ERROR" || code == errNoRow || forged {
			continue
		}
		looksForTable := strings.HasPrefix(statement, "SHOW CREATE TABLE ") // as ddl does
		if looksForTable || scrub.IsProbe(message) || scrub.IsProbe(statement) {
			continue
		}
		e := scrub.Error(model.ClientError{
			Code: code, User: fields[1], Host: cmp.Or(fields[3], fields[2]), Message: message,
			Statement: strings.TrimSuffix(strings.TrimSpace(statement), "(null)"),
		})
		if strings.Count(body, separator) > 1 && !scrub.Known(message) {
			e.Statement = "" // it may begin inside the text of a SIGNAL
		}
		found.Add(e)
	}
	return found
}

// endOfEntry returns where the next entry begins: on a new line, after the separator, and not inside a value.
func endOfEntry(text string, body, code int) int {
	limit := max(min(len(text), longestEntry), body)
	for end := body; ; {
		line := strings.IndexByte(text[end:limit], '\n')
		if line < 0 {
			return limit
		}
		end += line + 1
		next, _, _ := strings.Cut(text[end:], "\n")
		if at := head.FindStringIndex(next); at == nil || at[0] > 0 || !strings.Contains(text[body:end], separator) {
			continue
		}
		if _, statement := split(text[body:end]); code == errSyntax || !endsInValue(statement) {
			return end
		}
	}
}

var (
	closedValue = regexp.MustCompile(`(?s)'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|/\*.*?\*/|-- [^\n]*`)
	verb        = regexp.MustCompile(`^(?i)[\s(]*(/\*|(select|insert|update|delete|replace|call|with|set|alter|create)\b)`)
)

func endsInValue(sql string) bool {
	return strings.ContainsAny(closedValue.ReplaceAllString(sql, ""), `'"`)
}

// split parts the message from the statement. If the separator may be inside a value of the message, the rest is
// dropped: privacy would take it for SQL, and show it.
func split(body string) (message, statement string) {
	parts := strings.Split(body, separator)
	if len(parts) == 2 {
		return parts[0], parts[1]
	}
	for i := 1; i < len(parts); i++ {
		message, statement = strings.Join(parts[:i], separator), strings.Join(parts[i:], separator)
		if verb.MatchString(statement) && !endsInValue(strings.ReplaceAll(message, "n't ", "")) {
			return message, statement
		}
	}
	return parts[0], ""
}
