package rule

import "regexp"

// This file passes on what a server's own message says to do.

// request matches a sentence, or the last clause of one, that tells the reader to do something.
var request = regexp.MustCompile(`(?:^|[.;,:!] +)` +
	`((?i:please|try|consider|run|use|increase|restart|you (?:should|must|need to)) [^;!\x00]+?)(?:[.;!] |[.;!]?$)`)

// CureIn returns the advice of a message as a step, or nil. quote marks it as text of the server.
func CureIn(message string, quote func(string) string) []string {
	found := request.FindStringSubmatch(fixedPart(message))
	if found == nil {
		return nil
	}
	return []string{"The server's own advice, which galeratop has not checked: " + quote(found[1])}
}

var (
	contraction = regexp.MustCompile(`(?i)\b(can|don|doesn|didn|isn|couldn|won)'t\b`)
	// Servers do not escape quotes in values, so all from the first to the last may be a client's. So may the rest of a
	// message that is cut, and a statement that it names.
	quoted = regexp.MustCompile("(?is)(?:query|sql): .*|['\"`].*(?:…|\\.\\.\\.|\\*)$|['\"`].*['\"`]|['\"`].*")
)

// fixedPart replaces what a client can have put into a message by a byte that no advice has.
func fixedPart(message string) string {
	return quoted.ReplaceAllString(contraction.ReplaceAllString(message, "${1}t"), "\x00")
}
