// Package cure passes on what a server's own message says to do.
package cure

import "regexp"

// request matches a sentence, or the last clause of one, that tells the reader to do something.
var request = regexp.MustCompile(`(?:^|[.;,:!] +)` +
	`((?i:please|try|consider|run|use|increase|restart|you (?:should|must|need to)) [^;!]+?)(?:[.;!] |[.;!]?$)`)

// In returns the advice of a message as a step, or nil. quote marks it as text of the server.
func In(message string, quote func(string) string) []string {
	found := request.FindStringSubmatch(message)
	if found == nil {
		return nil
	}
	return []string{"The server's own advice, which galeratop has not checked: " + quote(found[1])}
}
