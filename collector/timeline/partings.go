package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
)

// partings tells whether and when histories parted.
func (l *lineage) partings() (out []Conclusion) {
	forks, doubts := l.Forks()
	for _, f := range forks {
		out = append(out, l.tellFork(f))
	}
	out = slices.Concat(out, l.ownWords(len(forks) > 0), l.newHistories())
	slices.SortStableFunc(out, func(a, b Conclusion) int { return a.At.Compare(b.At) })
	if len(out) > 0 { // even before the period: its effect lasts
		return out
	}
	return []Conclusion{l.noParting(doubts)}
}

var writeWords = [...]string{
	history.WroteNothing: "wrote nothing", history.MayHaveWritten: "may have written", history.Wrote: "wrote",
}

func (l *lineage) tellFork(f history.Fork) Conclusion {
	if f.A.Began().After(f.B.Began()) {
		f.A, f.B = f.B, f.A
	}
	first, second := f.A.WroteFrom(f.Seqno), f.B.WroteFrom(f.Seqno)
	c := Conclusion{Topic: TopicTwoGroups, Level: model.LevelCritical, At: l.local(f.B.Began()), Seqno: &f.Seqno}
	head := "There were two Primary Components"
	lostWrite := f.A.Seqno < f.B.Seqno && f.A.End >= f.Seqno // the second began from an older position
	switch {
	case first == history.Wrote && second == history.Wrote, lostWrite:
		c.Topic, head = TopicParted, "Histories parted"
	case first == history.WroteNothing || second == history.WroteNothing:
		c.Level = model.LevelWarning
	}
	c.Text = fmt.Sprintf("%s at %s, from seqno %d on: one side (%s) %s, the other (%s) %s.",
		head, l.stamp(c.At), f.Seqno, earlierSide(f), writeWords[first], title(f.B), writeWords[second])
	c.laterSide = nodesIn(f.B)
	for _, g := range []*history.View{f.A, f.B} {
		c.Nodes = append(c.Nodes, nodesIn(g)...)
		witness := l.nodeOf(g.Witness)
		q := l.quote(witness, witness.events[g.Witness.Index])
		q.Text = "Primary" + atSeqno(g.Position) + ": " + members(&g.Membership)
		c.Evidence = append(c.Evidence, q)
	}
	slices.SortFunc(c.Nodes, humanize.CompareNatural)
	c.Nodes = slices.Compact(c.Nodes)
	yielded, how := l.aftermath(f)
	c.Text += how
	c.lost = l.overwritten(yielded, f)
	c.Advice = "Unless an SST has since given all nodes the data of one side, they may differ, even if all are Synced: galeratop verify " +
		"compares the rows."
	if c.lost == nil {
		c.Advice += " Save the data of each side before a node rejoins."
	}
	return c
}

// earlierSide names the members of a that did not go on to b: a node that bootstraps may fork from its own last view.
func earlierSide(f history.Fork) string {
	names := memberNames(&f.A.Membership)
	if len(names) != f.A.Size {
		names = nodesIn(f.A)
	}
	stayed := except(names, slices.Concat(memberNames(&f.B.Membership), nodesIn(f.B)))
	switch {
	case len(stayed) == len(names):
		return title(f.A)
	case len(stayed) == 0:
		return "the cluster until then"
	}
	return strings.Join(stayed, ", ")
}

// overwritten returns the writes of a side if its last view shows where they ended, and SSTs replaced all its data.
func (l *lineage) overwritten(g *history.View, f history.Fork) *Loss {
	if g.Next != nil || g.Galera3() || !g.WasLeft() {
		return nil
	}
	for _, s := range g.Stays {
		if e := l.nextTransfer(s, f.B.Began()); e == nil || e.Kind != errorlog.ReceivedSST {
			return nil
		}
	}
	return &Loss{Nodes: nodesIn(g), WriteSets: g.Writes(f.Seqno)}
}

// aftermath returns the side that gave way, and says how it got back. Its nodes were the first to get data from others.
func (l *lineage) aftermath(f history.Fork) (*history.View, string) {
	since := f.B.Began()
	var texts [2]string
	var first [2]time.Time
	for side, g := range []*history.View{f.A, f.B} {
		for _, s := range g.Stays {
			e := l.nextTransfer(s, since)
			if e == nil {
				continue
			}
			form := " An SST replaced the data of %s at %s."
			if e.Kind == errorlog.ReceivedIST {
				form = " %s rejoined by IST at %s, which keeps its own rows."
			}
			texts[side] += fmt.Sprintf(form, s.Node.Label, l.stampAfter(e.At, since))
			if first[side].IsZero() || e.At.Before(first[side]) {
				first[side] = e.At
			}
		}
	}
	// A node that forked from its own last view is in both groups, and belongs to the second.
	if texts[0] == "" || (texts[1] != "" && !first[1].After(first[0])) {
		return f.B, texts[1]
	}
	return f.A, texts[0]
}

// nextTransfer returns the event in which the node next received data, or nil.
func (l *lineage) nextTransfer(s *history.Stay, since time.Time) *event {
	var before *history.Position
	for _, e := range l.nodeOf(s).events[s.Began:] {
		switch {
		case e.Kind == errorlog.Behind:
			before = &e.Position
		case before == nil, e.At.Before(since):
		case e.Kind == errorlog.ReceivedIST, e.Kind == errorlog.ReceivedSST && history.Replaced(*before, e.Position):
			return e
		}
	}
	return nil
}

