package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// Step is something that can follow a run.
type Step int

// The steps.
const (
	NoStep Step = iota
	KeepKilling
	Throttle
	Limit
	Explain // leads to the statement's index
	Undo    // ends the kills, or lifts the limit
)

// Status is how a run goes.
type Status struct {
	*Survey
	Order
	Effect      Effect
	Before, Now Service
	Next        Step // the one that the effect calls for
	Killed      int
	Spared      int       // for the size of their rollback
	Until       time.Time // zero unless it keeps killing
	Limits      bool      // it limits the account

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
	if len(p.sent) > 0 {
		j.lastKill = time.Now()
	}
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
	// judgedAfter is how long it takes to say that a step has not helped, or that a single kill has.
	judgedAfter = 7 * time.Second
	goneAfter   = time.Minute
)

// judge brings the status up to date.
func (j *job) judge(s *model.Snapshot) Status {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	status, all := &j.status, j.sumNodes(s)
	status.Before, status.Now = j.before, j.serviceSince(s, j.began.Add(settles))
	status.Effect = j.effect()
	j.inVain = j.inVain || status.Effect == Unchanged
	why := j.describeEffect()
	if err := cmp.Or(j.halted, all.err); err != nil {
		status.Effect, why = Failed, "It fails: "+model.Printable(err.Error(), 300)
	}
	status.text = phrase.Int(int64(status.Killed)) + " killed"
	if status.Spared > 0 {
		status.text += ", " + phrase.Int(int64(status.Spared)) + " spared for a large or unknown rollback"
	}
	if all.ending > 0 {
		status.text += ", " + phrase.Int(int64(all.ending)) + " still rolling back"
	}
	status.text, status.Next = strings.TrimSpace(status.text+". "+why), j.next(s)
	return *status
}

func (j *job) effect() Effect {
	effect := effectOf(&j.status.Before, &j.status.Now)
	switch {
	case !j.before.Known:
		return Unmeasured
	case j.Lasts > 0 && time.Since(j.lastKill) >= goneAfter && j.status.Now.copies < 1:
		return Gone
	case (effect == Helped || effect == Partly) && j.endedByItself():
		return Gone
	case j.Lasts > 0 && effect == Helped:
		return Helped
	case time.Since(j.began) < judgedAfter:
		return TooEarly
	case effect == Helped && j.cameBack():
		return Partly
	case effect == Helped && j.limit > 0: // MySQL does not count the logins that a limit refuses
		return Partly
	}
	return effect
}

// endedByItself reports whether a better service is not our doing: nothing was killed, or the kills have not helped for
// as long as there was something to kill.
func (j *job) endedByItself() bool {
	const quiet = 2 * time.Second
	unneeded := j.status.Killed == 0 || j.inVain
	return j.limit == 0 && unneeded && time.Since(j.lastKill) >= quiet
}

// cameBack reports whether new copies crowd a node after a single kill.
func (j *job) cameBack() bool {
	running := 0
	for _, m := range j.meters {
		running += len(m.running)
	}
	return j.Lasts == 0 && j.limit == 0 && float64(running) > max(j.before.copies/4, 1)
}

func (j *job) describeEffect() string {
	switch j.status.Effect {
	case TooEarly:
		return "It is too early to say whether that helps."
	case Helped:
		return "It has helped: the other clients are served better."
	case Gone:
		return "Nothing matches any more."
	case Partly:
		return "The other clients are served better, but " + cmp.Or(j.remaining(), "the account is limited") + "."
	case Unchanged:
		return "It has not helped: " + cmp.Or(j.remaining(), "the other clients are served as before") + "."
	case Worse:
		return "It has made things WORSE for the other clients."
	}
	if j.byRule {
		return ""
	}
	return "Whether that helps could not be measured."
}

// remaining says what is left of the overload, if anything.
func (j *job) remaining() string {
	switch now := &j.status.Now; {
	case j.cameBack():
		return "the statement has come back"
	case j.retries():
		return "its clients send the statement again at once"
	case now.full:
		return "all connections of a node are still in use"
	case now.refuses():
		return "logins are refused"
	}
	return ""
}

func (j *job) retries() bool { return j.Lasts > 0 && !comparison{&j.before, &j.status.Now}.relieved() }

// next returns the step to propose. Kills that help only buy time for the index.
func (j *job) next(s *model.Snapshot) Step {
	effect, now := j.status.Effect, &j.status.Now
	switch {
	case effect == Helped && j.Lasts > 0 && j.Example.Process != nil:
		return Explain
	case effect == TooEarly, effect == Helped, effect == Failed:
		return NoStep
	case j.limit > 0 && effect == Partly && len(j.other.own) == 0:
		return NoStep
	case j.limit > 0:
		return Undo
	case j.Lasts > 0:
		return j.nextWhileKilling(j.mayLimit(s))
	case !j.MayRepeat(s) && j.cameBack():
		return Explain
	case j.cameBack(), j.Idle && now.refuses():
		return KeepKilling
	}
	return NoStep
}

func (j *job) nextWhileKilling(mayLimit bool) Step {
	effect, now := j.status.Effect, &j.status.Now
	switch {
	case effect == Unmeasured:
		return NoStep
	case effect == Gone:
		return Undo
	case mayLimit && effect != Worse && (j.retries() || now.full):
		return Limit
	case effect != Worse && j.retries() && j.Example.Process != nil:
		return Explain
	case effect == Partly:
		return NoStep
	}
	return Undo
}

// Shown returns the stage whose colour a step of any plan gets. Kills that were sent are green only if they helped.
func Shown(p *actions.Plan, stage actions.Stage) actions.Stage {
	if status, is := StatusOf(p); is && stage == actions.Done && status.Effect != Helped {
		return actions.NotYet
	}
	return stage
}

// mayLimit reports whether a limit would hit only the load.
func (j *job) mayLimit(s *model.Snapshot) bool {
	if j.Filter != nil || j.routine {
		return false
	}
	return j.other.dedicated(&j.status.Now) && checkOwnHistory(s).Verdict == actions.Met
}
