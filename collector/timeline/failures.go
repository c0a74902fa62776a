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

// reason is why a run ended badly.
type reason struct {
	topic    Topic
	cause    *errorlog.Cause
	text     string // a clause
	evidence []Quote
	lived    time.Duration // see errorlog.Reason
}

// key is the same for failures that are repeats of each other.
func (r *reason) key() string {
	if r.cause == nil && len(r.evidence) > 0 {
		return string(r.topic) + errorlog.Shape(r.evidence[0].Text)
	}
	return string(r.topic) + r.text
}

// topicOf says how a run ended badly, or returns "" if it did not.
func topicOf(run *errorlog.Run) Topic {
	troubled := len(run.Clues) > 0 || run.Signal.Cause != nil
	switch {
	case run.Failed():
		return TopicFailedStart
	case run.End == errorlog.EndCrashed, run.End == errorlog.EndAborted:
		return TopicCrash
	case run.End == errorlog.EndVanished:
		return TopicKilled
	case run.End == errorlog.Unended && !run.Joined && troubled:
		return TopicNotJoined
	}
	return ""
}

// explain finds the reasons of all runs that ended badly.
func (s *study) explain() {
	s.reason = map[*errorlog.Run]*reason{}
	others, byName := map[string][]errorlog.Event{}, map[string]*node{}
	for _, n := range s.nodes {
		name := cmp.Or(n.logged, n.name)
		byName[name], n.lines = n, map[lineAt]*event{}
		for _, e := range n.events {
			ofTransfer := e.Kind == errorlog.Requested || e.Kind == errorlog.TransferFailed
			if ofTransfer || (e.Kind != errorlog.Summary && errorlog.Explains(&e.Event)) {
				others[name], n.lines[lineAt{e.Number, e.Text}] = append(others[name], e.Event), e
			}
		}
	}
	for _, n := range s.nodes {
		from := 0
		for i, e := range n.events {
			if e.Kind != errorlog.Summary {
				continue
			}
			if topicOf(e.Run) != "" {
				found := errorlog.Explain(cmp.Or(n.logged, n.name), e.Run, others)
				s.ownKill(n, e.Run, n.events[i+1:], &found)
				s.reason[e.Run] = s.reasonOf(n, n.events[from:i+1], &found, byName)
			}
			from = i + 1
		}
	}
}

// reasonOf takes the events of a run, with its summary last.
func (s *study) reasonOf(n *node, run []*event, found *errorlog.Reason, byName map[string]*node) *reason {
	end := run[len(run)-1]
	r := &reason{topic: topicOf(end.Run), cause: found.Cause, lived: found.Lived}
	witness := cmp.Or(byName[found.Node], n)
	switch {
	case found.Line.Text != "":
		r.evidence = s.quoteFromFirst(witness, run, witness.eventOf(&found.Line, end))
	case !found.Found() && !end.Run.Joined:
		r.evidence = []Quote{s.quote(n, cmp.Or(firstError(run), end))}
	case end.Text != "":
		r.evidence = []Quote{s.quote(n, end)}
	}
	switch {
	case found.Cause != nil:
		r.text = found.Cause.Meaning
	case found.Found():
		r.text = "an error unknown to galeratop"
	default:
		r.text = "the log does not say why"
	}
	switch {
	case witness != n && witness.logged == end.Run.Donor:
		r.text = "on its donor " + witness.name + ": " + r.text
	case witness != n:
		r.text += ", says " + witness.name
	case end.Run.Signal.Cause != nil && end.Run.Signal.Cause == found.Cause: // the donor knows less
	case !end.Run.Joined && end.Run.Donor != "" && byName[end.Run.Donor] == nil && vague(found.Cause):
		r.text += "; the log of its donor " + end.Run.Donor + " may say more"
	}
	return r
}

func vague(c *errorlog.Cause) bool { return c == nil || c.Rank == errorlog.Vague }

type lineAt struct {
	number int
	text   string
}

// eventOf finds the event of a line. If that was not kept, the line is taken to be from the file with the run's end.
func (n *node) eventOf(l *errorlog.Line, end *event) *event {
	if e := n.lines[lineAt{l.Number, l.Text}]; e != nil {
		return e
	}
	return &event{Event: errorlog.Event{Line: *l}, file: end.file}
}

// failures has one conclusion for each node and reason, in the order in which they last occurred.
func (s *study) failures() (out []Conclusion) {
	for _, n := range s.nodes {
		var own []Conclusion
		var reasons []*reason
		var mended []time.Time
		index, lived := map[string]int{}, map[int][]time.Duration{}
		for _, e := range n.events {
			if e.State == "SYNCED" || e.Kind == errorlog.Summary && e.Run.Joined && e.Run.Whole {
				for i := range mended {
					mended[i] = cmp.Or(mended[i], e.At)
				}
			}
			r := s.reason[e.Run]
			if e.Kind != errorlog.Summary || r == nil || !s.wanted(e.At) {
				continue
			}
			i, seen := index[r.key()]
			if !seen {
				i, index[r.key()] = len(own), len(own)
				own = append(own, Conclusion{Topic: r.topic, Nodes: []string{n.name}, At: s.local(startOf(e))})
				reasons, mended = append(reasons, r), append(mended, time.Time{})
			}
			own[i].Count++
			lived[i] = append(lived[i], r.lived)
			own[i].Until, reasons[i], mended[i] = s.local(startOf(e)), r, time.Time{}
		}
		for i := range own {
			r := *reasons[i]
			r.text += errorlog.SameLimit(lived[i])
			s.wordFailure(&own[i], &r, mended[i])
		}
		out = append(out, own...)
	}
	slices.SortStableFunc(out, func(a, b Conclusion) int { return a.Until.Compare(b.Until) })
	return out
}

