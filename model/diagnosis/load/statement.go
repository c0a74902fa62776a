package load

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/groupstall"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
)

// Thresholds for a statement that has changed.
const (
	dominantShare   = 0.6
	dominantThreads = 2 // one is a report, or a batch job
	harmfulThreads  = 4
	muchMore        = 5 // times
	newFor          = time.Hour
	leastCalls      = 20 // before, for a mean to compare with
	leastWatched    = time.Minute
	leastUsual      = 10 // threads seen at work in that time
	nodesCompared   = 3  // the busiest are searched, and as many others asked whether they know a statement
)

const changedStatementID = "statement-changed"

// How long digests that showed nothing are left alone.
const askAgain, askAgainSoon = 5 * time.Minute, time.Minute

// shift is how a dominant statement differs from what was before.
type shift struct {
	subject  string // of the title
	level    model.Level
	since    time.Time
	evidence []model.Evidence
}

// changedStatement finds a statement that dominates the load and did not before.
func changedStatement(v *rule.View) []model.Finding {
	busy := busiest(v)
	for _, n := range busy[:min(len(busy), nodesCompared)] {
		top, ok := dominant(v, n)
		if !ok || onlyFrequent(v, n, &top) {
			continue
		}
		found := shiftByDigests(v, n, &top)
		if found == nil {
			found = shiftByPast(v, &top)
		}
		if kept := keptShift(v, &top); kept != nil && (found == nil || found.level < kept.level) {
			found = kept
		}
		if found != nil {
			f := found.finding(v, n, &top, busy)
			if f.Level >= model.LevelWarning && keptShift(v, &top) == nil {
				found.keep(v, &top)
			}
			return []model.Finding{f}
		}
	}
	return nil
}

func (s *shift) keep(v *rule.View, top *rule.StatementLoad) {
	v.Past.Shift = rule.Shift{
		Form: top.Form, Threads: top.Threads, Subject: s.subject, Level: s.level, Since: s.since, Evidence: s.evidence,
	}
}

// keptShift returns what began the finding, for as long as the statement occupies half as many clients as it did then.
func keptShift(v *rule.View, top *rule.StatementLoad) *shift {
	kept := &v.Past.Shift
	if !v.Active(changedStatementID) || !rule.SameForm(kept.Form, top.Form) || top.Threads < kept.Threads/2 {
		return nil
	}
	return &shift{subject: kept.Subject, level: kept.Level, since: kept.Since, evidence: kept.Evidence}
}

// onlyFrequent reports whether a cheap statement saturates a node by the number of its calls, which saturated reports.
func onlyFrequent(v *rule.View, n *model.Node, top *rule.StatementLoad) bool {
	s := groupstall.SaturationOf(v, n)
	return s != nil && !rule.IsCostly(n, top.Longest, s.Working)
}

// busiest returns the nodes on which a statement can dominate, the busiest first.
func busiest(v *rule.View) []*model.Node {
	working := func(n *model.Node) float64 {
		_, mean := v.Past.Node(n.ID).Work.Crowded(dominantThreads)
		return mean
	}
	nodes := model.NodesWhere(v.Nodes, func(n *model.Node) bool { return n.Up() && working(n) > 0 })
	slices.SortStableFunc(nodes, func(a, b *model.Node) int { return cmp.Compare(working(b), working(a)) })
	return nodes
}

func dominant(v *rule.View, n *model.Node) (rule.StatementLoad, bool) {
	top, ok := v.Past.Node(n.ID).Work.Heaviest()
	ours := rule.Monitors(top.Form) || top.User == n.Sample.Server.User && top.Schema == "" // as verify's are
	return top, ok && !ours && top.Share >= dominantShare && top.Threads >= dominantThreads
}

