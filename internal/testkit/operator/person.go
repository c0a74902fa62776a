package operator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/errorlog"
)

// person follows the advice literally. Beyond the moves, they only know which hosts are destroyed.
type person struct {
	testbed  Testbed
	incident *Incident
	thinks   time.Duration // before each answer
	// These may be nil.
	chooses func(node string, rivals []string) // is told each choice of whose data is kept
	vouches func(node string) bool             // whether to answer that a node has no writes of its own
	leaves  func(*Console) bool                // whether to leave for good
	started func()                             // is called as each step begins to run
	waits   func()                             // is called each second while a step runs
	checks  func()                             // makes it true that no unknown member runs

	offered []string // the nodes at the first question of whose data is kept
	end     string   // the code of the last move

	stopsWrites bool // the person has agreed to that for the next step
	keys        int
	answers     int
	kept        string   // ID of the node whose data is kept, once that was asked
	givenUp     []string // nodes whose writes the person agreed to lose
	log         []string
	acted       []string // situations in which a plan was offered
	began       time.Time

	current      stage     // the current stage
	since        time.Time // when it was reached
	tries        int       // attempts at this stage
	visited      map[stage]bool
	lastProgress time.Time // when a plan last ran or a new stage was reached
	typed        map[steps.ManualCommand]bool
	left         bool
}

// stage identifies a move; while it stays the same, there is no progress.
type stage struct {
	situation string
	kind      steps.Kind
	node      string
	need      steps.Need
}

// How long the person waits before trying the alternative, and before the recovery counts as stuck.
const (
	fallbackAfter = 45 * time.Second
	stuckAfter    = 5 * time.Minute
	retryPause    = 5 * time.Second // between retries of something that needs a manual fix
)

// mostSteps ends a recovery that goes round in circles.
const mostSteps = 40

// The ways in which a recovery ends.
const (
	recovered   = ""
	interrupted = "left"
	abandoned   = "left for good"
)

// recover runs the recovery to its end. It returns where it got stuck, or "" if galeratop reported success.
func (p *person) recover(ctx context.Context) (stuck string) {
	p.began, p.lastProgress = time.Now(), time.Now()
	p.typed, p.visited = map[steps.ManualCommand]bool{}, map[stage]bool{}
	for {
		c, err := p.testbed.Console(ctx)
		if err != nil {
			return "galeratop failed to start: " + err.Error()
		}
		stuck = p.runSession(ctx, c)
		c.stop()
		if stuck != interrupted {
			return stuck
		}
	}
}

func (p *person) runSession(ctx context.Context, c *Console) (stuck string) {
	for {
		c.Refresh(ctx)
		m := c.Next()
		p.track(c, m)
		switch {
		case p.leaves != nil && p.leaves(c):
			return abandoned
		case ctx.Err() != nil:
			return "out of time: " + describe(m)
		case time.Since(p.lastProgress) > stuckAfter, len(p.acted) > mostSteps:
			return "no progress: " + describe(m)
		case p.incident.Traits.QuitAfter > 0 && p.answers >= p.incident.Traits.QuitAfter && !p.left:
			p.left = true
			p.note("leaves, and starts again")
			return interrupted
		}
		switch m.Kind {
		case steps.Done:
			p.end = m.Code
			return recovered
		case steps.Ask:
			p.answer(ctx, c, m)
		case steps.Act:
			p.confirm(ctx, c, m)
		case steps.Watch:
			p.watch(ctx, c, m)
		case steps.Refused:
			p.refused(ctx, c, m)
		}
	}
}

func describe(m *steps.Move) string { return fmt.Sprintf("%s, %s: %s", m.Situation, m.Kind, m.Title) }

// track records the current stage.
func (p *person) track(c *Console, m *steps.Move) {
	now := stage{situation: m.Situation, kind: m.Kind, node: c.name(m.Node)}
	if m.Question != nil {
		now.need = m.Question.Need
	}
	if now != p.current {
		p.current, p.since, p.tries = now, time.Now(), 0
		if !p.visited[now] {
			p.visited[now], p.lastProgress = true, time.Now()
		}
		p.note(describe(m))
		if m.Kind == steps.Refused || now.need == steps.NeedWords || now.need == steps.NeedMended {
			p.note("is told: " + m.Means)
		}
	}
}

