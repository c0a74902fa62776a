package symptom

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/sqltext"
)

// All nodes have the same data, so the same SELECTs should cost the same on each.

const (
	manyTimes      = 10
	leastSelects   = 10 // a second on a peer; monitors send fewer
	namedWithin    = 4 * time.Second
	otherWorkHolds = 5 * time.Minute // digests are costly, so a node that runs reports is left alone for so long
)

var isSelect = regexp.MustCompile(`(?i)^[( ]*(select|with)\b`)

// cost is something that SELECTs use up.
type cost struct {
	what       string
	each, rate float64 // at least so much for each SELECT, and a second
	of         func(*model.Reads) int64
}

var costs = []cost{
	{"rows read", 1000, 200_000, func(r *model.Reads) int64 { return r.Rows }},
	{"pages read from disk", 10, 1000, func(r *model.Reads) int64 { return r.Pages }},
	{"temporary tables on disk", 0.5, 20, func(r *model.Reads) int64 { return r.DiskTemporaries }},
}

func (c *cost) perSelect(span *model.Counts) float64 {
	return float64(c.of(&span.Reads)) / float64(max(span.Reads.Selects, 1))
}

func (c *cost) high(span *model.Counts) bool {
	return c.perSelect(span) >= c.each && float64(c.of(&span.Reads)) >= c.rate*span.Span.Seconds()
}

func selectRate(c *model.Counts) float64 { return float64(c.Reads.Selects) / c.Span.Seconds() }

// isComparable reports whether a peer has enough SELECTs on tables. It may have far more: a slow node gets less done.
func isComparable(own, peer *model.Counts) bool {
	readsTables := float64(peer.Reads.Rows) >= leastSelects*peer.Span.Seconds()
	return readsTables && selectRate(peer) >= max(leastSelects, selectRate(own)/4)
}

// outlier is a node whose SELECTs cost many times more than those of any comparable peer.
type outlier struct {
	cost         *cost
	node, peer   *model.Node // the peer with the highest cost
	own, ofPeer  *model.Counts
	spans        int // in which the cost was high
	top          rule.StatementLoad
	named, alike bool // top is known; the peer runs it too, and for less
	evidence     []model.Evidence
}

func (c *cost) outlier(v *rule.View, n *model.Node) *outlier {
	spans := v.Past.Node(n.ID).Counted.Counts
	if len(spans) == 0 || !c.high(spans[len(spans)-1]) {
		return nil
	}
	o := &outlier{cost: c, node: n, own: total(v, n)}
	for _, span := range spans {
		if c.high(span) {
			o.spans++
		}
	}
	for _, peer := range v.Select(func(p *model.Node) bool { return p != n && p.Up() }) {
		theirs := total(v, peer)
		if isComparable(o.own, theirs) && (o.peer == nil || c.perSelect(theirs) > c.perSelect(o.ofPeer)) {
			o.peer, o.ofPeer = peer, theirs
		}
	}
	if o.peer == nil || c.perSelect(o.own) < max(c.each, manyTimes*c.perSelect(o.ofPeer)) {
		return nil
	}
	return o
}

func findCostlyReads(v *rule.View) (out []model.Finding) {
	for _, n := range v.Nodes {
		if !n.Up() || v.At.Sub(v.Past.Node(n.ID).Counted.OtherWork) < otherWorkHolds {
			continue
		}
		for i := range costs {
			if o := costs[i].outlier(v, n); o != nil && o.examine(v) {
				out = append(out, o.finding())
				break
			}
		}
	}
	return out
}

// examine looks for the statement, and reports whether there is a finding.
func (o *outlier) examine(v *rule.View) bool {
	ours, theirs := rule.DigestsOf(v, o.node), rule.DigestsOf(v, o.peer)
	o.top, o.named = v.Past.Node(o.node.ID).Work.Heaviest()
	if ours.Span > 0 {
		o.top, o.named = rule.Heaviest(v, o.node)
	}
	unsure := !o.named || o.spans < leastSpans
	early := unsure && v.At.Sub(o.node.Sample.Server.Connected) < namedWithin
	if early || awaitsDigests(o.node, &ours) || awaitsDigests(o.peer, &theirs) {
		v.Suspect(model.LevelNotice)
		return false
	}
	if o.named && o.otherWork(v, &theirs) {
		v.Past.Node(o.node.ID).Counted.OtherWork = v.At
		return false
	}
	return o.spans >= leastSpans
}

