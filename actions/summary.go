package actions

import (
	"fmt"
	"strings"
)

// summarizer is a plan's subject that has its own words for the result of several steps.
type summarizer interface {
	Summary(p *Plan, steps []Progress) string
}

// summary describes which steps were done and which were not.
func summary(p *Plan, steps []Progress, stopped string) string {
	var count [Wrong + 1]int
	total, last := 0, ""
	for i, s := range steps {
		if p.Steps[i].Target < 0 && s.Stage != Wrong {
			continue
		}
		total++
		count[s.Stage]++
		last = s.Text
	}
	if total == 1 {
		return last
	}
	if own, can := p.Subject.(summarizer); can {
		return strings.TrimSuffix(own.Summary(p, steps)+": "+stopped, ": ")
	}
	var parts []string
	for _, part := range []struct {
		stage Stage
		words string
	}{
		{Done, "%d done"},
		{NotYet, "%d not confirmed yet"},
		{Stopped, "%d not run"},
		{Wrong, "%d failed"},
	} {
		if n := count[part.stage]; n > 0 {
			parts = append(parts, fmt.Sprintf(part.words, n))
		}
	}
	text := strings.Join(parts, ", ") + fmt.Sprintf(" of %d", total)
	if stopped != "" {
		text += ": " + stopped
	} else if p.OnHost() && count[Done] == total { // the others have only prepared it
		text += ": " + last
	}
	return text
}
