package sweep

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/judge"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Effect is what the kills have achieved. Of several nodes, the last in this order counts.
type Effect int

// The effects.
const (
	Helped Effect = iota + 1
	TooEarly
	Ending // killed threads still roll back
	CameBack
	StillFull // the node has no connection for other clients
	Failed
	AsksAgain // the price has grown
)

// Status is how a run goes.
type Status struct {
	Selector
	Effect Effect
	Killed int
	Until  time.Time // zero unless it keeps killing
	Limits bool      // it limits the account

	text string
}

// StatusOf is false for the plan of another kind of action.
func StatusOf(p *actions.Plan) (Status, bool) {
	if p == nil {
		return Status{}, false
	}
	j, is := p.Subject.(*job)
	if !is {
		return Status{}, false
	}
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status := j.status
	status.Selector, status.Limits = j.Selector, j.limit > 0
	return status, true
}

// history is the passes over one node.
type history struct {
	first  pass
	last   time.Time
	recent []pass
	err    error // of the last
}

// meanCopies weighs each pass by the time before it: on a full server, passes come in bursts, and the storm in between.
func (h *history) meanCopies() int {
	var sum, all float64
	for _, p := range h.recent {
		sum, all = sum+float64(p.copies-p.ending)*p.gap.Seconds(), all+p.gap.Seconds()
	}
	return int(math.Round(sum / all))
}

func (j *job) begin(nodes []*model.Node, now time.Time) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.byNode = map[string]*history{}
	for _, n := range nodes {
		j.byNode[n.ID] = &history{}
	}
	if j.lasts > 0 {
		j.status.Until = now.Add(j.lasts)
	}
}

func (j *job) note(node string, p pass, err error) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.status.Killed += p.killed
	j.sent = append(j.sent, p.sent[:min(len(p.sent), killsAudited-len(j.sent))]...)
	h := j.byNode[node]
	h.err, p.sent = err, nil
	if p.at.IsZero() {
		return
	}
	p.gap, h.last = p.at.Sub(h.last), p.at
	switch {
	case h.first.at.IsZero():
		h.first = p
	case j.lasts == 0: // only the end counts
		h.recent = []pass{p}
	default:
		h.recent = append(slices.DeleteFunc(h.recent, func(old pass) bool { return p.at.Sub(old.at) > judgedOver }), p)
	}
}

// judge brings the status up to date.
func (j *job) judge(s *model.Snapshot) Status {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	var worst Effect
	var why string
	for _, n := range j.nodes(s) {
		if effect, text := j.effectOn(n, j.byNode[n.ID]); effect > worst {
			worst, why = effect, text
		}
	}
	if j.halted != nil {
		worst, why = Failed, "Stopped: "+model.Printable(j.halted.Error(), 300)+"."
	}
	if _, grown := errors.AsType[priceError](j.halted); grown {
		worst = AsksAgain
	}
	j.status.Effect, j.status.text = worst, phrase.Int(int64(j.status.Killed))+" killed. "+why
	return j.status
}

func (j *job) effectOn(n *model.Node, h *history) (Effect, string) {
	if h.err != nil {
		return Failed, "It fails on " + n.Name + ": " + model.Printable(h.err.Error(), 300)
	}
	if h.last.Sub(h.first.at) < judgedOver {
		return TooEarly, "It is too early to say whether that has helped."
	}
	now, ending := h.meanCopies(), h.recent[len(h.recent)-1].ending
	figures := phrase.Number(now, "copy runs", "copies run")
	if j.Idle {
		figures = phrase.Number(now, "connection is", "connections are") + " idle"
	}
	before := max(h.first.copies, j.copies/len(j.Nodes))
	figures += " on " + n.Name
	if before > now {
		figures += fmt.Sprintf(", against %d before", before)
	}
	figures += "."
	switch {
	case judge.IsFull(n):
		return StillFull, "It has not helped enough: all connections are still in use, and " + figures
	case now > j.bearable(before) && now <= before/2:
		return CameBack, "It has helped only in part: " + figures
	case now > j.bearable(before):
		return CameBack, "It has not helped: " + figures
	case ending > 0 && j.lasts == 0:
		return Ending, phrase.Number(ending, "thread is", "threads are") + " still rolling back on " + n.Name + "."
	}
	return Helped, "It has helped: " + figures
}

// bearable returns how many copies may be left if the kills are to count as a help.
func (j *job) bearable(before int) int {
	const leastCores = 2
	switch {
	case j.limit > 0:
		return int(j.limit) * len(j.Accounts)
	case j.Idle:
		return before / 2
	}
	return min(before/2, max(j.cores, leastCores))
}
