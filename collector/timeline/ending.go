package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

const compareFirst = "bootstrap the one where --wsrep-recover finds the highest position. galeratop recover does that."

// ending says how the logs leave the cluster, and whom to bootstrap. It names a node only if that was alone in the last
// Primary view of the only history: then no other can have more.
func (l *lineage) ending(partings []Conclusion) []Conclusion {
	c := Conclusion{Topic: TopicEnd, Level: model.LevelNotice}
	last := l.lastGroup()
	var serving []string
	for _, n := range l.Nodes {
		if n.Serves() {
			serving = append(serving, n.Label)
		}
	}
	switch {
	case l.cut:
		c.Text = "The logs continue after this period, so no bootstrap node is recommended."
	case len(l.Running) > 0:
		c.Nodes, c.Level = l.Running, model.LevelOK
		c.Text = fmt.Sprintf("%s %s in a Primary Component now: bootstrap nothing.", humanize.And(c.Nodes), humanize.Agree(len(c.Nodes), "is", "are"))
	case last == nil:
		c.Text = "The logs do not show who left last."
	case len(serving) > 0:
		c.Nodes = serving
		c.Text = fmt.Sprintf("The logs end with %s in a Primary Component: still running, or killed.", humanize.And(serving))
		if !l.tooShort() {
			c.Advice = "Bootstrap nothing while a node is Primary. If all are down, " + compareFirst
		}
	case l.tooShort():
		c.Text = "An excerpt does not show who left last. That requires the logs of all nodes, up to the end."
	default:
		l.tellLast(&c, last, slices.ContainsFunc(partings, l.lasts))
	}
	return []Conclusion{c}
}

// tooShort reports whether excerpts forbid advice on a bootstrap. Rotated logs show no start either, so they count if
// those of all members are there.
func (l *lineage) tooShort() bool {
	return slices.ContainsFunc(l.nodes, (*node).isExcerpt) && (len(l.nodes) == 1 || l.absent() != "")
}

// lasts reports whether the nodes have not all been in one group since a parting.
func (l *lineage) lasts(c Conclusion) bool {
	if c.Level < model.LevelCritical && c.Topic != TopicNewHistory {
		return false
	}
	seen := 0
	for _, n := range l.Nodes {
		seen += min(len(n.Stays), 1)
	}
	return !slices.ContainsFunc(l.Views, func(g *history.View) bool {
		return g.Began().After(c.At) && len(nodesIn(g)) > 1 && len(nodesIn(g)) == seen
	})
}

// lastGroup returns the furthest group of the history that was last in use. Seqnos decide, since clocks may differ.
func (l *lineage) lastGroup() (last *history.View) {
	var latest *history.Stay
	for _, n := range l.Nodes {
		if s := n.Last(); s != nil && (latest == nil || s.Until.After(latest.Until)) {
			latest = s
		}
	}
	for _, g := range l.Views {
		if latest != nil && g.UUID == latest.UUID && len(g.Stays) > 0 {
			last = g
		}
	}
	for last != nil && last.Next != nil {
		last = last.Next
	}
	return last
}

func (l *lineage) tellLast(c *Conclusion, last *history.View, parted bool) {
	s := slices.MaxFunc(last.Stays, func(a, b *history.Stay) int { return a.Until.Compare(b.Until) })
	c.Level, c.Nodes, c.At = model.LevelWarning, nodesIn(last), l.local(s.Until)
	c.Text = fmt.Sprintf("The last Primary view (%s) ended at %s.", title(last), l.stamp(s.Until))
	doubt := l.doubtAbout(s)
	switch {
	case parted:
		c.Advice = "There is more than one history, so the last need not be the one to keep. Save the data of all nodes, then choose."
	case last.Size > len(c.Nodes):
		c.Text += " Not all of its members' logs show that: the others may have continued."
		c.Advice = "If all nodes are down, " + compareFirst
	case last.Size > 1:
		c.Text += " Its members left together, and the logs do not prove which is most advanced."
		c.Advice = "If none is Primary now, " + compareFirst
	case doubt != "":
		c.Text += " But " + doubt + "."
		c.Advice = "If all nodes are down, " + compareFirst
	default:
		c.Topic, c.Seqno = TopicLeftLast, &last.End
		c.Text = fmt.Sprintf("%s left last, at %s, at seqno %d or later.", s.Node.Label, l.stamp(s.Until), last.End)
		c.Advice = "If all nodes are down and none has been Primary since these logs end, bootstrap " + s.Node.Label + "."
		if absent := l.absent(); absent != "" {
			c.Advice += " Make sure of that for " + absent + ", whose log is not here."
		}
	}
}

