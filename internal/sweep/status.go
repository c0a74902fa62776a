package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/clue/culprit"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/prose"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Status is how a run goes. It has figures, and no grade: the verdict says whether the trouble is over.
type Status struct {
	*Survey
	Order
	Before, Now Service
	Killed      int
	Spared      int
	// QueryRule is that of the run, if it has one, and Matched counts the statements that it has held back.
	QueryRule clue.QueryRule
	Matched   int64
	InPart    bool      // not every ProxySQL has the rule
	Until     time.Time // zero unless it keeps killing
	Limits    bool      // it limits the account
	// CameBack is true if the load is there again after a single kill.
	CameBack bool
	// Lingers is true if most copies still run some seconds after a query rule, and a kill may be proposed for them.
	Lingers bool
	// LetsAllThrough is true if a diversion holds nothing back, since every copy comes inside a transaction.
	LetsAllThrough bool
	// MayRepeat is false if a node cannot take a stream of kills.
	MayRepeat bool
	// WhenPaused is the service that has made the kills pause. It is unknown while they go on.
	WhenPaused Service
	// Err is why the kills cannot be sent.
	Err error

	text string
}

// StatusOf is false for the plan of another kind of action.
func StatusOf(p *actions.Plan) (Status, bool) {
	if p == nil || !Owns(p) {
		return Status{}, false
	}
	j := p.Subject.(*job)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status := j.status
	status.Survey, status.Order, status.Limits = j.Survey, j.Order, j.limit > 0
	return status, true
}

// nodeState is how the last pass over a node went.
type nodeState struct {
	err     error
	ending  int
	pending bool // kills are still to be sent, or their effect to be read
}

func (j *job) note(node string, p *pass, state nodeState) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	if p.at.After(j.meterOf(node).sum.at) && j.runs == j.confirmed { // an observer's last pass may end late
		j.meterOf(node).add(p)
		for _, t := range p.others {
			j.noteOther(t)
		}
	}
	if !j.runs {
		return
	}
	j.byNode[node] = state
	j.status.Killed += p.killed
	j.status.Spared += p.spared
	j.sent = append(j.sent, p.sent[:min(len(p.sent), killsAudited-len(j.sent))]...)
}

// sumNodes leaves out the nodes that are down: their clients have moved on.
func (j *job) sumNodes(s *model.Snapshot) (all nodeState) {
	nodes := lookup.Where(j.scope(s), reachable)
	if len(nodes) == 0 {
		all.err = errors.New("no node answers")
	}
	for _, n := range nodes {
		state, read := j.byNode[n.ID]
		all.ending += state.ending
		all.pending = all.pending || state.pending || !read
		if state.err != nil {
			all.err = fmt.Errorf("%s: %w", n.Name, state.err)
		}
	}
	return all
}

const (
	// settles is left out of the measure: the clients that had queued get through at once.
	settles = time.Second
	// watchedFor is how long the service is measured after a single kill.
	watchedFor = 7 * time.Second
	// A step is taken back if commits fall below that share within that time.
	brakesBelow, brakesWithin = 2.0 / 3, time.Minute
)

// update brings the status up to date.
func (j *job) update(s *model.Snapshot) Status {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status, all := &j.status, j.sumNodes(s)
	status.Before, status.Now = j.before, j.serviceSince(s, j.began.Add(settles))
	status.CameBack, status.Err = j.cameBack(s), cmp.Or(j.halted, all.err)
	status.MayRepeat = j.MayRepeat(s)
	j.brake(s)
	status.Order = j.Order
	status.text = status.countSentence(j.Idle)
	if j.Rule != NoRule {
		status.Lingers = j.lingers(s)
		text, err := j.describeRule()
		status.text, status.Err = text, cmp.Or(j.halted, err)
	}
	if status.Spared > 0 {
		status.text += " " + phrase.Number(status.Spared, "was", "were") + " spared."
	}
	if all.ending > 0 {
		status.text += " " + phrase.Number(all.ending, "is", "are") + " still ending."
	}
	switch {
	case status.Err != nil:
		status.text = prose.Join(status.text, "The action fails.", model.Printable(status.Err.Error(), 300))
	case status.WhenPaused.Known:
		status.text += " The action is paused, since " + status.Worse() + "."
	case status.CameBack && j.Idle:
		status.text += " Clients are still kept out."
	case status.CameBack:
		status.text += " The statement has come back."
	}
	return *status
}

