package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/internal/lookup"
	"github.com/galeratop/galeratop/internal/server/permit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/phrase"
)

// CodePriceGrown stops a run that would roll back much more than was confirmed.
const CodePriceGrown = "price-grown"

func init() {
	// No snapshot changes a selector: it is resolved on the servers.
	same := func(_ *model.Snapshot, _ actions.Session, p *actions.Plan, _ int) *actions.Plan { return new(*p) }
	actions.Register(
		&actions.Action{ID: clue.StopStatement, Independent: true, Replan: same, Execute: execute},
		&actions.Action{ID: clue.CloseIdle, Independent: true, Replan: same, Execute: execute},
		&actions.Action{ID: clue.LimitAccount, Replan: replanLimit, Execute: executeLimit, Undo: undoLimit},
		&actions.Action{ID: clue.LiftLimit, Replan: replanLift, Execute: executeLift},
	)
}

// Plan returns the plan to kill what the selector covers, for some time; 0 is once.
func (v *Survey) Plan(s *model.Snapshot, session actions.Session, lasts time.Duration) *actions.Plan {
	p := v.newPlan(s, session, &job{Survey: v, lasts: lasts})
	whose := mark.User(v.User) + " on " + v.nodeNames(s)
	if v.Idle {
		p.Action, p.Title = clue.CloseIdle, "Close the idle connections of "+whose
		p.Steps = []actions.Step{v.step(s, "KILL CONNECTION for each that is idle for 5 s and has no transaction")}
		p.Effects = []string{fmt.Sprintf("%d of its %d connections are closed; a client that uses one again gets an error",
			v.victims, v.connections)}
		p.Unknowns = append(p.Unknowns, idleUnknown)
	} else {
		p.Action, p.Title = clue.StopStatement, "Kill this statement of "+whose
		p.Steps = []actions.Step{v.step(s, "KILL QUERY for each copy of statement "+v.digest())}
		v.addKillEffects(s, p)
	}
	for why, count := range v.spared {
		if count > 0 {
			p.Effects = append(p.Effects, fmt.Sprintf("%d left alone: %s", count, reasonTexts[why]))
		}
	}
	if lasts > 0 {
		const text = "new ones are killed for %.0f minutes, or until you press Ctrl-E or quit"
		p.Effects = append(p.Effects, fmt.Sprintf(text, lasts.Minutes()))
	}
	if v.victims == 0 && lasts == 0 && !v.Idle {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, v.whyNoVictim()))
	}
	v.checkKills(s, p)
	if v.User == "" {
		p.Title, p.Steps = "Kill this statement", nil
	}
	p.Split(&p.Refused)
	return p
}

const idleUnknown = "whether an idle connection has a temporary table, GET_LOCK or LOCK TABLES, " +
	"or is used again just before its KILL"

func (v *Survey) whyNoVictim() string {
	for why, count := range v.spared[:otherAccount] {
		if count > 0 {
			return phrase.Count(count, "thread") + " cannot be killed: " + reasonTexts[why]
		}
	}
	return "no thread runs it now"
}

func (v *Survey) addKillEffects(s *model.Snapshot, p *actions.Plan) {
	p.Effects = []string{
		phrase.Number(v.victims, "copy runs", "copies run") + " now; each gets error 1317, and its connection stays",
		v.rollback(),
	}
	if slices.ContainsFunc(v.nodes(s), func(n *model.Node) bool { return n.Status().RowLockWaits.V > 0 }) {
		p.Effects = append(p.Effects, "one that waits for a row may get error 1213 instead, and lose its transaction; "+
			"the lock stays, and Locks shows who holds it")
	}
	if v.InRoutine {
		p.Effects = append(p.Effects, "it may run in a routine that this account has defined: all callers are hit")
	}
	lacksIDs := func(n *model.Node) bool { return n.Sample.Server.Flavour != model.FlavourMariaDB }
	if slices.ContainsFunc(v.nodes(s), lacksIDs) {
		p.Unknowns = append(p.Unknowns, "this server has no query IDs: if a copy ends between the last check and its "+
			"KILL, the session's next statement is killed instead")
	}
}

func (v *Survey) rollback() string {
	switch {
	case v.price.unknown:
		return "an unknown number of rows is rolled back: not all transactions could be read"
	case v.price.rows == 0:
		return "no change is rolled back; you are asked again before a large rollback"
	}
	return "up to " + phrase.Number(int(v.price.rows), "changed row is", "changed rows are") +
		" rolled back; you are asked again if that grows"
}

func (v *Survey) newPlan(s *model.Snapshot, session actions.Session, j *job) *actions.Plan {
	p := blankPlan(s, session)
	p.Subject, p.Verify = j, "the threads are counted again, and the result says whether it has helped"
	if nodes := v.nodes(s); p.Level == actions.LevelNode && len(nodes) == 1 {
		p.Word = actions.ConfirmName(s, nodes[0])
	}
	if err := errors.Join(v.unread...); err != nil {
		text := "the threads could not be read on " + mark.Message(model.Printable(err.Error(), 300))
		p.Unknowns = []string{text}
		if len(v.Nodes) == 0 {
			p.Reject(actions.NewRefusal(actions.CodeUnreachable, text))
		}
	}
	if len(v.Nodes) == 0 {
		p.Reject(actions.NewRefusal(actions.CodeNothingToDo, v.whyNoVictim()))
	}
	return p
}

func blankPlan(s *model.Snapshot, session actions.Session) *actions.Plan {
	name := cmp.Or(session.Cluster, s.Cluster)
	p := &actions.Plan{Cluster: name, Word: name, Level: session.Raise(actions.LevelNode), Tick: s.Tick, Session: session}
	if session.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	return p
}

// step is one for all nodes, since they are swept at the same time.
func (v *Survey) step(s *model.Snapshot, text string) actions.Step {
	return actions.Step{Node: cmp.Or(v.Nodes...), Name: v.nodeNames(s), Text: text}
}

// checkKills adds what the account needs for the threads of another one.
func (v *Survey) checkKills(s *model.Snapshot, p *actions.Plan, more ...actions.Step) {
	for _, n := range v.nodes(s) {
		if n.Sample.Server.User != v.User {
			more = append(more, actions.Step{Node: n.ID, Text: "KILL QUERY"})
		}
	}
	permit.Check(p, s, more)
}

func (s *Selector) nodes(in *model.Snapshot) []*model.Node {
	return lookup.Where(in.Nodes, func(n *model.Node) bool { return n.Sample != nil && slices.Contains(s.Nodes, n.ID) })
}

func (s *Selector) nodeNames(in *model.Snapshot) string { return actions.Names(s.nodes(in)) }