// doubtAbout says what speaks against bootstrapping the node that was last, or returns "".
func (l *lineage) doubtAbout(s *history.Stay) string {
	for _, n := range l.nodes {
		for i, e := range n.events {
			since := n == l.nodeOf(s) && i > s.Began
			switch {
			case n != l.nodeOf(s) && e.givesOwnPositionIn(s) && e.Position.Seqno > s.View.End:
				return fmt.Sprintf("%s has been at seqno %d, which is higher", n.name, e.Position.Seqno)
			case since && (e.Kind == errorlog.Outvoted || e.Kind == errorlog.Behind || e.Kind == errorlog.ReceivedSST):
				return n.name + " has since left as inconsistent, or found a group that was ahead of it"
			case e.Kind == errorlog.Shifted && e.State == "PRIMARY" && e.Position.Seqno > s.View.End:
				return fmt.Sprintf("%s has seen a group at seqno %d, which is higher", n.name, e.Position.Seqno)
			}
		}
	}
	return ""
}

// givesOwnPositionIn reports whether the event tells where the node's data is in the history of a stay.
func (e *event) givesOwnPositionIn(s *history.Stay) bool {
	own := e.Kind == errorlog.Recovered || e.Kind == errorlog.Positioned
	return own && e.Position.Known() && e.Position.UUID == s.UUID
}

// clocks compares the times at which two nodes logged the same views.
func (l *lineage) clocks() (out []Conclusion) {
	const tolerated = 20 * time.Second
	for i, n := range l.nodes {
		for _, o := range l.nodes[:i] {
			skew, known := l.skew(n, o)
			if known && skew.Abs() > tolerated {
				way := "ahead of"
				if skew < 0 {
					way = "behind"
				}
				out = append(out, Conclusion{
					Topic: TopicClock, Level: model.LevelWarning, Nodes: []string{n.name, o.name},
					Text: fmt.Sprintf("The times of %s are %s %s those of %s, so the order of rows is wrong between them.",
						n.name, humanize.Span(skew.Abs().Round(time.Second)), way, o.name),
					Advice: "If a log has no zone, give it: --zone FILE=+02:00.",
				})
			}
			if known {
				break
			}
		}
	}
	return out
}

// skew is the least difference, since a busy node logs a view late. A joiner does so after its transfer, and is left out.
func (l *lineage) skew(a, b *node) (skew time.Duration, known bool) {
	for _, g := range l.Views {
		for _, x := range g.Stays {
			for _, y := range g.Stays {
				if l.nodeOf(x) != a || l.nodeOf(y) != b || !x.Carried || !y.Carried {
					continue
				}
				if d := x.At.Sub(y.At); !known || d.Abs() < skew.Abs() {
					skew, known = d, true
				}
			}
		}
	}
	return skew, known
}

// gaps tells what the logs do not cover.
func (s *study) gaps(absent string) (out []Conclusion) {
	add := func(format string, args ...any) {
		out = append(out, Conclusion{Topic: TopicGap, Level: model.LevelNotice, Text: fmt.Sprintf(format, args...)})
	}
	for _, text := range s.Missing {
		add("%s", model.Printable(text, 600))
	}
	if absent != "" && len(s.Missing) == 0 {
		add("There is no log of %s.", absent)
	}
	var unnamed, zoneless []string
	for _, n := range s.nodes {
		for _, f := range n.files {
			switch {
			case f.first.Before(s.since):
			case f.dropped > 0:
				add("%s has too many events: the %d before %s are left out. --until shows them.", f.name, f.dropped, s.stamp(f.first))
			case f.source.Truncated:
				add("The log of %s was not fetched before %s.", n.name, s.stamp(f.first))
			}
		}
		if n.logged == "" {
			unnamed = append(unnamed, n.name)
		}
		if slices.ContainsFunc(n.files, func(f *file) bool { return f.zoneless && !f.source.ZoneKnown }) {
			zoneless = append(zoneless, n.name)
		}
	}
	if len(unnamed) > 0 {
		add("Named after their files, since the logs give no name of their own: %s. NAME=FILE sets a file's node.",
			strings.Join(unnamed, ", "))
	}
	if len(zoneless) > 0 && len(zoneless) < len(s.nodes) {
		add("The times of %s have no zone, and are read as %s. --zone overrides this.", humanize.Some(zoneless),
			zoneName(cmp.Or(s.named(zoneless[0]), s.nodes[0]).files[0].source.Zone, s.nodes[0].last()))
	}
	return out
}