// shiftByDigests compares a statement with what the server remembers of it. Digests are costly, so one that is as it
// always was is left alone for a while.
func shiftByDigests(v *rule.View, n *model.Node, top *rule.StatementLoad) *shift {
	work := &v.Past.Node(n.ID).Work
	if n.Sample.Server.PerfSchema != model.On || work.Acquitted(top.Form, v.At) {
		return nil
	}
	digests, known := rule.DigestsOf(v, n), oldestElsewhere(v, n, top.Form)
	if digests.Span == 0 {
		if last := n.Sample.Slow.Digests; last != nil && last.Error != "" && v.At.Sub(last.At) < groupstall.HostFresh {
			work.Acquit(top.Form, v.At.Add(askAgain))
		} else {
			v.Suspect(model.LevelNotice)
		}
		return nil
	}
	if top.Digested = digests.Find(top.Form); top.Digested == nil { // it is prepared, or its first call has yet to end
		work.Acquit(top.Form, v.At.Add(askAgainSoon))
		return nil
	}
	found := cmp.Or(slower(n, top, &digests), newcomer(v, n, top.Digested, &digests, known))
	if found == nil {
		work.Acquit(top.Form, v.At.Add(askAgain))
		return nil
	}
	top.Form = top.Digested.Form
	return found
}

// oldestElsewhere returns for how long other nodes have known a statement: a balancer may only have moved it.
func oldestElsewhere(v *rule.View, n *model.Node, form string) (age time.Duration) {
	peers := v.Select(func(o *model.Node) bool { return o != n && o.Up() })
	for _, peer := range peers[:min(len(peers), nodesCompared)] {
		digests := rule.DigestsOf(v, peer)
		if d := digests.Find(form); d != nil {
			age = max(age, d.Age)
		}
	}
	return age
}

// others returns the application's other statements that still run. Health checks read no table.
func others(d *rule.Digested, all *rule.Digests) (out []*rule.Digested) {
	for i := range all.Rows {
		row := &all.Rows[i]
		form := strings.ToLower(row.Form)
		usesTable := slices.ContainsFunc([]string{" from ", "insert ", "update "}, func(word string) bool { return strings.Contains(form, word) })
		if row != d && row.Recent.Count > 0 && usesTable {
			out = append(out, row)
		}
	}
	return out
}

// newcomer requires that most other statements are much older. After a restart, after the digests were emptied, or on
// a node that has just got its clients, all are new.
func newcomer(v *rule.View, n *model.Node, d *rule.Digested, all *rule.Digests, elsewhere time.Duration) *shift {
	age := max(d.Age, elsewhere)
	rest := others(d, all)
	older := 0
	for _, o := range rest {
		if o.Age >= 2*age+10*time.Second {
			older++
		}
	}
	if age > newFor || 2*older <= len(rest) {
		return nil
	}
	seen := fmt.Sprintf("%s ago; %d of the %d others that run are much older", humanize.Span(age), older, len(rest))
	return &shift{subject: "A new statement runs", since: v.At.Add(-age), evidence: []model.Evidence{rule.Reported(n, "first seen", seen)}}
}

// slower requires that a call examines many more rows, or else that its time has grown by more than the others' has and
// by more than its own calls explain, which compete with each other.
func slower(n *model.Node, top *rule.StatementLoad, all *rule.Digests) *shift {
	d := top.Digested
	now, cost := d.Recent.Mean(), d.Recent.Describe()
	if d.Recent.Count == 0 {
		now, cost = top.Longest, "none has ended; one has run for "+humanize.Span(top.Longest)
	}
	if d.Before.Count < leastCalls || d.Before.Mean() <= 0 {
		return nil
	}
	factor := float64(now) / float64(d.Before.Mean())
	moreRows := d.Recent.Rows() >= muchMore*max(d.Before.Rows(), 1)
	general, known := generalSlowdown(others(d, all))
	alone := known && factor >= muchMore*max(general, top.Threads)
	if factor < muchMore || !moreRows && !alone {
		return nil
	}
	found := &shift{
		subject:  fmt.Sprintf("A statement is %.0f times slower", model.R(factor).Rounded(1).V),
		evidence: []model.Evidence{rule.Reported(n, "one call until now", d.Before.Describe()+", on average over "+humanize.Span(d.Age))},
	}
	if d.Recent.Count == 0 {
		found.evidence = append(found.evidence, rule.Reported(n, "one call", cost))
	}
	if top.Threads >= harmfulThreads {
		found.level = model.LevelWarning
	}
	return found
}

