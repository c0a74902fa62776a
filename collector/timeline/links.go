package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

const (
	// A member that is silent for longer than any usual evs.suspect_timeout, and stays a member, is heard through a relay.
	// Where the link came back, or both ends have logged its loss, the peer was alive, and relayedBriefly is enough.
	relayedSurely, relayedBriefly = 35 * time.Second, 10 * time.Second
	// A connection that is lost and made again so often within breakSpan keeps breaking.
	manyBreaks, breakSpan = 3, 2 * time.Minute
)

// linkBreak is a broken link with both of its ends.
type linkBreak struct {
	errorlog.BrokenLink
	node, peer string
	lasted     time.Duration
	quote      Quote
}

func (b *linkBreak) pair() [2]string {
	if humanize.CompareNatural(b.node, b.peer) > 0 {
		return [2]string{b.peer, b.node}
	}
	return [2]string{b.node, b.peer}
}

// links tells which members had no direct connection, and whose connection kept breaking.
func (l *lineage) links() (out []Conclusion) {
	var all []linkBreak
	for _, n := range l.nodes {
		all = append(all, l.breaksOf(n)...)
	}
	slices.SortStableFunc(all, func(a, b linkBreak) int { return a.At.Compare(b.At) })
	for len(all) > 0 {
		pair := all[0].pair()
		isOther := func(b linkBreak) bool { return b.pair() != pair }
		breaks := slices.DeleteFunc(slices.Clone(all), isOther)
		all = slices.DeleteFunc(all, func(b linkBreak) bool { return !isOther(b) })
		found := slices.Concat(l.relayed(breaks), l.breaking(breaks))
		if len(found) == 0 {
			found = l.unanswered(breaks[len(breaks)-1])
		}
		out = append(out, found...)
	}
	if shared := sharedEnd(out); shared != "" {
		out[len(out)-1].Advice += " All of these links end at " + shared + ", so begin with its host."
	}
	return out
}

// sharedEnd returns the node that several links have in common, or "".
func sharedEnd(links []Conclusion) string {
	if len(links) == 0 {
		return ""
	}
	shared := slices.DeleteFunc(slices.Clone(links[0].Nodes), func(name string) bool {
		return slices.ContainsFunc(links, func(c Conclusion) bool { return !slices.Contains(c.Nodes, name) })
	})
	if len(shared) != 1 {
		return ""
	}
	return shared[0]
}

func (l *lineage) breaksOf(n *node) (all []linkBreak) {
	for _, e := range n.events {
		if e.Kind != errorlog.Summary {
			continue
		}
		end := e.Run.Last
		if e.Run.End == errorlog.Unended {
			end = e.file.last
		}
		if e.Run.End == errorlog.Unended && slices.Contains(l.Running, n.name) {
			end = cmp.Or(l.Now, end)
		}
		for _, link := range e.Run.Links {
			until := cmp.Or(link.Until, end)
			if l.wanted(until) && (l.until.IsZero() || link.At.Before(l.until)) {
				at := &event{Event: errorlog.Event{Line: link.Line}, file: e.file}
				all = append(all, linkBreak{link, n.name, l.peerName(&link), until.Sub(link.At), l.quote(n, at)})
			}
		}
	}
	return all
}

// peerName looks through all Primary views, since one without quorum has no names.
func (l *lineage) peerName(link *errorlog.BrokenLink) string {
	for _, v := range l.Views {
		for _, m := range v.Members {
			named := m.Name != "" && m.Name != "unspecified"
			if named && link.Peer.UUID != "" && strings.HasPrefix(m.UUID, link.Peer.UUID) {
				return m.Name
			}
		}
	}
	return link.Address[strings.LastIndexByte(link.Address, '/')+1:]
}

func (s *study) relayed(breaks []linkBreak) []Conclusion {
	long := slices.DeleteFunc(slices.Clone(breaks), func(b linkBreak) bool {
		mutual := slices.ContainsFunc(breaks, func(o linkBreak) bool {
			return o.node != b.node && o.At.Sub(b.At).Abs() < relayedBriefly && o.lasted >= relayedBriefly
		})
		return b.lasted < relayedSurely && (b.lasted < relayedBriefly || (!b.Healed && !mutual))
	})
	if len(long) == 0 {
		return nil
	}
	c, last := s.aboutLink(long, "link-down"), long[len(long)-1]
	c.Text = "The link between " + humanize.And(c.Nodes) + " went down " + s.when(&c) + ". Both stayed members, so " +
		"another node relayed their messages, and stopping that node could have split the cluster. "
	switch {
	case last.Healed:
		c.Level, c.Text = model.LevelNotice, c.Text+"It came back at "+s.stampAfter(last.Until, last.At)+"."
	case last.Until.IsZero():
		c.Text += "The logs do not show it coming back."
	default:
		c.Text += "At " + s.stampAfter(last.Until, last.At) + " they lost contact altogether."
	}
	return []Conclusion{c}
}

func (s *study) breaking(breaks []linkBreak) []Conclusion {
	often := slices.DeleteFunc(slices.Clone(breaks), func(b linkBreak) bool {
		near := slices.DeleteFunc(slices.Clone(breaks), func(o linkBreak) bool {
			return o.node != b.node || !o.Healed || o.At.Sub(b.At).Abs() > breakSpan
		})
		return len(near) < manyBreaks
	})
	if len(often) == 0 {
		return nil
	}
	c := s.aboutLink(often, "link-breaks")
	c.Text = "The connection between " + humanize.And(c.Nodes) + " was lost and made again " + s.when(&c) + "."
	c.Rivals = []model.Rival{
		{Cause: "the link loses packets, or only large ones", Check: "ping -M do -s 1472 fails between the hosts"},
		{Cause: "one of the servers stalls", Check: `its log has "last inactive check more than"`},
	}
	c.Grade = model.GradeOf(c.Rivals)
	return []Conclusion{c}
}

// unanswered is for a log that ends while a peer does not answer, too soon to tell whether it stays a member.
func (s *study) unanswered(b linkBreak) []Conclusion {
	if b.Timeouts < manyBreaks || !b.Until.IsZero() {
		return nil
	}
	c := s.aboutLink([]linkBreak{b}, "link-down")
	c.Text = b.node + " could not reach " + b.peer + " " + s.when(&c) + ": " + humanize.Count(b.Timeouts, "attempt") +
		" timed out."
	c.Rivals = []model.Rival{
		{Cause: "a firewall or the network drops the packets", Check: "other members reach it"},
		{Cause: "its host is down, or its server hangs", Check: "no member reaches it"},
	}
	c.Grade = model.GradeOf(c.Rivals)
	return []Conclusion{c}
}

// aboutLink counts by the end that has logged the first break, and quotes both.
func (s *study) aboutLink(breaks []linkBreak, cause string) Conclusion {
	first, pair := breaks[0], breaks[0].pair()
	c := Conclusion{
		Topic: TopicLink, Level: model.LevelWarning, Nodes: pair[:], At: s.local(first.At), Cause: cause,
		Grade: model.GradeShown, Evidence: []Quote{first.quote},
		Advice: "Check firewalls, routes and the MTU between the two hosts, for the group port in both directions.",
	}
	for _, b := range breaks {
		if b.node == first.node {
			c.Count, c.Until = c.Count+1, s.local(b.At)
		} else if len(c.Evidence) == 1 {
			c.Evidence = append(c.Evidence, b.quote)
		}
	}
	return c
}