var failureVerbs = map[Topic]string{
	TopicFailedStart: "failed to start", TopicCrash: "went down", TopicKilled: "went down", TopicNotJoined: "had not joined",
}

func (s *study) wordFailure(c *Conclusion, r *reason, mended time.Time) {
	c.Level, c.Evidence = model.LevelCritical, r.evidence
	c.Text = fmt.Sprintf("%s %s %s: %s.", c.Nodes[0], failureVerbs[r.topic], s.when(c), r.text)
	switch { // A killed server logs no end, so the times are those of its last events.
	case r.topic == TopicKilled && c.Count == 1:
		c.Text = fmt.Sprintf("%s went down some time after %s: %s.", c.Nodes[0], s.stamp(c.At), r.text)
	case r.topic == TopicKilled:
		c.Text = fmt.Sprintf("%s went down %d times, first some time after %s and last some time after %s: %s.",
			c.Nodes[0], c.Count, s.stamp(c.At), s.stampAfter(c.Until, c.At), r.text)
	}
	c.setCause(r.cause)
	if !mended.IsZero() {
		c.Level = model.LevelWarning
		c.Text += " It was up again at " + s.stampAfter(mended, c.Until) + "."
		if r.topic == TopicNotJoined { // it only had to wait
			c.Level, c.Advice = model.LevelNotice, ""
		}
	}
}

// when says when, and how often.
func (s *study) when(c *Conclusion) string {
	if c.Count <= 1 {
		return "at " + s.stamp(c.At)
	}
	return fmt.Sprintf("%s from %s to %s", humanize.Count(c.Count, "time"), s.stamp(c.At), s.stampAfter(c.Until, c.At))
}

// stampAfter leaves out the date if it is that of a time just named.
func (s *study) stampAfter(at, named time.Time) string {
	if !at.IsZero() && s.local(at).Format(time.DateOnly) == s.local(named).Format(time.DateOnly) {
		return s.local(at).Format(time.TimeOnly)
	}
	return s.stamp(at)
}

// failedTransfers tells what donors logged of joiners whose own logs are not there to tell it.
func (s *study) failedTransfers() (out []Conclusion) {
	for _, n := range s.nodes {
		index := map[string]int{}
		var request, trouble *event
		for _, e := range n.events {
			byIt := e.Transfer != nil && e.Transfer.Donor.Name == n.logged
			switch {
			case e.Kind == errorlog.Requested && byIt:
				request, trouble = e, nil
			case request == nil:
			case e.explainsBetterThan(trouble):
				trouble = e
			case e.Kind == errorlog.TransferFailed && byIt && s.wanted(e.At) && !s.covers(request.Transfer.Joiner.Name, request.At):
				joiner := request.Transfer.Joiner.Name
				if _, seen := index[joiner]; !seen {
					index[joiner] = len(out)
					out = append(out, Conclusion{Topic: TopicTransfer, Level: model.LevelWarning, Nodes: []string{n.name}, At: s.local(request.At)})
				}
				s.addTransfer(&out[index[joiner]], n, request, cmp.Or(trouble, e))
			}
		}
	}
	return out
}

// explainsBetterThan reports whether the event is an error that says more than the best so far, which may be nil.
func (e *event) explainsBetterThan(best *event) bool {
	return e.Kind == errorlog.Trouble && errorlog.Explains(&e.Event) && (best == nil || vague(best.Cause) && !vague(e.Cause))
}

func (s *study) addTransfer(c *Conclusion, donor *node, request, trouble *event) {
	c.Count++
	c.Until, c.Evidence = s.local(request.At), []Quote{s.quote(donor, trouble)}
	c.setCause(nil)
	c.Text = fmt.Sprintf("A transfer from %s to %s failed %s", donor.name, request.Transfer.Joiner.Name, s.when(c))
	if cause := trouble.Cause; cause != nil && cause.Side == errorlog.JoinerDonor {
		c.Text += ": " + cause.Meaning
		c.setCause(cause)
	}
	c.Text += ". The joiner's log of that time is not here."
}

// covers reports whether the log of the member with that name goes over a moment.
func (s *study) covers(name string, at time.Time) bool {
	return slices.ContainsFunc(s.nodes, func(n *node) bool {
		return n.logged == name && !at.Before(n.first().Add(-sameMoment)) && !at.After(n.last().Add(sameMoment))
	})
}
