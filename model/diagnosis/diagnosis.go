package diagnosis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/bottleneck"
	"github.com/galeratop/galeratop/model/diagnosis/configuration"
	"github.com/galeratop/galeratop/model/diagnosis/load"
	"github.com/galeratop/galeratop/model/diagnosis/membership"
	"github.com/galeratop/galeratop/model/diagnosis/replication"
	"github.com/galeratop/galeratop/model/diagnosis/routing"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/mark"
)

// Diagnosis runs the rules on successive snapshots. It is deterministic: the same snapshots give the same findings. It
// is not safe for concurrent use.
type Diagnosis struct {
	rules      []rule.Rule
	ranks      map[string]int // of the rules, by ID
	limits     model.Limits
	memory     judge.Memory
	standings  judge.Standings
	past       *rule.Past
	linkedPast map[string]*rule.Past // by cluster name
	seen       map[model.FindingID]*trackedFinding
	before     *model.Snapshot
	events     []model.Event
	number     uint64
	judged     []model.Finding // of the last snapshot that was judged to the end
	panics     []model.Finding // of the latest snapshot, as drafts

	earlier *Handover // of the process before, until it is known whether its group is still the same
	resumed time.Time
	held    map[model.FindingID]time.Time // the findings that it had confirmed, with their beginnings

	episodes episodes
	outlook  outlook
	finders  map[string]*bottleneck.Finder // by the name of a linked cluster; "" is the home cluster
}

// trackedFinding follows a finding from suspected through confirmed to cleared. Its sentences are drafts; see package mark.
type trackedFinding struct {
	model.Finding
	shown     int // snapshots in a row that showed it
	missing   int // snapshots in a row that did not, since it was confirmed
	confirmed bool
	stale     bool // its rule could not say whether it still holds
	announced bool // its event has been emitted
	peak      model.Level
	peakTitle string // its last title at that level
}

// NewDiagnosis returns a Diagnosis that runs all rules.
func NewDiagnosis() *Diagnosis { return newDiagnosis(Rules()) }

// Without returns a Diagnosis that lacks one rule, to see what the others make of a cause that none of them knows.
func Without(id string) *Diagnosis {
	return newDiagnosis(slices.DeleteFunc(Rules(), func(r rule.Rule) bool { return r.ID == id }))
}

func newDiagnosis(rules []rule.Rule) *Diagnosis {
	ranks := make(map[string]int, len(rules))
	for i := range rules {
		ranks[rules[i].ID] = i
	}
	return &Diagnosis{
		rules: rules, ranks: ranks, past: rule.NewPast(), linkedPast: map[string]*rule.Past{}, seen: map[model.FindingID]*trackedFinding{},
	}
}

// ruleTables has all rules in order of priority.
var ruleTables = [][]rule.Rule{
	load.StopRules, symptom.OutageRules, membership.Rules, load.FlowRules, load.TransferRules, routing.Rules, configuration.Rules,
	configuration.VersionRules, replication.Rules, load.Rules, symptom.DeadlockRules, symptom.Rules, recentRules,
}

// Rules returns all rules in order of priority.
func Rules() []rule.Rule { return slices.Concat(ruleTables...) }

// Next adds findings, headline and events to s, which must be complete but not yet published. A panic on the way
// becomes a finding, and ends no other.
func (d *Diagnosis) Next(s *model.Snapshot) {
	earlier := d.panics
	d.panics = nil
	if d.guard("", partSnapshot, func() { d.judge(s) }) {
		d.judged = s.Findings
	}
	s.Findings, s.Marked = d.judged, true
	if d.guard("", partEvents, func() { d.emitChanges(d.before, s) }) {
		d.before = s
	} else {
		d.before = nil // either snapshot may be the cause
	}
	d.reportPanics(s, earlier)
	s.Events = slices.Clip(d.events)
}

