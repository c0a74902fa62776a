package salvage

import (
	"fmt"
	"testing"
)

func TestALineAboutIDsIsActiveOnlyWithProof(t *testing.T) {
	for name, c := range map[string]struct {
		fit    Fit
		also   string
		active bool
	}{
		"all kept values fit":               {Fit{200, 200}, "+ticket 7100,302", true},
		"not tested":                        {Fit{}, "+ticket 7100,302", false},
		"one kept value does not fit":       {Fit{200, 199}, "+ticket 7100,302", false},
		"one lost value is another table's": {Fit{200, 200}, "+ticket 7100,7001", false},
		"another table has such an id too":  {Fit{200, 200}, "+team 302", false},
	} {
		s := newStory("person id+", "team id+", "ticket id+ assigned_to")
		for i := range 6 {
			s.lost(i, fmt.Sprint("+person ", 301+i), fmt.Sprintf("+ticket %d,%d", 7001+i, 301+i%3))
			if i == 2 {
				s.lost(9, c.also)
			}
		}
		s.Fits = map[string]Fit{"s.ticket.assigned_to > s.person.id": c.fit}
		p := NewStudy(&s.Saved).Propose(false)
		lines := 0
		for _, r := range p.Rules {
			lines += len(r.selectors)
		}
		if (lines == 1) != c.active || lines+p.questions() != 1 {
			t.Errorf("%s:\n%s", name, written(p.Write))
		}
	}
}