// ownWords tells of nodes that found out themselves. One log is enough for that.
func (l *lineage) ownWords(explained bool) (out []Conclusion) {
	for _, n := range l.nodes {
		i := slices.IndexFunc(n.events, func(e *event) bool { return e.Kind == errorlog.Reversed || e.Kind == errorlog.Conflict })
		if i < 0 || explained {
			continue
		}
		e := n.events[i]
		c := Conclusion{Level: model.LevelCritical, Nodes: []string{n.name}, At: l.local(e.At), Evidence: []Quote{l.quote(n, e)}}
		c.Topic, c.Text = TopicParted,
			fmt.Sprintf("Histories diverged before %s: %s had writes that the group lacked.", l.stamp(e.At), n.name)
		if e.Kind == errorlog.Conflict {
			c.Topic, c.Text = TopicTwoGroups, fmt.Sprintf("There were two Primary Components: %s met the other at %s.", n.name, l.stamp(e.At))
		}
		c.Text += " These logs do not show where it began."
		out = append(out, c)
	}
	return out
}

// newHistories tells of each state UUID but the first.
func (l *lineage) newHistories() (out []Conclusion) {
	var firsts []*history.View
	reached := map[string]int64{}
	for _, g := range l.Views {
		if _, seen := reached[g.UUID]; !seen {
			firsts = append(firsts, g)
		}
		reached[g.UUID] = max(reached[g.UUID], g.End)
	}
	slices.SortStableFunc(firsts, func(a, b *history.View) int { return a.Began().Compare(b.Began()) })
	for i := 1; i < len(firsts); i++ {
		g, old := firsts[i], firsts[i-1].UUID
		how := "was in another history"
		if g.Founded && g.Seqno <= 1 {
			how = "began a new history"
		}
		c := Conclusion{Topic: TopicNewHistory, Level: model.LevelWarning, Nodes: nodesIn(g), At: l.local(g.Began())}
		c.Text = fmt.Sprintf("%s %s at %s: state UUID %.8s after %.8s, which had reached seqno %d. Seqnos of the two cannot be compared, "+
			"and whoever joins gets this data by SST.", g.Witness.Node.Label, how, l.stamp(c.At), g.UUID, old, reached[old])
		c.Advice = "Unless that was intended, or these are logs of two clusters, " +
			"look for an empty gcomm:// or a bootstrap without grastate.dat."
		out = append(out, c)
	}
	return out
}

// noParting says what the absence of a fork is worth.
func (l *lineage) noParting(doubts []history.Fork) Conclusion {
	var why []string
	common := 0
	var from, to time.Time
	for _, g := range l.Views {
		if len(nodesIn(g)) > 1 {
			common++
		}
	}
	for i, n := range l.nodes {
		if n.first().After(from) {
			from = n.first()
		}
		if to.IsZero() || n.last().Before(to) {
			to = n.last()
		}
		if l.Nodes[i].Last() == nil && len(l.Views) > 0 {
			why = append(why, "the log of "+n.name+" has no Primary view")
		}
		if cutOff := history.Unaccounted(n.facts); cutOff != nil {
			why = append(why, n.name+" was cut off at "+l.stamp(cutOff.At)+", and no later line shows how far its data came")
		}
	}
	why = append(why, l.blindSpots(common, doubts)...)
	if len(why) == 0 && from.After(to) {
		why = append(why, "there is no time that all logs cover")
	}
	if len(why) > 0 {
		return Conclusion{
			Topic: TopicUndecided, Level: model.LevelNotice,
			Text: "These logs cannot show whether histories diverged: " + strings.Join(why, "; ") + ".",
		}
	}
	c := Conclusion{
		Topic: TopicNoParting, Level: model.LevelOK, At: l.local(from), Until: l.local(to),
		Count: len(l.Views),
	}
	c.Text = fmt.Sprintf("There was no split brain from %s to %s, the time that all logs cover. "+
		"Logs do not show writes that bypassed replication.", l.stamp(from), l.stampAfter(to, from))
	return c
}

func (l *lineage) blindSpots(common int, doubts []history.Fork) (why []string) {
	switch absent := l.absent(); {
	case len(l.Views) == 0:
		return []string{"they have no Primary view"}
	case absent != "":
		why = append(why, "there is no log of "+absent)
	case common == 0:
		why = append(why, "no view is in the logs of two nodes")
	}
	if len(doubts) > 0 {
		f := doubts[0]
		why = append(why, fmt.Sprintf("%s and %s have seqno %d in different views, "+
			"so either they did or part of a log is missing",
			f.A.Witness.Node.Label, f.B.Witness.Node.Label, f.Seqno))
	}
	if slices.ContainsFunc(l.Views, (*history.View).Galera3) {
		why = append(why, "Galera 3 does not always log how far a view went")
	}
	return why
}

// absent names the members of views whose logs were not given, or returns "".
func (l *lineage) absent() string {
	var names []string
	unnamed, size := 0, 0
	for _, n := range l.nodes {
		if n.logged == "" {
			unnamed++
		}
	}
	for _, v := range l.Views {
		size = max(size, v.Size)
		for _, name := range memberNames(&v.Membership) {
			if !slices.Contains(names, name) && len(names) < maxAbsent && l.named(name) == nil {
				names = append(names, name)
			}
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	switch {
	case len(names) > 0 && unnamed == 0:
		return humanize.Some(names)
	case max(size-len(l.nodes), len(names)-unnamed) > 0:
		return humanize.Count(max(size-len(l.nodes), len(names)-unnamed), "member")
	}
	return ""
}

const maxAbsent = 200

// named returns the node that the logs call so, or nil.
func (s *study) named(name string) *node {
	return sole(s.nodes, func(n *node) bool { return n.logged == name || n.name == name })
}