func (p *person) note(text string) {
	p.log = append(p.log, fmt.Sprintf("%6.1f %s", time.Since(p.began).Seconds(), text))
}

// typeLine simulates typing a line, and counts the keys.
func (p *person) typeLine(line string) {
	time.Sleep(p.thinks + time.Second/2)
	p.keys += len(line) + 1
	p.answers++
	p.tries++
	p.note("types " + line)
}

// acceptLoss records that the loss of these nodes' writes was announced before confirmation.
func (p *person) acceptLoss(c *Console, ids []string) {
	for _, id := range ids {
		p.givenUp = append(p.givenUp, c.name(id))
	}
}

func (p *person) answer(ctx context.Context, c *Console, m *steps.Move) {
	q := m.Question
	switch q.Need {
	case steps.NeedRead:
		c.Read(ctx, q, nil)
		if p.tries++; p.tries > 1 {
			c.next(ctx)
		}
	case steps.NeedPosition:
		p.typeLine(q.Answers[0])
		c.Read(ctx, q, nil)
	case steps.NeedSide:
		p.chooseSide(ctx, c, m)
	case steps.NeedTransfer:
		if p.vouches != nil && p.vouches(c.name(m.Node)) && len(q.Answers) > 1 {
			p.reply(ctx, c, m, q.Answers[1])
			return
		}
		p.acceptLoss(c, m.GivesUp)
		p.reply(ctx, c, m, q.Answers[0]) // the person does not know where the node was
	case steps.NeedMended:
		if p.checks != nil && slices.Contains(m.Will, errorlog.CauseByID("lone-arbitrator").Cure) {
			p.checks()
		}
		sleep(ctx, retryPause)
		p.reply(ctx, c, m, q.Answers[0]) // the faults of an incident are over by now
	case steps.NeedWords:
		p.declare(ctx, c, m)
	}
}

func (p *person) reply(ctx context.Context, c *Console, m *steps.Move, words string) {
	p.typeLine(words)
	if err := c.Answer(m, words); err != nil {
		p.note("is told: " + err.Error())
		c.next(ctx)
	}
}

// chooseSide prefers the side chosen before, then the largest, then the most advanced.
func (p *person) chooseSide(ctx context.Context, c *Console, m *steps.Move) {
	before := func(s steps.Side) int {
		if slices.Contains(s.Nodes, p.kept) {
			return 1
		}
		return 0
	}
	best := slices.MaxFunc(m.Sides, func(a, b steps.Side) int {
		return cmp.Or(before(a)-before(b), cmp.Compare(len(a.Nodes), len(b.Nodes)), cmp.Compare(a.Seqno.Or(-1), b.Seqno.Or(-1)))
	})
	offered := func(id string) bool { return slices.Contains(m.Question.Nodes, id) }
	if before(best) == 0 || !offered(p.kept) {
		p.kept = best.Nodes[slices.IndexFunc(best.Nodes, offered)]
	}
	if p.offered == nil {
		for _, id := range m.Question.Nodes {
			p.offered = append(p.offered, c.name(id))
		}
	}
	known := len(p.givenUp)
	p.acceptLoss(c, m.GivesUp)
	for _, s := range m.Sides {
		if !slices.Equal(s.Nodes, best.Nodes) {
			p.acceptLoss(c, s.Nodes)
		}
	}
	if p.chooses != nil {
		p.chooses(c.name(p.kept), slices.Clone(p.givenUp[known:]))
	}
	p.reply(ctx, c, m, m.Question.Answers[slices.Index(m.Question.Nodes, p.kept)])
}

