package actiontest

import (
	"regexp"
	"strings"

	"github.com/galeratop/galeratop/actions"
)

// RefusedFor reports whether a plan is refused as described by want; see Matches. "" expects no refusal.
func RefusedFor(p *actions.Plan, want string) bool {
	if want == "" {
		return p.Refusal() == ""
	}
	return Matches(p.RefusalCode(), p.Refusal(), want)
}

// StoppedFor reports whether a run was stopped by the refusal that want describes; see Matches.
func StoppedFor(r actions.Result, want string) bool {
	return r.Stage == actions.Stopped && Matches(r.Code, r.Text, want)
}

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

// RefusalText renders a plan's refusal with its code, for failure messages.
func RefusalText(p *actions.Plan) string { return p.RefusalCode() + ": " + p.Refusal() }
