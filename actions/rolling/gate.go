package rolling

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	work "github.com/galeratop/galeratop/model/diagnosis/progress"
	"github.com/galeratop/galeratop/model/galera"
)

// The words with which a person goes on in spite of the gate.
const (
	skipWarming = "skip warming"
	acceptSST   = "accept an SST"
)

// gate returns why the next node must not be stopped yet in a quiet cluster, or nil.
func (t *progress) gate() *Move {
	for _, n := range t.Snapshot.Members().Nodes {
		if why := work.WhyCold(n); why != "" && n != t.node {
			const harm = "A cold node that gets more clients can stall all writes by flow control."
			if m := t.waitUnless("warming", why, actions.Waiver{Words: skipWarming, Risk: harm}); m != nil {
				return m
			}
		}
	}
	f := galera.ForecastJoin(t.Snapshot, galera.JoinerOf(t.node), galera.GroupRate(t.Snapshot))
	words, away := f.Describe(t.Snapshot), t.downtime()
	if f.Kind != galera.ProspectIST {
		return new(t.wait(codeSSTRisk, t.member.Name+" would not rejoin by IST: "+words))
	}
	if closes := f.Rate.Known && !f.Endless && f.Full; !closes || f.Span >= away {
		return nil
	}
	why := t.member.Name + " might not rejoin by IST in time, after about " + humanize.Roughly(away) + ": " + words
	harm := t.member.Name + " may need a full copy of the data to return."
	return t.waitUnless(codeSSTRisk, why, actions.Waiver{Words: acceptSST, Risk: harm})
}

func (t *progress) waitUnless(code, why string, waiver actions.Waiver) *Move {
	if slices.Contains(t.Declared, waiver.Words) {
		return nil
	}
	m := t.wait(code, why)
	m.Waiver = &waiver
	return &m
}

// downtime returns for how long the node is expected to be away: as long as an earlier one, or as its dirty pages take.
func (t *progress) downtime() time.Duration {
	const least, flushedPerSecond = time.Minute, 100 << 20 // a modest volume in a cloud
	away := least + time.Duration(work.Dirty(t.node)/flushedPerSecond)*time.Second
	for _, member := range t.order.Nodes {
		var took time.Duration // without the time in which the procedure stood
		for _, r := range t.runsOf(member, service.Stop, service.Upgrade, service.Start) {
			if r.Stage == actions.Done.String() && r.Came != actions.ArrivalSST {
				took += r.Last.Sub(r.Began)
			}
		}
		away = max(away, took)
	}
	return away
}

// stallSince describes a stall of the clients' writes that has lasted beyond a time; "" if there was none.
func (t *progress) stallSince(since time.Time) string {
	const least = 10 * time.Second // a change of membership holds writes up for some seconds
	counts := func(rule string, level model.Level, began, ended time.Time) bool {
		long := min(ended.Sub(since), ended.Sub(began)) >= least
		return long && level >= model.LevelWarning && work.StallsClients(rule)
	}
	for _, f := range t.Snapshot.Findings {
		if counts(f.Rule, f.Level, f.Since, t.Snapshot.At) {
			return f.Title
		}
	}
	for _, e := range t.Snapshot.Events {
		if counts(e.Rule, e.Peak, e.At.Add(-e.Lasted), e.At) {
			return e.Text
		}
	}
	return ""
}

// pauseAfterStall hands the procedure back to the person before it takes out another node.
func (t *progress) pauseAfterStall() *Move {
	stall := t.stallSince(t.procedure.At)
	if begun := len(t.runsOf(t.member, drain)) > 0; stall == "" || begun || len(t.done) == 0 {
		return nil
	}
	why := "paused, since clients have stalled: " + stall
	return &Move{Kind: Stopped, Code: codeStalled, Node: t.member.Name, Why: why}
}