// judge adds the findings of the rules, and the headline.
func (d *Diagnosis) judge(s *model.Snapshot) {
	d.setAccepted(s)
	d.takeOver(s)
	d.memory.Note(s)
	d.past.Add(s)
	d.standings.Note(s)
	d.outlook.next()
	galera.AddTrends(s, func(node string) []galera.QueuePoint { return d.past.Node(node).Queue })
	linked := galera.LinkedSnapshots(s)
	views := append(make([]*rule.View, 0, 1+len(linked)), &rule.View{Snapshot: s.Members(), Past: d.past, Whole: s, Drafts: true})
	for _, other := range linked {
		views = append(views, d.linkedView(other))
	}
	found := make(map[model.FindingID]bool)
	for _, v := range views {
		d.guard(v.LinkedCluster, partBottleneck, func() { d.finderOf(v).Next(v) })
		d.runRules(v, found)
	}
	d.clearMissing(found, s)
	s.Findings, s.Marked = d.confirmed(s), true
	s.Suspected, s.Pending = d.suspected(views)
	s.Pending = s.Pending || s.Flow.Pending()
	s.Wanted, s.NotSeen = wanted(views), notSeen(s)
	s.Headline = Verdict(s)
}

func (d *Diagnosis) finderOf(v *rule.View) *bottleneck.Finder {
	if d.finders == nil {
		d.finders = map[string]*bottleneck.Finder{}
	}
	if d.finders[v.LinkedCluster] == nil {
		d.finders[v.LinkedCluster] = &bottleneck.Finder{}
	}
	return d.finders[v.LinkedCluster]
}

func (d *Diagnosis) runRules(v *rule.View, found map[model.FindingID]bool) {
	v.Active = func(rule string) bool {
		for id, x := range d.seen {
			if id.Rule == rule && x.confirmed && x.Cluster == v.LinkedCluster {
				return true
			}
		}
		return d.isHeld(rule, v.LinkedCluster)
	}
	for i := range d.rules {
		r := &d.rules[i]
		d.guard(v.LinkedCluster, r.ID, func() { d.runRule(r, v, found) })
	}
}

func (d *Diagnosis) runRule(r *rule.Rule, v *rule.View, found map[model.FindingID]bool) {
	for _, f := range d.outlook.find(r, v) {
		f.Rule, f.Recover = r.ID, r.Recover
		if f.Level == model.LevelOK {
			f.Level = r.Level
		}
		f.Kind = cmp.Or(f.Kind, r.Kind)
		if v.LinkedCluster != "" {
			f.Cluster, f.Title, f.Recover = v.LinkedCluster, v.LinkedCluster+": "+f.Title, false
		}
		informOfRecent(v, &f)
		routing.Inform(v, &f)
		f.Blame.Node = onlyNode(r, v, &f)
		d.limits.Apply(&f)
		found[f.ID()] = true
		d.track(r, f, v.At)
	}
}

// linkedView returns the view of a linked cluster. Its Whole is empty, because replication links are checked once, with
// the home cluster.
func (d *Diagnosis) linkedView(s *model.Snapshot) *rule.View {
	past := d.linkedPast[s.Cluster]
	if past == nil {
		past = rule.NewPast()
		d.linkedPast[s.Cluster] = past
	}
	past.Add(s)
	galera.AddTrends(s, func(node string) []galera.QueuePoint { return past.Node(node).Queue })
	return &rule.View{Snapshot: s, Past: past, Whole: &model.Snapshot{At: s.At}, LinkedCluster: s.Cluster, Drafts: true}
}

