package timeline

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
)

// isExcerpt reports whether the node's log is a file that shows no start.
func (n *node) isExcerpt() bool {
	whole := func(e *event) bool { return e.Kind == errorlog.Summary && e.Run.Whole }
	return !n.files[0].source.Fetched && !slices.ContainsFunc(n.events, whole)
}

// looseErrors has a conclusion for each node whose errors are in none of those told. People cut a log down to its
// errors, so it may show neither a start nor an end.
func (s *study) looseErrors(told []Conclusion) (out []Conclusion) {
	for _, n := range s.nodes {
		tells := func(c Conclusion) bool {
			quoted := slices.ContainsFunc(c.Evidence, func(q Quote) bool { return q.Node == n.name })
			return c.Topic != TopicKilled && (quoted || slices.Contains(c.Nodes, n.name))
		}
		if n.files[0].source.Fetched || slices.ContainsFunc(told, tells) {
			continue
		}
		out = append(out, s.looseError(n)...)
	}
	return out
}

// looseError tells the error that explains most, of those that the node has not got past.
func (s *study) looseError(n *node) []Conclusion {
	events := s.looseEvents(n)
	steps := slices.DeleteFunc(slices.Clone(events), func(e *event) bool { return !e.Succeeded() && e.Kind != errorlog.Requested })
	stepPast := func(e *event) *event {
		clue := errorlog.Clue{Line: e.Line, Cause: e.Cause}
		return firstOf(steps, func(step *event) bool { return step.file == e.file && step.Overcomes(clue) })
	}
	open := slices.DeleteFunc(slices.Clone(events), func(e *event) bool { return stepPast(e) != nil })
	if e := cmp.Or(bestClue(open), firstError(open)); e != nil {
		return []Conclusion{s.wordError(n, e)}
	}
	var out []Conclusion
	if len(s.nodes) == 1 {
		out = s.cutOff(n)
	}
	if e := cmp.Or(bestClue(events), firstError(events)); e != nil {
		if step := stepPast(e); step != nil && step.Succeeded() {
			out = append(out, s.wordHarmless(n, e, step))
		}
	}
	return out
}

func (s *study) wordHarmless(n *node, e, success *event) Conclusion {
	c := Conclusion{Topic: TopicError, Level: model.LevelNotice, Nodes: []string{n.name}, At: s.local(e.At)}
	c.Text = n.name + " logged an error " + s.when(&c) + ", but its SST completed."
	c.Evidence = []Quote{s.quote(n, e), s.quote(n, success)}
	return c
}

// cutOff tells of a log that ends outside the Primary Component, which takes no error.
func (s *study) cutOff(n *node) []Conclusion {
	if len(n.events) == 0 {
		return nil
	}
	run := n.events[len(n.events)-1].Run
	if run == nil || !run.CutOff || run.End != errorlog.Unended {
		return nil
	}
	c := Conclusion{Topic: TopicNotJoined, Level: model.LevelWarning, Nodes: []string{n.name}}
	c.Text = "The log of " + n.name + " ends outside the Primary Component."
	c.setCause(errorlog.CauseByID(model.CauseAlone))
	return []Conclusion{c}
}

// looseEvents returns the events of the period without those that a start, shown in full, has overcome.
func (s *study) looseEvents(n *node) (events []*event) {
	starting := false
	for _, e := range n.events {
		starting = starting || e.Kind == errorlog.Started
		if starting && (e.State == "SYNCED" || e.Kind == errorlog.Ready) {
			events, starting = nil, false
		}
		if e.Kind != errorlog.Summary && s.wanted(e.At) {
			events = append(events, e)
		}
	}
	return s.withoutToldTransfers(events)
}

// withoutToldTransfers leaves out the errors of failed transfers of which the joiner's own log tells.
func (s *study) withoutToldTransfers(events []*event) []*event {
	var failures []time.Time
	told := false
	for _, e := range events {
		if e.Kind == errorlog.Requested {
			told = s.failedStart(e.Transfer.Joiner.Name, e.At)
		}
		if e.Kind == errorlog.TransferFailed && told {
			failures = append(failures, e.At)
		}
	}
	return slices.DeleteFunc(events, func(e *event) bool {
		isError := e.Kind == errorlog.Trouble || e.Kind == errorlog.TransferFailed
		ofTransfer := e.Cause == nil || e.Cause.Side == errorlog.JoinerDonor
		near := func(at time.Time) bool { return at.Sub(e.At).Abs() <= errorlog.Aftermath }
		return isError && ofTransfer && slices.ContainsFunc(failures, near)
	})
}

// failedStart reports whether a member's start of that moment is told as failed.
func (s *study) failedStart(name string, at time.Time) bool {
	for run := range s.reason {
		during := at.After(run.Start.At.Add(-sameMoment)) && at.Before(run.Last.Add(sameMoment))
		if run.Name == name && !run.Joined && during {
			return true
		}
	}
	return false
}

// bestClue returns the event that explains most, or nil.
func bestClue(events []*event) *event {
	var run errorlog.Run
	for _, e := range events {
		run.Clues = append(run.Clues, errorlog.Clue{Line: e.Line, Cause: e.Cause})
	}
	found := errorlog.Explain("", &run, nil)
	return firstOf(events, func(e *event) bool { return found.Found() && e.Line == found.Line })
}

// firstError is for when all errors are consequences: the first is nearest to the cause. It may return nil.
func firstError(events []*event) *event {
	return firstOf(events, func(e *event) bool {
		worded := len(errorlog.Shape(e.Text)) > len("FATAL ERROR ") // and not a frame around an error
		return e.Kind == errorlog.TransferFailed || (e.Kind == errorlog.Trouble && e.Level == errorlog.Error && worded)
	})
}

// quoteFromFirst quotes a clue, and before it the first error of that moment: that may name the table or the file.
func (s *study) quoteFromFirst(n *node, events []*event, clue *event) []Quote {
	first := firstOf(events[:max(slices.Index(events, clue), 0)], func(e *event) bool {
		isError := e.Kind == errorlog.Trouble && e.Level == errorlog.Error
		return isError && clue.At.Sub(e.At) <= sameMoment && s.matters(n, e)
	})
	if first == nil {
		return []Quote{s.quote(n, clue)}
	}
	return []Quote{s.quote(n, first), s.quote(n, clue)}
}

func firstOf(events []*event, fits func(*event) bool) *event {
	if i := slices.IndexFunc(events, fits); i >= 0 {
		return events[i]
	}
	return nil
}

func (s *study) wordError(n *node, e *event) Conclusion {
	c := Conclusion{Topic: TopicError, Level: model.LevelWarning, Nodes: []string{n.name}, At: s.local(e.At)}
	c.setCause(e.Cause)
	c.Evidence = s.quoteFromFirst(n, n.events, e)
	meaning := cmp.Or((&errorlog.Pattern{Line: e.Line}).Hint(), "galeratop does not know its cause")
	if e.Cause != nil {
		meaning = e.Cause.Meaning
	}
	c.Text = n.name + " logged an error " + s.when(&c) + ": " + meaning + "."
	later := n.events[slices.Index(n.events, e):]
	if synced := firstOf(later, func(e *event) bool { return e.State == "SYNCED" }); synced != nil {
		c.Level, c.Advice = model.LevelNotice, ""
		c.Text += " It was Synced after that."
	}
	return c
}
