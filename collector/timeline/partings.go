package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// fork is two groups that ordered the same seqno, or were Primary at the same time.
type fork struct {
	a, b  *group // b began at the same seqno or at a later one
	seqno int64
}

// partings tells whether and when histories parted.
func (l *lineage) partings() (out []Conclusion) {
	forks, doubts := l.forks()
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

// forks returns the first of each series of clashes, and the clashes that a gap in a log may explain.
func (l *lineage) forks() (forks, doubts []fork) {
	told := map[*group]int{} // the groups that follow from a fork, by its number
	var open []*group
	for _, b := range l.groups {
		open = slices.DeleteFunc(open, func(a *group) bool { return a.History != b.History || a.end < b.Seqno })
		open = open[max(len(open)-maxOpen, 0):]
		for _, a := range open {
			f := fork{a, b, max(a.first(), b.first())}
			switch {
			case told[a] != 0 && told[a] == told[b], !f.clashes():
			case a.Seqno == b.Seqno, b.founded:
				forks = append(forks, f)
				for _, g := range []*group{a, b} {
					for ; g != nil && told[g] != len(forks); g = g.next {
						told[g] = len(forks)
					}
				}
			case !shareAMember(a, b):
				doubts = append(doubts, f)
			}
		}
		open = append(open, b)
	}
	return forks, doubts
}

// maxOpen bounds the comparisons: an idle cluster of Galera 3 has any number of views at one seqno.
const maxOpen = 100

func (f fork) clashes() bool {
	if !f.a.galera3() && !f.b.galera3() {
		return true // b's own seqno is among those of a
	}
	bothWrote := f.seqno <= min(f.a.end, f.b.end)
	wentBack := f.b.founded && f.a.Seqno < f.b.Seqno && f.b.Seqno < f.a.end
	return bothWrote || wentBack || concurrent(f.a, f.b)
}

// concurrent reports whether, by the clocks, two nodes served at the same time in groups that neither had in common.
func concurrent(a, b *group) bool {
	const longer = 10 * time.Second // than it takes a node to notice that it is cut off
	for _, x := range a.stays {
		for _, y := range b.stays {
			overlap := min(x.until.Sub(y.entry.At), y.until.Sub(x.entry.At))
			if x.synced && y.synced && overlap > longer && !a.has(y.node) && !b.has(x.node) && !shareAMember(a, b) {
				return true
			}
		}
	}
	return false
}

func shareAMember(a, b *group) bool {
	return slices.ContainsFunc(a.Members, func(m errorlog.Member) bool { return m.UUID != "" && slices.Contains(b.Members, m) })
}

// writes is whether a side wrote.
type writes uint8

const (
	noWrites writes = iota
	mayHaveWrites
	hasWrites
)

// writesFrom follows a group and its successors, and says whether they ordered a write at a seqno or later.
func (g *group) writesFrom(seqno int64) writes {
	seen := map[*group]bool{}
	for ; !seen[g]; g = g.next {
		seen[g] = true
		if g.end > g.Seqno && g.end >= seqno {
			return hasWrites
		}
		if g.next == nil {
			break
		}
	}
	if slices.ContainsFunc(g.stays, func(s *stay) bool { return s.left }) {
		return noWrites
	}
	return mayHaveWrites
}

var writeWords = [...]string{noWrites: "wrote nothing", mayHaveWrites: "may have written", hasWrites: "wrote"}

func (l *lineage) tellFork(f fork) Conclusion {
	if f.a.began().After(f.b.began()) {
		f.a, f.b = f.b, f.a
	}
	first, second := f.a.writesFrom(f.seqno), f.b.writesFrom(f.seqno)
	c := Conclusion{Topic: TopicTwoGroups, Level: model.LevelCritical, At: l.local(f.b.began()), Seqno: &f.seqno}
	head := "There were two Primary Components"
	lostWrite := f.a.Seqno < f.b.Seqno && f.a.end >= f.seqno // the second began from an older position
	switch {
	case first == hasWrites && second == hasWrites, lostWrite:
		c.Topic, head = TopicParted, "Histories parted"
	case first == noWrites || second == noWrites:
		c.Level = model.LevelWarning
	}
	c.Text = fmt.Sprintf("%s at %s, from seqno %d on: one side (%s) %s, the other (%s) %s.",
		head, l.stamp(c.At), f.seqno, f.earlierSide(), writeWords[first], f.b.title(), writeWords[second])
	c.laterSide = f.b.nodes()
	for _, g := range []*group{f.a, f.b} {
		c.Nodes = append(c.Nodes, g.nodes()...)
		q := l.quote(g.witness.node, g.witness.entry)
		q.Text = "Primary" + atSeqno(g.Position) + ": " + members(g.View)
		c.Evidence = append(c.Evidence, q)
	}
	slices.SortFunc(c.Nodes, humanize.CompareNatural)
	c.Nodes = slices.Compact(c.Nodes)
	yielded, how := l.aftermath(f)
	c.Text += how
	c.lost = yielded.overwritten(f)
	c.Advice = "Unless an SST has since given all nodes the data of one side, they may differ, even if all are Synced: galeratop verify " +
		"compares the rows. Save the data of each side before a node rejoins."
	return c
}

// earlierSide names the members of a that did not go on to b: a node that bootstraps may fork from its own last view.
func (f fork) earlierSide() string {
	names := memberNames(f.a.View)
	if len(names) != f.a.Size {
		names = f.a.nodes()
	}
	stayed := except(names, slices.Concat(memberNames(f.b.View), f.b.nodes()))
	switch {
	case len(stayed) == len(names):
		return f.a.title()
	case len(stayed) == 0:
		return "the cluster until then"
	}
	return strings.Join(stayed, ", ")
}

// overwritten returns the writes of a side if its last view shows where they ended, and SSTs replaced all its data.
func (g *group) overwritten(f fork) *Loss {
	if g.next != nil || g.galera3() || !slices.ContainsFunc(g.stays, func(s *stay) bool { return s.left }) {
		return nil
	}
	for _, s := range g.stays {
		if e := s.nextTransfer(f.b.began()); e == nil || e.Kind != errorlog.ReceivedSST {
			return nil
		}
	}
	return &Loss{Nodes: g.nodes(), WriteSets: g.end - max(g.Seqno, f.seqno-1)}
}

// aftermath returns the side that gave way, and says how it got back. Its nodes were the first to get data from others.
func (l *lineage) aftermath(f fork) (*group, string) {
	since := f.b.began()
	var texts [2]string
	var first [2]time.Time
	for side, g := range []*group{f.a, f.b} {
		for _, s := range g.stays {
			e := s.nextTransfer(since)
			if e == nil {
				continue
			}
			form := " An SST replaced the data of %s at %s."
			if e.Kind == errorlog.ReceivedIST {
				form = " %s rejoined by IST at %s, which keeps its own rows."
			}
			texts[side] += fmt.Sprintf(form, s.node.name, l.stampAfter(e.At, since))
			if first[side].IsZero() || e.At.Before(first[side]) {
				first[side] = e.At
			}
		}
	}
	// A node that forked from its own last view is in both groups, and belongs to the second.
	if texts[0] == "" || (texts[1] != "" && !first[1].After(first[0])) {
		return f.b, texts[1]
	}
	return f.a, texts[0]
}

// nextTransfer returns the event in which the node next received data, or nil.
func (s *stay) nextTransfer(since time.Time) *event {
	var before *errorlog.Position
	for _, e := range s.node.events[s.index:] {
		switch {
		case e.Kind == errorlog.Behind:
			before = &e.Position
		case before == nil, e.At.Before(since):
		case e.Kind == errorlog.ReceivedIST, e.Kind == errorlog.ReceivedSST && replaced(*before, e.Position):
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
	var firsts []*group
	reached := map[string]int64{}
	for _, g := range l.groups {
		if _, seen := reached[g.History]; !seen {
			firsts = append(firsts, g)
		}
		reached[g.History] = max(reached[g.History], g.end)
	}
	slices.SortStableFunc(firsts, func(a, b *group) int { return a.began().Compare(b.began()) })
	for i := 1; i < len(firsts); i++ {
		g, old := firsts[i], firsts[i-1].History
		how := "was in another history"
		if g.founded && g.Seqno <= 1 {
			how = "began a new history"
		}
		c := Conclusion{Topic: TopicNewHistory, Level: model.LevelWarning, Nodes: g.nodes(), At: l.local(g.began())}
		c.Text = fmt.Sprintf("%s %s at %s: state UUID %.8s after %.8s, which had reached seqno %d. Seqnos of the two cannot be compared, "+
			"and whoever joins gets this data by SST.", g.witness.node.name, how, l.stamp(c.At), g.History, old, reached[old])
		c.Advice = "Unless that was intended, or these are logs of two clusters, " +
			"look for an empty gcomm:// or a bootstrap without grastate.dat."
		out = append(out, c)
	}
	return out
}

// noParting says what the absence of a fork is worth.
func (l *lineage) noParting(doubts []fork) Conclusion {
	var why []string
	common := 0
	var from, to time.Time
	for _, g := range l.groups {
		if len(g.nodes()) > 1 {
			common++
		}
	}
	for _, n := range l.nodes {
		if n.first().After(from) {
			from = n.first()
		}
		if to.IsZero() || n.last().Before(to) {
			to = n.last()
		}
		if l.last[n] == nil && len(l.groups) > 0 {
			why = append(why, "the log of "+n.name+" has no Primary view")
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
	c := Conclusion{Topic: TopicNoParting, Level: model.LevelOK, At: l.local(from), Until: l.local(to), Count: len(l.groups)}
	c.Text = fmt.Sprintf("There was no split brain from %s to %s, the time that all logs cover. "+
		"Logs do not show writes that bypassed replication.", l.stamp(from), l.stampAfter(to, from))
	return c
}

func (l *lineage) blindSpots(common int, doubts []fork) (why []string) {
	switch absent := l.absent(); {
	case len(l.groups) == 0:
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
			f.a.witness.node.name, f.b.witness.node.name, f.seqno))
	}
	if slices.ContainsFunc(l.groups, (*group).galera3) {
		why = append(why, "Galera 3 does not always log how far a view went")
	}
	return why
}

// absent names the members of views whose logs were not given, or returns "".
func (s *study) absent() string {
	var names []string
	unnamed, size := 0, 0
	for _, n := range s.nodes {
		if n.logged == "" {
			unnamed++
		}
		for _, e := range n.events {
			if e.Kind != errorlog.Viewed {
				continue
			}
			size = max(size, e.View.Size)
			for _, name := range memberNames(e.View) {
				if !slices.Contains(names, name) && len(names) < maxAbsent && s.named(name) == nil {
					names = append(names, name)
				}
			}
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	switch {
	case len(names) > 0 && unnamed == 0:
		return humanize.Some(names)
	case max(size-len(s.nodes), len(names)-unnamed) > 0:
		return humanize.Count(max(size-len(s.nodes), len(names)-unnamed), "member")
	}
	return ""
}

const maxAbsent = 200

// named returns the node that the logs call so, or nil.
func (s *study) named(name string) *node {
	return sole(s.nodes, func(n *node) bool { return n.logged == name || n.name == name })
}
