package timeline

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// votes tells who was voted out, and counts the votes that no log shows a loser of.
func (s *study) votes() (out []Conclusion) {
	lost := map[history.Position]bool{}
	var held []*event
	for _, n := range s.nodes {
		c := Conclusion{Topic: TopicVote, Level: model.LevelCritical, Nodes: []string{n.name}}
		var vote history.Position
		var failure *event
		left := false
		for _, e := range n.events {
			switch {
			case e.Kind == errorlog.Started:
				vote, failure, left = history.Position{}, nil, false
			case e.Kind == errorlog.Voted:
				vote, held = e.Position, append(held, e)
			case e.Kind == errorlog.Trouble && e.Level == errorlog.Error && (failure == nil || e.At.Sub(failure.At) > sameMoment):
				failure = e
			case e.Kind == errorlog.Outvoted && !left && s.wanted(e.At):
				left, lost[vote] = true, true
				s.addVote(&c, n, e, failure, vote)
			}
		}
		if c.Count > 0 {
			out = append(out, c)
		}
	}
	return append(out, s.otherVotes(held, lost)...)
}

func (s *study) addVote(c *Conclusion, n *node, exit, failure *event, vote history.Position) {
	c.Count++
	c.At, c.Until, c.Evidence = cmp.Or(c.At, s.local(exit.At)), s.local(exit.At), []Quote{s.quote(n, exit)}
	if failure != nil && exit.At.Sub(failure.At) < time.Minute {
		c.Evidence = slices.Insert(c.Evidence, 0, s.quote(n, failure))
	}
	c.Text = fmt.Sprintf("%s was voted out %s: a write-set had a different result there than on the others.", n.name,
		s.when(c))
	if vote.Known() {
		c.Seqno = &vote.Seqno
	}
	c.setCause(errorlog.CauseByID(model.CauseOutvoted))
}

func (s *study) otherVotes(held []*event, lost map[history.Position]bool) []Conclusion {
	slices.SortStableFunc(held, func(a, b *event) int { return a.At.Compare(b.At) })
	c, differ := Conclusion{Topic: TopicVote, Level: model.LevelNotice}, s.differentVotes(held, lost)
	for _, e := range held {
		if !lost[e.Position] && s.wanted(e.At) {
			lost[e.Position] = true
			c.Count++
			c.At, c.Until = cmp.Or(c.At, s.local(e.At)), s.local(e.At)
		}
	}
	if c.Count == 0 {
		return nil
	}
	if differ != nil {
		c.Level, c.Text = model.LevelWarning, "The members voted on a failed write-set "+s.when(&c)+
			", and their errors differ. Those in the minority leave the cluster."
		c.Evidence = differ
		c.Advice = "Compare the errors. If only their words differ, so do lc_messages or the versions of the nodes."
		return []Conclusion{c}
	}
	c.Text = "The group voted on a failed write-set " + s.when(&c) + ". None of these logs shows its node losing. " +
		"A statement that fails on all nodes alike causes such a vote, and is harmless."
	return []Conclusion{c}
}

// ballot matches a write-set with the hash of the error that a member votes with.
var ballot = regexp.MustCompile(`initiates vote on [0-9a-f:-]+,[0-9a-f]+`)

// differentVotes returns two votes on one write-set that differ, or nil.
func (s *study) differentVotes(held []*event, decided map[history.Position]bool) []Quote {
	first := map[history.Position]*event{}
	for _, e := range held {
		if decided[e.Position] || !s.wanted(e.At) || !ballot.MatchString(e.Text) {
			continue
		}
		if first[e.Position] == nil {
			first[e.Position] = e
		}
		if other := first[e.Position]; ballot.FindString(other.Text) != ballot.FindString(e.Text) {
			return []Quote{s.quote(s.nodeOf(other), other), s.quote(s.nodeOf(e), e)}
		}
	}
	return nil
}

func (s *study) nodeOf(e *event) *node {
	return s.nodes[slices.IndexFunc(s.nodes, func(n *node) bool { return slices.Contains(n.events, e) })]
}
