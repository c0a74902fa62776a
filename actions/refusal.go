package actions

// Refusal is a reason not to run a plan or one of its steps.
type Refusal struct {
	Code string // identifies the reason, whatever its wording: "last-member"
	Text string // for display
}

// Refusal codes that several kinds of action share.
const (
	CodeReadOnly       = "read-only"
	CodeNodeGone       = "node-gone"
	CodeUnreachable    = "unreachable"
	CodeBusy           = "busy"
	CodeUnknownAction  = "unknown-action"
	CodeStale          = "stale"
	CodeNothingToDo    = "nothing-to-do"
	CodeChangedByOther = "changed-by-other"
)

// NewRefusal returns a refusal with the given code and text.
func NewRefusal(code, text string) *Refusal { return &Refusal{Code: code, Text: text} }

// RefusedAs returns the check with its Code set, unless it is met.
func (c Check) RefusedAs(code string) Check {
	if c.Verdict != Met {
		c.Code = code
	}
	return c
}

// Reject refuses the plan, unless r is nil or Refused is already set.
func (p *Plan) Reject(r *Refusal) {
	if r != nil && p.Refused == "" {
		p.Refused, p.refusedCode = r.Text, r.Code
	}
}

// RefusalCode returns the code of the reason why the plan is refused. It is "" if the plan may run, but also if the
// reason has no code, so it must not decide whether to run.
func (p *Plan) RefusalCode() string {
	if p.Refused != "" {
		return p.refusedCode
	}
	for i := range p.Checks {
		if c := &p.Checks[i]; c.Verdict != Met && c.Verdict != Waived {
			return c.Code
		}
	}
	return ""
}
