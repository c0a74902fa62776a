package alter

import (
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/db/pool"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
)

// IndexAtOnce is the ID of the action that changes an index on all nodes at the same time.
const IndexAtOnce = "change-index-at-once"

// CodeCalled stops a change at once that nobody has chosen, since stored procedures may run on its table.
const CodeCalled = "procedures-run"

// AbortsCalls is the harm that a change at once does to the stored procedures on its table.
const AbortsCalls = "Stored procedures may run on this table, and a change at once aborts a CALL halfway."

func init() {
	actions.Register(&actions.Action{
		ID: IndexAtOnce, Exclusive: true, Execute: executeAtOnce,
		Replan: func(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
			return p.Subject.(*AtOnce).Plan(s, session)
		},
		Verify: func(ctx context.Context, r *actions.Run, steps []int) {
			verifyAlike(ctx, r, steps, r.Plan.Subject.(*AtOnce).Change.Table)
		},
	})
}

// AtOnce is the change of an index by a plain ALTER, with its forecast for these servers as they are loaded now.
type AtOnce struct {
	Change ddl.IndexChange
	Stall  ddlimpact.Range // of all writes; one node takes as long by itself
	Copies Copies
	Called bool // stored procedures may run on the table
	Preset bool // galeratop has chosen this way, and so must not abort a CALL
	use    use
	notes  []ddlimpact.Note
}

// Forecast times a read of the table, and looks for what is in the way. The copies must be Known.
func Forecast(ctx context.Context, r *actions.Runner, change ddl.IndexChange, all Copies) *AtOnce {
	f := &AtOnce{Change: change, Copies: all, Stall: Turn{Change: change, Node: all[0].Node.ID, Copies: all}.Takes()}
	ctx = pool.Urgent(ctx, true)
	present := r.Latest().Only(func(n *model.Node) bool { return !IsAbsent(n) })
	sql := f.script()[0]
	if !f.halfDone() { // the cost is the same, but for a hidden index Judge would spend seconds on advising a tool
		sql = f.statement(false)
	}
	j, err := Judge(ctx, r, sql, ddlimpact.Options{Private: true, Snapshot: present})
	f.Called, f.use = all.mayBeCalled(ctx, r, change.Table), all.useOf(ctx, r, change.Table)
	if err != nil {
		f.notes = []ddlimpact.Note{{Verdict: ddlimpact.Unknown, Text: model.Printable(err.Error(), 300)}}
		return f
	}
	f.notes = slices.Concat(j.result().Blockers, j.result().Notes)
	if f.halfDone() { // Plan has its own check for the differences that matter
		f.notes = slices.DeleteFunc(f.notes, func(n ddlimpact.Note) bool { return n.Code == ddlimpact.Differs })
	}
	if stall := j.result().Stall; stall.High > f.Stall.High || !f.halfDone() {
		f.Stall = stall
	}
	return f
}

// Obstructed reports whether something was in the way, so that another forecast may differ.
func (f *AtOnce) Obstructed() bool { return ddlimpact.Worst(f.notes) > ddlimpact.Harmless }

// builtOn reports whether a copy has the change, even if its index is still hidden.
func (f *AtOnce) builtOn(c Copy) bool {
	return c.Err == nil && (f.Change.MadeIn(c.Table.Table) || f.Change.HiddenIn(c.Table.Table))
}

func (f *AtOnce) isBuilt() bool {
	return !slices.ContainsFunc(f.Copies, func(c Copy) bool { return !f.builtOn(c) })
}

func (f *AtOnce) halfDone() bool { return slices.ContainsFunc(f.Copies, f.builtOn) }

// statement passes over the nodes that have the change: one that fails while the others succeed is expelled. A drop
// passes over replicas that never got the index, too.
func (f *AtOnce) statement(hidden bool) string {
	sql := f.Change.SQL() + online
	if hidden {
		sql = f.Change.HiddenSQL(serverOf(f.Copies[0].Node)) + online
	}
	sparesReplicas := f.Change.Drop && f.Copies.CanRepeat()
	if !f.halfDone() && !sparesReplicas && !f.Copies.ReachAbsent() {
		return sql
	}
	return f.ifMissing(sql)
}

