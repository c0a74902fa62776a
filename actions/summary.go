package actions

import (
	"cmp"
	"fmt"

	"github.com/galeratop/galeratop/internal/humanize"
)

// summarizer is a plan's subject that has its own words for the result of several steps.
type summarizer interface {
	Summary(p *Plan, steps []Progress) string
}

// summary describes which steps were done and which were not. It ends with the run's note.
func summary(p *Plan, steps []Progress, stopped, note string) string {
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
	own, hasOwn := p.Subject.(summarizer)
	complete := count[Done] == total && stopped == ""
	switch {
	case total == 1 && note == "":
		return last
	case total == 0:
		return humanize.Join(stopped, note)
	case total == 1:
		return humanize.Join(last, note)
	case hasOwn:
		return humanize.Join(own.Summary(p, steps), stopped, note)
	case complete && p.OnHost(): // the other steps have only prepared the last
		return humanize.Join(last, note)
	case complete:
		return humanize.Sentence(cmp.Or(note, fmt.Sprintf("All %d steps took effect.", total)))
	}
	return humanize.Join(tally(count, total), stopped, note)
}

// tally counts the steps by their stage.
func tally(count [Wrong + 1]int, total int) string {
	var parts []string
	for _, part := range []struct {
		stage     Stage
		one, many string
	}{
		{Done, "is done", "are done"},
		{NotYet, "is not confirmed yet", "are not confirmed yet"},
		{Stopped, "was not run", "were not run"},
		{Wrong, "failed", "failed"},
	} {
		if n := count[part.stage]; n > 0 {
			parts = append(parts, humanize.Number(n, part.one, part.many))
		}
	}
	return fmt.Sprintf("Of %d steps, %s.", total, humanize.And(parts))
}
