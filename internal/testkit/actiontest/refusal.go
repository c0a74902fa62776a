package actiontest

import (
	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/testkit/reasontest"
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

// RefusalText renders a plan's refusal with its code, for failure messages.
func RefusalText(p *actions.Plan) string { return p.RefusalCode() + ": " + p.Refusal() }

// Matches is reasontest.Matches.
func Matches(code, text, want string) bool { return reasontest.Matches(code, text, want) }
