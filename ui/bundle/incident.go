package bundle

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/timeline"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// incidentGap is the longest calm within one incident.
const incidentGap = time.Minute

// actionLead is how long before an incident an action may have caused it.
const actionLead = 10 * time.Second

// incident is what is known of one stretch of trouble. What is empty is unknown.
type incident struct {
	period
	troubles []trouble
	deeds    []deed
	losses   []model.LostWrites
}

// period began between earliest, which may be unknown, and began. If it is open, it ended after the bundle's end.
type period struct {
	earliest, began, ended time.Time
	open                   bool
	// vagueEnd says that it was over by then, and possibly much earlier.
	vagueEnd bool
}

// trouble is an interruption that the logs show, or else a finding of the recording.
type trouble struct {
	period
	fault timeline.Fault
	nodes []string
	// slows is set if writes were only slow.
	slows bool
	// cause is a clause: the title of a finding, or why a node died.
	cause  string
	grade  model.Grade
	killed bool
	lost   *timeline.Loss
}

// deed is an action. who is empty if only a log shows it.
type deed struct {
	at        time.Time
	who, what string
	// aboutSides is set for the choice of whose data is kept.
	aboutSides bool
}

// watch follows the findings that hurt clients, or call for a recovery, through the snapshots.
func (b *bundle) watch(s *model.Snapshot) {
	before := b.watched
	b.watched = map[model.FindingID]int{}
	for _, i := range before {
		b.troubles[i].lastUntil(s.At)
		b.troubles[i].open = false
	}
	for i := range s.Findings {
		f := &s.Findings[i]
		if f.Level < model.LevelWarning || (f.Kind != model.KindFault && !f.Recover) {
			continue
		}
		at, known := before[f.ID()]
		if !known {
			at = len(b.troubles)
			b.troubles = append(b.troubles, b.troubleOf(f, s))
		}
		b.watched[f.ID()], b.troubles[at].open = at, true
	}
}

func (b *bundle) troubleOf(f *model.Finding, s *model.Snapshot) trouble {
	since := cmp.Or(f.Since, s.At)
	t := trouble{period: period{began: since, ended: s.At}, cause: f.Title, grade: model.GradeOf(f.Rivals)}
	// What is found in the first seconds of a recording may be much older.
	if since.Sub(b.firstSnapshot).Abs() > 5*time.Second {
		t.earliest = since
	}
	switch {
	case judge.StopsWrites(f.Rule):
		t.fault = timeline.FaultOutage
	case f.Rule == "split-brain":
		t.fault = timeline.FaultSplit
	}
	t.slows = t.fault == 0 && f.Rule == "flow-control"
	t.lastUntil(s.At)
	return t
}

// lastUntil moves the end. If the clock was set back meanwhile, the beginning and so the length are no longer known.
func (p *period) lastUntil(at time.Time) {
	if at.Round(0).Before(p.ended) {
		p.earliest = time.Time{}
	}
	if at.Round(0).Before(p.began) {
		p.earliest, p.began = time.Time{}, at
	}
	p.ended = at
}

// loggedTrouble narrows what the logs leave open by what the recording has seen.
func (b *bundle) loggedTrouble(i *timeline.Interruption) trouble {
	t := trouble{period: period{earliest: i.Earliest, began: i.Began, ended: i.Ended}, fault: i.Fault, nodes: i.Nodes}
	t.lost = i.Lost
	if i.Cause != nil {
		t.cause, t.grade, t.killed = i.Cause.Meaning, i.Cause.Grade(), i.Cause.ID == model.CauseKilled
	}
	if !i.Earliest.IsZero() {
		t.earliest = latest(i.Earliest, b.synced.lastUntil(i.Nodes, i.Began))
	}
	if !i.Ended.IsZero() {
		return t
	}
	if back, seen := b.synced.backAfter(i.Nodes, i.Began); seen && !t.partsData() {
		t.ended, t.vagueEnd = back, true
		return t
	}
	isDown := func(n *model.Node) bool { return slices.Contains(i.Nodes, n.Name) && !n.Synced() }
	apart := i.Fault == timeline.FaultSplit && len(b.last.Partings) > 0
	t.ended, t.open = b.To, apart || slices.ContainsFunc(b.last.Nodes, isDown)
	t.vagueEnd = !t.open
	return t
}

func (t trouble) partsData() bool {
	return t.fault == timeline.FaultSplit || t.fault == timeline.FaultFounded
}

// incidents joins the troubles that overlap, and gives each incident its actions and lost writes.
func (b *bundle) incidents() (all []incident) {
	troubles := slices.Clone(b.troubles)
	for i := range b.account.Interruptions {
		t := b.loggedTrouble(&b.account.Interruptions[i])
		overlaps, mayBeOlder := t.ended.After(b.From) && !t.began.After(b.To), t.vagueEnd && t.began.Before(b.From)
		if overlaps && !mayBeOlder {
			troubles = append(troubles, t)
		}
	}
	slices.SortStableFunc(troubles, func(a, b trouble) int { return a.began.Compare(b.began) })
	for _, t := range troubles {
		if len(all) == 0 || t.began.Sub(all[len(all)-1].ended) > incidentGap {
			all = append(all, incident{period: t.period})
		}
		last := &all[len(all)-1]
		last.extend(t.period)
		last.troubles = append(last.troubles, t)
	}
	// An orderly stop of some nodes is maintenance.
	all = slices.DeleteFunc(all, func(x incident) bool { return x.mainTrouble() == nil })
	for _, d := range b.deeds() {
		x := incidentAt(all, d.at)
		if d.aboutSides {
			x = incidentOfSides(all, d.at)
		}
		if x != nil {
			x.deeds = append(x.deeds, d)
			x.deeds = slices.CompactFunc(x.deeds, func(a, b deed) bool { return a.who == b.who && a.what == b.what })
		}
	}
	for _, l := range b.losses() {
		if x := incidentOfSides(all, l.At); x != nil {
			x.losses = append(x.losses, l)
		}
	}
	return all
}