// track records that the current snapshot shows f.
func (d *Diagnosis) track(r *rule.Rule, f model.Finding, now time.Time) {
	x := d.seen[f.ID()]
	if x == nil {
		x = &trackedFinding{}
		if x.Since = f.Since; x.Since.IsZero() {
			x.Since = now
		}
		if since, held := d.held[f.ID()]; held {
			x.Since, x.confirmed = since, true
			delete(d.held, f.ID())
		}
		d.seen[f.ID()] = x
	}
	f.Since = x.Since
	if x.Finding = f; f.Level >= x.peak {
		x.peak, x.peakTitle = f.Level, f.Title
	}
	x.shown++
	x.missing, x.stale = 0, false
	if !x.confirmed && x.shown >= max(r.Confirm, 1) {
		x.confirmed = true
	}
	if x.confirmed && !x.announced && !f.Silenced() && !isHealthOnly(f) && !d.covered(x) {
		x.announced = true
		d.emit(model.Event{At: now, Kind: model.EventFinding, Level: f.Level, Text: f.Title, Nodes: f.Nodes, Rule: f.Rule})
	}
}

// clearMissing drops findings that are no longer found; confirmed ones only after Rule.Clear snapshots.
func (d *Diagnosis) clearMissing(found map[model.FindingID]bool, s *model.Snapshot) {
	now := s.At
	missing := slices.DeleteFunc(slices.Collect(maps.Keys(d.seen)), func(id model.FindingID) bool { return found[id] })
	slices.SortFunc(missing, func(a, b model.FindingID) int {
		return cmp.Or(cmp.Compare(d.rank(a.Rule), d.rank(b.Rule)), cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.About, b.About))
	})
	for _, key := range missing {
		x := d.seen[key]
		x.stale = x.confirmed && d.unjudged(&x.Finding)
		if x.stale {
			continue
		}
		x.missing++
		x.Blame.Fading = true
		kept := d.rule(key.Rule).Gap
		if x.confirmed {
			kept = d.rule(key.Rule).Clear - 1
		}
		if x.missing <= kept {
			continue
		}
		delete(d.seen, key)
		if x.announced && (!d.rule(key.Rule).LooksBack || x.peak >= model.LevelWarning) {
			level, word := model.LevelOK, "over after "
			if d.superseded(x, found, s) {
				level, word = model.LevelNotice, "superseded after "
			}
			d.emit(model.Event{
				At: now, Kind: model.EventCleared, Level: level, Nodes: x.Nodes, Rule: x.Rule, Peak: x.peak,
				Text: word + humanize.Span(now.Sub(x.Since)) + ": " + x.peakTitle, Lasted: now.Sub(x.Since),
			})
		}
	}
}

// superseded reports whether a finding may have ended only because things got worse in its cluster.
func (d *Diagnosis) superseded(x *trackedFinding, found map[model.FindingID]bool, s *model.Snapshot) bool {
	for id, o := range d.seen {
		if found[id] && o.Cluster == x.Cluster && o.Since.After(x.Since) && succeeds(&o.Finding, &x.Finding) {
			return true
		}
	}
	return slices.ContainsFunc(x.Nodes, func(id string) bool { n := s.Node(id); return n != nil && !n.Up() })
}

// succeeds reports whether a later finding is critical, or as bad as an earlier one and about all its nodes.
func succeeds(later, earlier *model.Finding) bool {
	switch {
	case later.Level == model.LevelCritical && later.Kind == model.KindFault:
		return true
	case later.Level < max(earlier.Level, model.LevelWarning), kindOrder[later.Kind] > kindOrder[model.KindExposed]:
		return false
	}
	spared := func(node string) bool { return !slices.Contains(later.Nodes, node) }
	return len(earlier.Nodes) > 0 && !slices.ContainsFunc(earlier.Nodes, spared)
}

func (d *Diagnosis) rule(id string) *rule.Rule { return &d.rules[d.rank(id)] }

