package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// maxPatterns bounds the patterns that are quoted of a file, unless all is asked for.
const maxPatterns = 3

// warnings quotes the lines that are not on the timeline, by pattern.
func (s *study) warnings(entries []Entry) (out []Conclusion) {
	for _, n := range s.nodes {
		silent := !slices.ContainsFunc(entries, func(e Entry) bool { return e.Node == n.name })
		changes := errorlog.Changes(func(yield func(errorlog.Event) bool) {
			for _, e := range n.events {
				if !yield(e.Event) {
					return
				}
			}
		})
		for _, f := range n.files {
			patterns := s.patterns(f, changes, s.All || silent)
			if !s.All {
				patterns = patterns[:min(len(patterns), maxPatterns)]
			}
			slices.SortStableFunc(patterns, func(a, b errorlog.Pattern) int { return a.At.Compare(b.At) })
			for i := range patterns {
				out = append(out, s.wordPattern(n, f, &patterns[i]))
			}
		}
	}
	return out
}

// patterns returns those that are unusual or understood first, then the other frequent ones.
func (s *study) patterns(f *file, changes []time.Time, routineToo bool) []errorlog.Pattern {
	if f.tally == nil {
		return nil
	}
	f.tally.MarkRoutine(changes)
	var unusual, others []errorlog.Pattern
	for _, p := range f.tally.Patterns(s.since, cmp.Or(s.until, s.Now, f.last)) {
		switch {
		case errorlog.Explains(&errorlog.Event{Line: p.Line, Cause: p.Cause}): // it is on the timeline
		case !routineToo && (p.Routine || p.Level == errorlog.Error): // such an error follows from another
		case p.Unusual, p.Hint() != "":
			unusual = append(unusual, p)
		default:
			others = append(others, p)
		}
	}
	return append(unusual, others...)
}

func (s *study) wordPattern(n *node, f *file, p *errorlog.Pattern) Conclusion {
	c := Conclusion{Topic: TopicWarnings, Level: model.LevelNotice, Nodes: []string{n.name}, Count: p.Count}
	c.At = s.local(p.At)
	c.Evidence = []Quote{s.quote(n, &event{Event: errorlog.Event{Line: p.Line}, file: f})}
	c.Text = fmt.Sprintf("%s logged %s like this, last at %s", n.name, humanize.Count(p.Count, "line"), s.stamp(p.At))
	if hint := p.Hint(); hint != "" {
		c.Text += ": " + hint
	}
	c.Text += "."
	if p.Unusual {
		c.Text += " That is new in this log, or much more frequent than before."
	}
	return c
}

// withoutEntries is what stands in the place of an empty timeline.
func (a *Account) withoutEntries() string {
	if slices.ContainsFunc(a.Conclusions, func(c Conclusion) bool { return c.Topic == TopicWarnings }) {
		return "Only warnings in this period: see below."
	}
	return "No events in this period."
}