// incidentAt returns the one in which something has happened, or else the last that it borders on. It may be nil.
func incidentAt(all []incident, at time.Time) (bordering *incident) {
	for i, x := range all {
		if !at.After(cmp.Or(x.earliest, x.began).Add(-actionLead)) {
			continue
		}
		if !at.After(x.ended) {
			return &all[i]
		}
		if at.Before(x.ended.Add(incidentGap / 2)) {
			bordering = &all[i]
		}
	}
	return bordering
}

// incidentOfSides is incidentAt for the choice of a side and its lost writes. Those may come long after the data has
// parted, and during other trouble. But a death can call for a choice of its own.
func incidentOfSides(all []incident, at time.Time) *incident {
	now := incidentAt(all, at)
	if now != nil && slices.ContainsFunc(now.troubles, func(t trouble) bool { return t.fault == timeline.FaultDied }) {
		return now
	}
	for i, x := range slices.Backward(all) {
		if !x.began.After(at) && slices.ContainsFunc(x.troubles, trouble.partsData) {
			return &all[i]
		}
	}
	return now
}

func (p *period) extend(next period) {
	if next.ended.After(p.ended) {
		p.ended, p.vagueEnd = next.ended, next.vagueEnd
	}
	p.open = p.open || next.open
}

// mainTrouble returns the split brain if there was one, or else the first trouble. Logs say more of causes than
// findings about nodes that do not answer. It returns nil if nodes were only stopped, and others served.
func (x *incident) mainTrouble() *trouble {
	for _, fits := range []func(trouble) bool{
		func(t trouble) bool { return t.fault == timeline.FaultSplit && t.nodes != nil },
		func(t trouble) bool { return t.fault == timeline.FaultSplit },
		func(t trouble) bool { return t.fault == timeline.FaultDied },
		func(t trouble) bool { return t.fault != timeline.FaultStopped },
	} {
		if i := slices.IndexFunc(x.troubles, fits); i >= 0 {
			return &x.troubles[i]
		}
	}
	return nil
}

func (t trouble) isDowntime() bool { return t.fault != 0 && t.fault <= timeline.FaultDied }

func (x *incident) nodesDown() (names []string) {
	for _, t := range x.troubles {
		if t.isDowntime() {
			names = append(names, t.nodes...)
		}
	}
	slices.SortFunc(names, humanize.CompareNatural)
	return slices.Compact(names)
}

// deeds returns the actions in the audit log, those in the notes on the hosts, and the bootstraps in the error logs.
func (b *bundle) deeds() (all []deed) {
	runs := slices.Clone(b.runs)
	for _, note := range b.notes {
		var journal actions.History
		if json.Unmarshal(note.Journal, &journal) == nil {
			runs = append(runs, slices.DeleteFunc(journal.Runs, func(r actions.PastRun) bool { return !r.Ended })...)
		}
		if g := note.GivenUp; g != nil && len(g.Nodes) > 0 {
			what := "Keep the data of " + strings.Join(g.Kept, ", ")
			all = append(all, deed{at: note.At, who: b.person(g.By), what: what, aboutSides: true})
		}
	}
	for i := range runs {
		r := &runs[i]
		what := b.planned(r, r.Title)
		if r.Stage != actions.Done.String() {
			what += " (not completed)"
		}
		all = append(all, deed{at: r.Began, who: b.person(r.User), what: what})
	}
	for _, e := range b.account.Entries {
		during := func(r actions.PastRun) bool { return e.At.After(r.Began.Add(-time.Second)) && e.At.Before(r.Last) }
		if e.Kind == errorlog.Founding && !slices.ContainsFunc(runs, during) {
			what := "a cluster was started from the data of " + e.Node + "; by whom is not on record"
			all = append(all, deed{at: e.At, what: what})
		}
	}
	slices.SortStableFunc(all, func(a, b deed) int { return a.at.Compare(b.at) })
	return all
}

// losses returns the best record of each loss. The nodes of one side have lost the same writes, so they count once.
func (b *bundle) losses() (all []model.LostWrites) {
	records := slices.Clone(b.last.LostWrites)
	for _, note := range b.notes {
		if note.Lost != nil {
			records = append(records, *note.Lost)
		}
	}
	for _, next := range records {
		i := slices.IndexFunc(all, func(l model.LostWrites) bool {
			return l.ID == next.ID || (l.First != "" && l.First == next.First)
		})
		switch {
		case i < 0:
			all = append(all, next)
		case next.Transactions > all[i].Transactions:
			all[i] = next
		case next.Transactions == all[i].Transactions && next.Supersedes(&all[i]):
			all[i] = next
		}
	}
	return all
}