func (f *AtOnce) ifMissing(sql string) string {
	table := "ALTER TABLE " + f.Change.Table.SQL()
	if rest, adds := strings.CutPrefix(sql, table+" ADD INDEX "); adds {
		return table + " ADD INDEX IF NOT EXISTS " + rest
	}
	return table + " DROP INDEX IF EXISTS " + strings.TrimPrefix(sql, table+" DROP INDEX ")
}

func (f *AtOnce) reveal() string { return f.Change.RevealSQL(serverOf(f.Copies[0].Node)) + online }

// script returns the statements that are still to be run.
func (f *AtOnce) script() []string {
	switch {
	case !f.Hides():
		return []string{f.statement(false)}
	case f.isBuilt():
		return []string{f.reveal()}
	}
	return []string{f.statement(true), f.reveal()}
}

// Plan returns the plan.
func (f *AtOnce) Plan(s *model.Snapshot, session actions.Session) *actions.Plan {
	if f.Repeats() {
		return f.planRepetition(s, session)
	}
	if f.Locally() {
		return f.planLocally(s, session)
	}
	p := planOnAll(s, session, IndexAtOnce, Title(f.Change)+" on all nodes at once", f.script()...)
	p.Subject = f
	if f.FailsRequests() {
		p.AddRisk("The requests that use this table at that moment fail with error 1213.")
	}
	p.AddRisk("All writes wait for " + f.Stall.String() + ".")
	if f.Called {
		p.AddRisk(AbortsCalls)
	}
	if f.use.inTransactions {
		p.AddRisk(AbortsTransactions)
	}
	f.addSnapshotEffects(p)
	f.addFit(p)
	f.addObstacles(p, f.notes)
	if f.halfDone() && !f.isBuilt() && serverOf(f.Copies[0].Node).Flavour != model.FlavourMariaDB {
		p.Reject(actions.NewRefusal(CodeDiffers, "some nodes have the change already, and MySQL cannot pass over them"))
	}
	return p
}

// addFit checks each copy: a change that fails on one node only gets that node expelled.
func (f *AtOnce) addFit(p *actions.Plan) {
	for _, c := range f.Copies {
		turn := Turn{Change: f.Change, Node: c.Node.ID, Copies: f.Copies}
		for _, check := range slices.DeleteFunc(turn.fits(), isMet) {
			p.Add(check)
		}
	}
}

func (f *AtOnce) addObstacles(p *actions.Plan, notes []ddlimpact.Note) {
	p.Add(f.Copies.MayAlter())
	obstacles := strings.Join(addNotes(p, notes), "; ")
	p.Add(actions.Require(obstacles == "", "nothing is in its way", obstacles).RefusedAs(CodeNotHarmless))
}

func isMet(c actions.Check) bool { return c.Verdict == actions.Met }

func executeAtOnce(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	old := r.Plan.Subject.(*AtOnce)
	all := Read(ctx, r.Runner, old.Change.Table, old.Copies)
	if known := all.Known(); !isMet(known) {
		return notRun(known.Code, known.Evidence)
	}
	f, s := Forecast(ctx, r.Runner, old.Change, all), reread(ctx, r)
	f.use.isSlow = f.use.isSlow || old.Locally() // the way that was confirmed stays
	switch {
	case old.Locally() && !f.Locally() && !f.Repeats():
		return notRun(CodeNotHarmless, "the table has been written to since the way was chosen")
	case f.Locally():
	case old.Preset && f.Called: // the CALLs have begun since the way was chosen
		return notRun(CodeCalled, AbortsCalls)
	case old.Preset && f.Aborts(): // or the transactions
		return notRun(CodeNotHarmless, AbortsTransactions)
	case f.Stall.Low > old.Stall.High:
		return notRun(CodeNotHarmless, "all writes would now wait for "+f.Stall.String())
	}
	if p := f.Plan(s, r.Runner.Options.Session); p.Refusal() != "" {
		return notRun(p.RefusalCode(), p.Refusal())
	}
	if f.Locally() {
		return f.buildLocally(ctx, r, step, s)
	}
	n := s.Node(r.Plan.Steps[step].Node)
	if !f.Hides() {
		return runOnAll(ctx, r, n, f.script()...)
	}
	return f.buildAndReveal(ctx, r, step, n)
}