// confirmed returns the findings to report, sorted by level, kind, rule priority and age. Standing and silenced ones come last
// whatever their level, because the first finding decides the headline.
func (d *Diagnosis) confirmed(s *model.Snapshot) []model.Finding {
	var out []model.Finding
	for _, x := range d.seen {
		if x.confirmed && !d.covered(x) {
			out = append(out, mark.Finding(d.advise(d.withSymptoms(x), s)))
		}
	}
	slices.SortFunc(out, func(a, b model.Finding) int {
		return cmp.Or(cmp.Compare(headlineRank(&a), headlineRank(&b)),
			cmp.Compare(b.Level, a.Level), cmp.Compare(kindOrder[a.Kind], kindOrder[b.Kind]), cmp.Compare(d.rank(a.Rule), d.rank(b.Rule)),
			cmp.Compare(a.Cluster, b.Cluster), // home cluster first, then a stable order
			a.Since.Compare(b.Since), cmp.Compare(a.About, b.About))
	})
	d.orderByHarm(out)
	d.keepLead(out)
	return out
}

// wanted joins what the rules asked for in all views. A node is in only one of them.
func wanted(views []*rule.View) map[string]model.Subject {
	all := map[string]model.Subject{}
	for _, v := range views {
		maps.Copy(all, v.Wanted)
	}
	if len(all) == 0 {
		return nil
	}
	return all
}

// quickRule is the most snapshots that a rule about the present needs to confirm a finding.
const quickRule = 5

// suspected returns the worst level among unconfirmed findings, and whether the next few snapshots will decide on one.
func (d *Diagnosis) suspected(views []*rule.View) (worst model.Level, pending bool) {
	for _, v := range views {
		worst = max(worst, v.Suspected)
	}
	pending = worst > model.LevelOK
	for _, x := range d.seen {
		if !x.confirmed {
			worst = max(worst, x.Level)
			pending = pending || d.rule(x.Rule).Confirm <= quickRule
		}
	}
	return worst, pending
}

// rank returns a rule's index, which is its priority.
func (d *Diagnosis) rank(id string) int { return d.ranks[id] }

// Verdict returns the headline: the worst finding's title and a count of the rest, or else a summary of the nodes.
func Verdict(s *model.Snapshot) model.Headline {
	lead := LeadOf(s.Findings)
	if lead.Finding == nil {
		// An unconfirmed problem is at most a warning.
		h := withLateLists(s, heardState(s))
		h.Level = min(h.Level, model.LevelWarning)
		if counted := forVerdict(s.Findings); len(counted) > 0 {
			h.Text += " (+" + countByLevel(counted) + ")"
		}
		return h
	}
	if lead.AfterState {
		h := heardState(s)
		return model.Headline{Level: min(max(h.Level, lead.Finding.Level), model.LevelWarning), Text: h.Text + "; " + lead.Text()}
	}
	return atLeastTheState(s, model.Headline{Level: lead.Finding.Level, Text: lead.Text(), Suffix: lead.Suffix})
}

// countByLevel counts standing and silenced findings: "1 warning and 2 notices".
func countByLevel(all []model.Finding) string {
	warnings := 0
	for i := range all {
		if all[i].Level >= model.LevelWarning {
			warnings++
		}
	}
	var parts []string
	if warnings > 0 {
		parts = append(parts, humanize.Count(warnings, "warning"))
	}
	if notices := len(heard(all)) - warnings; notices > 0 {
		parts = append(parts, humanize.Count(notices, "notice"))
	}
	if silenced := len(all) - len(heard(all)); silenced > 0 {
		parts = append(parts, fmt.Sprintf("%d silenced", silenced))
	}
	return humanize.And(parts)
}

// countOthers describes the findings after the first, or returns "". Notices must not look like problems, so they are
// counted only if there is nothing worse.
func countOthers(all []model.Finding) string {
	problems := 0
	for i := range all[1:] {
		if all[i+1].Level >= model.LevelWarning {
			problems++
		}
	}
	switch rest := len(all) - 1; {
	case problems > 0:
		return fmt.Sprintf("+%d more", problems)
	case rest > 0:
		return "+" + humanize.Count(rest, "notice")
	}
	return ""
}

var kindOrder = map[model.Kind]int{model.KindFault: 0, model.KindExposed: 1, model.KindForecast: 2, model.KindStanding: 3}