// generalSlowdown returns the median factor by which statements are slower than they were.
func generalSlowdown(all []*rule.Digested) (factor float64, known bool) {
	var factors []float64
	for _, d := range all {
		if d.Before.Count >= leastCalls && d.Before.Mean() > 0 {
			factors = append(factors, float64(d.Recent.Mean())/float64(d.Before.Mean()))
		}
	}
	if len(factors) == 0 {
		return 0, false
	}
	slices.Sort(factors)
	return factors[len(factors)/2], true
}

// shiftByPast compares a statement with the process lists of the last half hour. They cannot tell whether it is new,
// slower or called more often. If all statements slow down alike, their shares stay.
func shiftByPast(v *rule.View, top *rule.StatementLoad) *shift {
	before := v.Past.Usual.Before(top.Form, 1.0/muchMore)
	watched := before.Until.Sub(before.From)
	if watched < leastWatched || before.Sightings < leastUsual || before.Share > dominantShare/3 || before.Growth < 2 {
		return nil
	}
	return &shift{subject: "A statement has become heavy", since: before.Until, evidence: []model.Evidence{
		rule.Fact("", "its share before", fmt.Sprintf("%s at most, over %s", humanize.Percent(before.Share), humanize.Span(watched))),
		rule.Fact("", "clients at work", fmt.Sprintf("%.0f times as many as then", before.Growth)),
	}}
}

func (s *shift) finding(v *rule.View, n *model.Node, top *rule.StatementLoad, busy []*model.Node) model.Finding {
	f := model.Finding{
		Level: s.level, Since: s.since, Evidence: append(top.Evidence(n), s.evidence...),
		Why: "The usual causes are a release that lacks an index, and a plan that the optimizer has changed. The statement takes CPU " +
			"and connections from all other statements. Sending its clients to another node does not help.",
		Do: []string{
			"Find out what changed when it began: a release, a migration that dropped an index, a new job. Rolling that back is the quickest cure.",
			explainAdvice + " If the index exists, ANALYZE TABLE may bring the old plan back.",
			"Adding an index is a schema change, which can hold up the writes of all nodes while it runs.",
		},
	}
	for _, o := range busy {
		if there, ok := dominant(v, o); o == n || ok && rule.SameForm(there.Form, top.Form) {
			f.Nodes = append(f.Nodes, o.ID)
		}
	}
	does := "takes " + humanize.Percent(top.Share) + " of the load"
	var full []string
	for _, x := range groupstall.Saturated(v) {
		if slices.Contains(f.Nodes, x.Node.ID) {
			if full = append(full, x.Node.ID); len(full) == 1 {
				f.Evidence = append(f.Evidence, saturationEvidence(&x)...)
			}
		}
	}
	if len(full) > 0 {
		does = "saturates " + nodeList(v, full)
		rule.OfferKills(&f, n, top.Form)
	} else if f.Level >= model.LevelWarning {
		// The node is not saturated, so kills might help nobody.
		f.Action, f.Blame.Form = model.JustExplain, top.Form
	}
	if len(full) == len(f.Nodes) {
		does = "saturates " + humanize.Agree(len(full), "it", "them")
	}
	f.Title = fmt.Sprintf("%s on %s, and %s: %s", s.subject, nodeList(v, f.Nodes), does, top.Draft(titleStatement))
	return f
}

func nodeList(v *rule.View, ids []string) string {
	if len(ids) > 1 && len(ids) == len(v.Nodes) {
		return "all nodes"
	}
	if len(ids) > nodesCompared {
		return humanize.Count(len(ids), "node")
	}
	return v.JoinNames(ids)
}