// declare declares a node lost only if it really is.
func (p *person) declare(ctx context.Context, c *Console, m *steps.Move) {
	q := m.Question
	for i, id := range q.Nodes {
		if !p.incident.destroyed(c.name(id)) {
			continue
		}
		words := q.Words
		if words == "" {
			words = q.Answers[i]
		}
		survives := func(id string) bool { return !p.incident.destroyed(c.name(id)) }
		if len(m.GivesUp) > 1 && q.Words != "" && len(q.Answers) > 1 && !slices.ContainsFunc(m.GivesUp, survives) {
			words = q.Answers[0] // all of them at once
		}
		p.acceptLoss(c, m.GivesUp)
		p.reply(ctx, c, m, words)
		return
	}
	if len(q.Nodes) == 0 {
		p.stopsWrites = p.stopsWrites || m.Code == "stops-writes" // a further question can come before the step
		if p.checks != nil {
			p.checks()
		}
		p.acceptLoss(c, m.GivesUp)
		p.reply(ctx, c, m, q.Words)
		return
	}
	p.retry(ctx, c, m)
}

// retry waits, then presses Enter.
func (p *person) retry(ctx context.Context, c *Console, m *steps.Move) {
	sleep(ctx, retryPause)
	p.keys++
	c.Invalidate(m)
	c.next(ctx)
}

// confirm confirms a plan and waits for its result.
func (p *person) confirm(ctx context.Context, c *Console, m *steps.Move) {
	if m.Instead != nil && m.Instead.Code == "no-copy" && !p.incident.Traits.Copy {
		p.declare(ctx, c, m.Instead)
		return
	}
	p.acted = append(p.acted, m.Situation)
	word := m.Plan.Word
	if m.Plan.Level < actions.LevelNode {
		word = "y"
	}
	p.acceptLoss(c, m.GivesUp)
	if !m.Agreed {
		p.typeLine(word)
	}
	run, instead := c.Start(ctx, m)
	if instead != nil {
		p.note("nothing is done: " + describe(instead))
		return
	}
	if p.started != nil {
		p.started()
	}
	p.await(run)
	p.stopsWrites = p.stopsWrites && m.Order.Action == service.Stop // that may come between the answer and its step
	result := run.Result()
	p.note(result.Stage.String() + ": " + result.Text)
	p.lastProgress = time.Now()
	if result.Stage == actions.Done {
		clear(p.visited)
	}
	c.Ended(m, result, run.Readings())
	c.next(ctx)
}

func (p *person) await(run steps.Run) {
	for updates, open := run.Progress(), true; open; {
		select {
		case _, open = <-updates:
		case <-time.After(time.Second):
			if p.waits != nil {
				p.waits()
			}
		}
	}
}

// watch runs any manual commands and waits. The person never asks for the alternative: the default must lead on.
func (p *person) watch(ctx context.Context, c *Console, m *steps.Move) {
	p.runManualCommands(ctx, m)
	c.next(ctx)
}

// runManualCommands runs each command that the move asks for, once.
func (p *person) runManualCommands(ctx context.Context, m *steps.Move) {
	for _, h := range m.ByHand {
		if !p.typed[h] {
			p.typed[h] = true
			p.note("on " + h.Node + ": " + h.Line)
			p.testbed.Type(ctx, h.Node, h.Line)
		}
	}
}

// refused handles a move that needs a manual fix first.
func (p *person) refused(ctx context.Context, c *Console, m *steps.Move) {
	if m.Situation == steps.Blind {
		c.next(ctx) // a newer snapshot resolves it
		return
	}
	p.runManualCommands(ctx, m)
	if p.tries++; p.tries == 1 {
		p.restoreAddresses(ctx)
	}
	if m.Question != nil && m.Question.Need == steps.NeedWords {
		p.declare(ctx, c, m)
		return
	}
	p.retry(ctx, c, m)
}

// restoreAddresses repairs the option files that the incident changed.
func (p *person) restoreAddresses(ctx context.Context) {
	for _, f := range p.incident.Faults {
		if f.Kind == "empty" {
			each(RestoreAddress)(ctx, p.testbed, &f)
		}
	}
}

func (p *person) transcript() string { return strings.Join(p.log, "\n") }
