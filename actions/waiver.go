package actions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Waiver lets the user override an unprovable precondition, such as that an unreachable member is dead, by typing a
// phrase. A precondition known to be false has none, except where the user may deliberately accept the risk.
type Waiver struct {
	Risk  string // what happens if the phrase is untrue
	Words string // exactly what has to be typed: "db3 is dead"
	Dead  bool   // it declares a member dead
	// Deliberate means the precondition is known to be false, so Risk applies regardless.
	Deliberate bool
}

// Waivers returns the waivers still needed to run a refused plan, in check order. It returns nil if the plan may run,
// or if a refusal cannot be overridden.
func (p *Plan) Waivers() []Waiver {
	if p.Refused != "" {
		return nil
	}
	var out []Waiver
	for _, c := range p.Checks {
		if c.Verdict == Met || c.Verdict == Waived {
			continue
		}
		if len(c.Waivers) == 0 {
			return nil
		}
		for _, w := range c.Waivers {
			if !p.declared(w.Words) && !slices.ContainsFunc(out, func(o Waiver) bool { return o.Words == w.Words }) {
				out = append(out, w)
			}
		}
	}
	return out
}

// Declare replans with phrases typed to override preconditions. Each must exactly match one the plan asks for, ignoring
// surrounding whitespace. They stay with the plan and are audited; a run is refused if one turns out to be false.
func Declare(s *model.Snapshot, session Session, p *Plan, words ...string) (*Plan, error) {
	next := *p
	next.Declared = slices.Clone(p.Declared)
	asked := p.Waivers()
	for _, text := range words {
		text = strings.TrimSpace(text)
		if !slices.ContainsFunc(asked, func(w Waiver) bool { return w.Words == text }) {
			return nil, fmt.Errorf("%q is not a valid answer here", model.Printable(text, 80))
		}
		next.Declared = append(next.Declared, text)
	}
	return Replan(s, session, &next), nil
}

func (p *Plan) declared(words string) bool { return slices.Contains(p.Declared, words) }

// Add appends a precondition, marking it Waived if all its phrases have been typed. It numbers those without a name.
func (p *Plan) Add(c Check) {
	if c.ID.Name == "" {
		c.ID.Number = 1
		for i := range p.Checks {
			c.ID.Number = max(c.ID.Number, p.Checks[i].ID.Number+1)
		}
	}
	missing := func(w Waiver) bool { return !p.declared(w.Words) }
	if c.Verdict != Met && len(c.Waivers) > 0 && !slices.ContainsFunc(c.Waivers, missing) {
		c.Verdict = Waived
	}
	p.Checks = append(p.Checks, c)
}

// Fixed confirms that the cause of a failed start has been dealt with. Only another start can prove it.
const Fixed = "fixed"
