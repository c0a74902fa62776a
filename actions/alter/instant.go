package alter

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/nodes"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/ddlimpact"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/ddl"
	"github.com/galeratop/galeratop/model/ddl/script"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// CodeNotHarmless refuses to run a statement as it is.
const CodeNotHarmless = "not-harmless"

func init() {
	actions.Register(&actions.Action{
		ID: Instant, Exclusive: true, Execute: executeInstant, Verify: verifyInstant,
		Replan: func(s *model.Snapshot, session actions.Session, p *actions.Plan, _ int) *actions.Plan {
			return p.Subject.(*Judged).Plan(s, session)
		},
	})
}

// Judged is one statement with its forecast.
type Judged struct {
	Report  *ddlimpact.Report
	options ddlimpact.Options
}

// Judge forecasts a statement. Of the options, the snapshot and the connections are optional.
func Judge(ctx context.Context, r *actions.Runner, sql string, o ddlimpact.Options) (*Judged, error) {
	o.Snapshot = cmp.Or(o.Snapshot, r.Latest())
	o.Open = func(ctx context.Context, n *model.Node) (*db.Session, error) {
		return db.Dial(ctx, r.Options.Driver, n.Address, n.Sample.Server.SparePort)
	}
	report, err := ddlimpact.Judge(ctx, []script.Statement{{Line: 1, Text: sql}}, o)
	return &Judged{report, o}, err
}

func (j *Judged) result() *ddlimpact.Result { return j.Report.Statements[0] }

// Runnable reports whether it may run as it is, on all nodes at once.
func (j *Judged) Runnable() bool { return j.result().Runnable() }

// indexStatement matches CREATE INDEX and DROP INDEX, which take ALGORITHM without a comma, or not at all.
var indexStatement = lazy.Regexp(`(?is)^(set statement .*?\bfor )?(create|drop)\b`)

// bounded returns the statement with the algorithm that was forecast, so that the servers refuse a costlier one.
func bounded(r *ddlimpact.Result) string {
	takesAlgorithm := r.Kind == ddl.AlterTable && r.Operation == "" && !indexStatement().MatchString(r.SQL)
	if !takesAlgorithm || r.Algorithm == ddl.Unknown || r.Algorithm == ddl.Copy {
		return r.SQL
	}
	return r.SQL + ", ALGORITHM=" + r.Algorithm.String()
}

// Plan returns the plan to run it as it is.
func (j *Judged) Plan(s *model.Snapshot, session actions.Session) *actions.Plan {
	r := j.result()
	p := planOnAll(s, session, Instant, "Change the table on all nodes at once", j.script()...)
	p.Subject = j
	p.AddRisk("galeratop cannot undo the change. Whatever it drops is lost.",
		"All writes wait for "+r.Stall.String()+".")
	if r.Algorithm > ddl.Instant {
		p.AddRisk("Transactions that use the table are aborted, a CALL too. Older snapshots can get error 1412.")
	}
	obstacles := addNotes(p, slices.Concat(r.Blockers, r.Notes))
	found := strings.Join(append([]string{"ddl says " + r.Verdict.String()}, obstacles...), "; ")
	p.Add(actions.Require(j.Runnable(), "it is harmless, and nothing is in its way", found).RefusedAs(CodeNotHarmless))
	return p
}

// addNotes adds the harmless notes to the effects of a plan, and returns the others.
func addNotes(p *actions.Plan, notes []ddlimpact.Note) (obstacles []string) {
	var same lists.Groups[ddlimpact.Note, string]
	for _, n := range notes {
		same.Add(ddlimpact.Note{Code: n.Code, Verdict: n.Verdict, Text: n.Text}, n.Node)
	}
	for _, n := range same.Keys {
		on := humanize.And(same.Of[n])
		switch {
		case n.Verdict != ddlimpact.Harmless:
			obstacles = append(obstacles, strings.TrimPrefix(on+": "+n.Text, ": "))
		case n.Code == ddlimpact.DeletesRows, n.Code == ddlimpact.Diverges, n.Code == ddlimpact.NotReplicated:
			p.AddRisk(noteOn(on, n.Text))
		default:
			p.AddEffect(noteOn(on, n.Text))
		}
	}
	return obstacles
}

func noteOn(names, text string) string {
	if names == "" {
		return humanize.Sentence(text)
	}
	return humanize.Sentence("On " + names + ", " + text)
}

