// Package reasontest compares the reasons of refusals and verdicts, also in packages below actions.
package reasontest

import (
	"regexp"
	"strings"
)

// Matches compares a reason with want, which is a code, optionally followed by a colon and facts that the text must
// contain in that order: "behind: db1 1000 db3 1002".
func Matches(code, text, want string) bool {
	wantCode, facts, _ := strings.Cut(want, ":")
	for fact := range strings.FieldsSeq(facts) {
		// A number must match whole: 1 is not in db1 or 16.
		pattern := regexp.QuoteMeta(fact)
		if strings.Trim(fact, "0123456789") == "" {
			pattern = `\b` + fact + `(\D|$)`
		}
		at := regexp.MustCompile(pattern).FindStringIndex(text)
		if at == nil {
			return false
		}
		text = text[at[0]+len(fact):]
	}
	return code == wantCode
}
