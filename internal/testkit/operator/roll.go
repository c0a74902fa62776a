package operator

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/rolling"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
)

// Setback is a node failure during a rolling restart.
type Setback struct {
	Seed   uint64
	Op     Operation // Kill, Hang or Cut
	Target target
	Move   int           // number of moves completed before it
	After  time.Duration // delay after the next move starts
	For    time.Duration // time until it is repaired; 0: not without the recovery
}

// target is the node that a setback hits.
type target string

const (
	restarting target = "the node whose turn it is"
	another    target = "another one"
	donor      target = "the donor" // if there is one, else another one
)

// RandomSetback derives a setback from a seed.
func RandomSetback(seed uint64) Setback {
	d := rand.New(rand.NewPCG(seed, 17))
	return Setback{
		Seed: seed, Op: pick(d, Kill, Hang, Cut), Target: pick(d, restarting, another, donor), Move: d.IntN(9),
		After: pick[time.Duration](d, 0, 300, 1000, 2500, 6000, 12000) * time.Millisecond,
		For:   pick[time.Duration](d, 0, 0, 4, 20, 90) * time.Second,
	}
}

func (b *Setback) String() string {
	return fmt.Sprintf("seed %d: %s of %s, %v after move %d began, for %v", b.Seed, b.Op, b.Target, b.After, b.Move+1, b.For)
}

// detectionTime is how long the group and the console may take to notice a failed node.
const detectionTime = 12 * time.Second

// roller runs a rolling restart, and follows its advice when it stops.
type roller struct {
	*person
	setback  *Setback
	moves    int
	failures []string
	done     sync.WaitGroup // the setback

	mutex sync.Mutex
	hit   string    // the failed node, or ""
	at    time.Time // since when
}

// markDown records the failed node; "" clears it.
func (r *roller) markDown(node string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.hit, r.at = node, time.Now()
}

func (r *roller) markUp(node string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.hit == node {
		r.hit = ""
	}
}

// otherDown returns a node other than this one whose failure must have been noticed by now, or "".
func (r *roller) otherDown(node string) string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.hit == node || time.Since(r.at) < detectionTime {
		return ""
	}
	return r.hit
}

// Roll runs a rolling restart with a setback, follows the advice and checks the outcome.
func Roll(ctx context.Context, a Testbed, b Setback) *Round {
	sleep(ctx, 3*time.Second)
	r := &roller{person: &person{testbed: a, incident: &Incident{Seed: b.Seed}, began: time.Now()}, setback: &b}
	bounded, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	stuck := r.run(bounded)
	r.done.Wait()
	if stuck == recovered { // the setback may have come at the very end
		stuck = r.recover(bounded)
	}
	out := &Round{Incident: *r.incident, Transcript: r.transcript(), Acted: r.acted, Keys: r.keys, Answers: r.answers, Took: time.Since(r.began), Failures: r.failures}
	if stuck != recovered {
		out.Failures = append(out.Failures, "stuck: "+stuck)
		return out
	}
	out.judge(a.Judge(ctx, a.Nodes()), r.givenUp)
	return out
}

// run runs the restart, switching to the recovery when told to.
func (r *roller) run(ctx context.Context) (stuck string) {
	for {
		c, err := r.testbed.Console(ctx)
		if err != nil {
			return "galeratop failed to start: " + err.Error()
		}
		stuck = r.runSession(ctx, c)
		c.stop()
		if stuck != interrupted {
			return stuck
		}
		r.note("galeratop recover")
		if stuck := r.recover(ctx); stuck != recovered {
			return "in the recovery, " + stuck
		}
		r.markDown("")
	}
}

// runSession acts like `galeratop rolling` until the restart is done or needs a recovery.
func (r *roller) runSession(ctx context.Context, c *Console) (stuck string) {
	a := &rolling.Assistant{Runner: c.Runner, Hosts: c.Hosts, Audit: c.Audit, Session: c.Session}
	a.Request(rolling.Order{Drain: 2 * time.Second, Settle: 2 * time.Second})
	last, since := "", time.Now()
	for ctx.Err() == nil {
		a.Refresh(ctx)
		m := a.Next()
		if now := fmt.Sprint(m.Kind, m.Node, m.Recover); now != last {
			last, since = now, time.Now()
			r.note(m.Title)
		}
		waited := time.Since(since)
		switch {
		case m.Kind == steps.Done:
			return recovered
		case m.Kind == steps.Act:
			r.execute(ctx, c, a, m)
		case m.Recover && waited > fallbackAfter:
			return interrupted
		case waited > stuckAfter:
			return "no progress: " + m.Title
		case m.Question == nil || m.Question.Answers[0] == rolling.Abort:
			sleep(ctx, 2*time.Second)
		default:
			if r.moves > 0 {
				sleep(ctx, retryPause)
			}
			word := m.Question.Answers[0]
			r.typeLine(word)
			if err := a.Answer(m, word); err != nil {
				r.note("is told: " + err.Error())
			}
		}
	}
	return "out of time"
}

// execute runs a move, and starts the setback if it is due.
func (r *roller) execute(ctx context.Context, c *Console, a *rolling.Assistant, m *steps.Move) {
	node := c.name(m.Node)
	if away := r.otherDown(node); m.Plan.Action == service.Stop && away != "" {
		r.failures = append(r.failures, fmt.Sprintf("%s was stopped while %s was down", node, away))
	}
	r.note(m.Plan.Title)
	if r.moves++; r.moves == r.setback.Move+1 {
		r.done.Go(func() { r.inject(ctx, c, node) })
	}
	run, _ := a.Start(ctx, m)
	for range run.Progress() { // drain
	}
	result := run.Result()
	a.Ended(m, result, run.Readings())
	r.note(result.Stage.String() + ": " + result.Text)
	if m.Plan.Action == service.Start && result.Stage == actions.Done {
		r.markUp(node)
	}
}

// repairs maps each failure to the operation that undoes it.
var repairs = map[Operation]Operation{Kill: Start, Hang: Resume, Cut: Heal}

// inject fails a node, and repairs it after Setback.For. A network cut always ends, since no advice can fix it.
func (r *roller) inject(ctx context.Context, c *Console, node string) {
	b := r.setback
	sleep(ctx, b.After)
	victim, lasts := r.victim(c, node), b.For
	r.markDown(victim)
	r.testbed.Do(ctx, b.Op, victim)
	if lasts == 0 && b.Op == Cut {
		lasts = 2 * time.Minute
	}
	if lasts > 0 {
		sleep(ctx, lasts)
		r.testbed.Do(ctx, repairs[b.Op], victim)
		r.markDown("")
	}
}

// victim resolves the setback's target to a node.
func (r *roller) victim(c *Console, node string) string {
	if r.setback.Target == restarting {
		return node
	}
	s := c.Runner.Latest()
	for i := range s.Transfers {
		if d := c.name(s.Transfers[i].DonorID); r.setback.Target == donor && d != "" {
			return d
		}
	}
	others := slices.DeleteFunc(slices.Clone(r.testbed.Nodes()), func(n string) bool { return n == node })
	return others[int(r.setback.Seed)%len(others)]
}