// planOnAll returns the plan to send a change through a node that takes writes.
func planOnAll(s *model.Snapshot, session actions.Session, action, title string, script ...string) *actions.Plan {
	cluster := cmp.Or(session.Cluster, s.Cluster)
	p := &actions.Plan{
		Action: action, Title: title, Cluster: cluster, Level: actions.LevelCluster, Word: cluster,
		Verify: "The table's definition is compared on all nodes.", Tick: s.Tick, Session: session,
	}
	if session.ReadOnly {
		p.Reject(actions.NewRefusal(actions.CodeReadOnly, actions.ReadOnly))
	}
	members, ruling := s.Members(), judge.Of(s)
	i := slices.IndexFunc(members.Nodes, func(n *model.Node) bool {
		return ruling.Reason(n.ID, model.PoolWrites) == judge.Synced
	})
	if i < 0 {
		p.Reject(actions.NewRefusal(actions.CodeUnreachable, "no node takes writes"))
		return p
	}
	n := members.Nodes[i]
	c := nodes.CaseOf(members, n, nil)
	p.Add(nodes.Answers(c))
	for _, check := range nodes.Guards(effect.ChangesSchema) {
		p.Add(check(c))
	}
	p.Steps = []actions.Step{{Node: n.ID, Name: n.Name, Text: strings.Join(script, "; ")}}
	return p
}

func (j *Judged) script() (all []string) {
	if schema := j.result().Schema; schema != "" {
		all = append(all, "USE "+quote.Name(schema))
	}
	return append(all, bounded(j.result()))
}

func executeInstant(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	old := r.Plan.Subject.(*Judged)
	o := old.options
	o.Snapshot = reread(ctx, r)
	j, err := Judge(ctx, r.Runner, old.result().SQL, o)
	if err != nil {
		return notRun(actions.CodeUnreachable, err.Error())
	}
	if p := j.Plan(o.Snapshot, r.Runner.Options.Session); p.Refusal() != "" {
		return notRun(p.RefusalCode(), p.Refusal())
	}
	return runOnAll(ctx, r, o.Snapshot.Node(r.Plan.Steps[step].Node), j.script()...)
}

// runOnAll sends a change in total order. The node may be nil.
func runOnAll(ctx context.Context, r *actions.Run, n *model.Node, script ...string) actions.Outcome {
	if n == nil {
		return notRun(actions.CodeNodeGone, actions.ErrNodeGone.Error())
	}
	l, err := r.Link(ctx, n)
	if err != nil {
		return notRun(actions.CodeUnreachable, err.Error())
	}
	setup, err := ensure(ctx, l, onAllNodes)
	if err != nil {
		out := notRun(codeWrongSession, "on "+n.Name+", "+err.Error())
		out.Ran = setup
		return out
	}
	// A change that times out on its first node, and succeeds on the others, gets that node expelled.
	out := l.Script(ctx, buildLimit, append(withoutTimeLimit(n), script...))
	out.Ran = append(setup, out.Ran...)
	if l.Session == nil {
		out.Stage, out.Text = actions.NotYet, "The connection was lost. Look at the table before you try again."
		return out
	}
	l.Session.Close() // on a full node, the check of the result needs its place
	l.Session = nil
	return out
}

func verifyInstant(ctx context.Context, r *actions.Run, steps []int) {
	verifyAlike(ctx, r, steps, r.Plan.Subject.(*Judged).result().Tables...)
}

func verifyAlike(ctx context.Context, r *actions.Run, steps []int, tables ...ddl.Name) {
	copies := map[ddl.Name]Copies{}
	r.Watch(steps, r.Runner.Options.VerifyTimeout, func(int) (actions.Stage, string) {
		text := "No node has " + model.Printable(tables[0].String(), 200) + " any more."
		for _, table := range tables {
			all := Read(ctx, r.Runner, table, copies[table])
			copies[table] = all
			switch known := all.Known(); {
			case all.Gone():
				continue
			case known.Verdict != actions.Met:
				return actions.Verifying, humanize.Sentence("The table cannot be read " + known.Evidence)
			case len(all.Differences(true)) > 0:
				return actions.Verifying, "The table differs between " + strings.Join(all.Differences(true), "; ") + "."
			}
			text = "The table's definition is the same on all nodes."
		}
		return actions.Done, text
	})
}