func awaitsDigests(n *model.Node, d *rule.Digests) bool {
	failed := n.Sample.Slow.Digests != nil && n.Sample.Slow.Digests.Error != ""
	return n.Sample.Server.PerfSchema == model.On && d.Span == 0 && !failed
}

// otherWork looks for the heaviest statement on the peer. It reports whether the node is shown to have other work.
func (o *outlier) otherWork(v *rule.View, theirs *rule.Digests) bool {
	if !isSelect.MatchString(o.top.Form) {
		return true
	}
	here := o.top.Digested
	if here == nil || here.Recent.Count == 0 || theirs.Span == 0 {
		there, seen := v.Past.Node(o.peer.ID).Work.Heaviest()
		o.alike = seen && there.Form == o.top.Form && !sqltext.IsCut(there.Form)
		return false
	}
	there := theirs.Find(here.Form)
	if there == nil || there.Recent.Count == 0 {
		return true
	}
	// The time decides: MariaDB's digests can miss nearly all rows that a join examines.
	o.alike = here.Recent.Mean() >= manyTimes*there.Recent.Mean()
	o.evidence = []model.Evidence{rule.Reported(o.peer, "one call", there.Recent.Describe())}
	return !o.alike
}

func (o *outlier) finding() model.Finding {
	n, peer := o.node.Name, o.peer.Name
	figure := func(c *model.Counts) string {
		return strconv.FormatFloat(model.R(o.cost.perSelect(c)).Rounded(2).V, 'f', -1, 64)
	}
	evidence := func(on *model.Node, c *model.Counts) model.Evidence {
		text := fmt.Sprintf("%s for each of %.0f SELECTs a second", figure(c), selectRate(c))
		return rule.Reported(on, o.cost.what, text)
	}
	f := model.Finding{
		About: o.node.ID, Nodes: []string{o.node.ID},
		Title: fmt.Sprintf("SELECTs cost far more on %s (%s %s for each, against %s on %s)",
			n, figure(o.own), o.cost.what, figure(o.ofPeer), peer),
		Why: "All nodes have the same data, but each has its own statistics, settings and buffer pool. " +
			"The same statement can be slow on one of them.",
		Do: []string{
			"Compare EXPLAIN of the statement on " + n + " and " + peer + "; galeratop explain does that.",
			"If the estimates of rows differ, renew the statistics. ANALYZE TABLE replicates, and holds up " +
				"the writes of all nodes while it runs. ANALYZE LOCAL TABLE on " + n + " stays there.",
		},
		Evidence: []model.Evidence{evidence(o.node, o.own), evidence(o.peer, o.ofPeer)},
		Rivals: []model.Rival{
			{Cause: "its statistics are wrong", Check: "SHOW INDEX has other cardinalities than on " + peer},
			{Cause: "it lacks an index", Check: "SHOW CREATE TABLE differs"},
			{Cause: "its optimizer has other settings", Check: "the Configuration pane lists them"},
			{Cause: "its buffer pool is cold or small", Check: "the plans are the same, and it reads from disk"},
			{Cause: "its clients ask for more, as reports do", Check: "their statements or values differ"},
		},
	}
	if !o.alike {
		f.Level, f.Kind = model.LevelNotice, model.KindForecast
		f.Title += ", perhaps only because it has other work"
		f.Why += " This is a guess: the same statement was not seen on both nodes."
	}
	if o.named {
		f.Title += ": " + o.top.Draft(80)
		f.Evidence = slices.Concat(f.Evidence, o.top.Evidence(o.node), o.evidence)
	}
	return f
}