// lingers reports whether a kill is proposed for the copies that a query rule has left running. A killed client keeps
// its place in the pool, so while that is full, the copies get more time to end and free theirs.
func (j *job) lingers(s *model.Snapshot) bool {
	const inFullPool = 20 * time.Second
	wait := watchedFor
	if hasQueue(s) {
		wait = inFullPool
	}
	holds := !j.paused.Load() && time.Since(j.began) > wait
	return holds && j.Call == culprit.NoSign && float64(j.running()) > max(j.before.copies/2, 1)
}

// hasQueue reports whether clients wait in a balancer.
func hasQueue(s *model.Snapshot) bool {
	waits := func(q clue.Queue) bool { return q.Waiting > 0 || q.Frontend }
	isFull := func(b model.Balancer) bool { return slices.ContainsFunc(b.Found.Queues, waits) }
	return slices.ContainsFunc(s.Balancers, isFull)
}

// cameBack reports whether new copies crowd a node after a single kill.
func (j *job) cameBack(s *model.Snapshot) bool {
	if j.Lasts > 0 || j.limit > 0 || !j.status.Now.Known {
		return false
	}
	if j.Idle {
		return j.status.Now.Refused > 0 || hasQueue(s)
	}
	return float64(j.running()) > max(j.before.copies/4, 1)
}

// running counts the copies of the last passes.
func (j *job) running() (copies int) {
	for _, m := range j.meters {
		copies += len(m.running)
	}
	return copies
}

// brake pauses a run that keeps killing if commits fall in its first minute. They may fall for another reason, or by
// chance, but a needless pause costs only one key.
func (j *job) brake(s *model.Snapshot) {
	const over = 6 * time.Second
	age := time.Since(j.began)
	if j.Lasts == 0 || j.braked || age < settles+over || age > brakesWithin {
		return
	}
	// A diversion spares transactions, and from so few commits, chance alone would end it before the old copies end.
	if j.status.QueryRule.Diverts && j.before.Commits < 1 {
		return
	}
	lately := j.serviceSince(s, time.Now().Add(-over))
	if lately.Known && lately.Commits < brakesBelow*j.before.Commits {
		j.braked, j.status.WhenPaused = true, lately
		j.paused.Store(true)
	}
}

// Count says how many statements or connections the run has hit.
func (s *Status) Count() string {
	switch {
	case s.QueryRule.Diverts:
		return phrase.Int(s.Matched) + " matched"
	case s.Rule == Refuse:
		return phrase.Int(s.Matched) + " refused"
	case s.Rule == Delay:
		return phrase.Int(s.Matched) + " delayed"
	}
	return phrase.Int(int64(s.Killed)) + " killed"
}

// countSentence is Count for a result.
func (s *Status) countSentence(idle bool) string {
	switch {
	case s.QueryRule.Diverts:
		return phrase.Number(int(s.Matched), "statement has", "statements have") + " matched."
	case s.Rule == Refuse:
		return phrase.Number(int(s.Matched), "statement was", "statements were") + " refused."
	case s.Rule == Delay:
		return phrase.Number(int(s.Matched), "statement was", "statements were") + " delayed."
	case idle:
		return phrase.Number(s.Killed, "connection was", "connections were") + " killed."
	}
	return phrase.Number(s.Killed, "statement was", "statements were") + " killed."
}

// Worse gives the reason for a pause.
func (s *Status) Worse() string {
	return "commits are worse, " + Rate(s.Before.Commits) + "/s before and " + Rate(s.WhenPaused.Commits) + "/s after"
}

// Resume ends the pause of a plan's run, for good.
func Resume(p *actions.Plan) {
	j := p.Subject.(*job)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.status.WhenPaused = Service{}
	j.paused.Store(false)
}
