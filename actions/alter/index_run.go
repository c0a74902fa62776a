package alter

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/catalog"
	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// buildLimit is no estimate: a server goes on building after its client has left, so leaving gains nothing.
const buildLimit = 24 * time.Hour

// lockWait is how long a node waits for the table. Unlike a replicated change, one under RSU aborts nobody.
const lockWait = 10 * time.Second

// OldTransactions names the oldest transaction of each node, if the change would not outwait it. A node may be nil.
func OldTransactions(all ...*model.Node) (out []string) {
	for _, n := range all {
		if n == nil || !n.Up() || n.Sample.Slow.Transactions == nil || len(n.Sample.Slow.Transactions.Rows) == 0 {
			continue
		}
		t := slices.MaxFunc(n.Sample.Slow.Transactions.Rows, func(a, b model.Transaction) int { return cmp.Compare(a.Age, b.Age) })
		if t.Age >= lockWait/2 {
			const text = "Thread %d on %s has had a transaction open for %s. " +
				"If that has used the table, the change fails until it ends."
			out = append(out, fmt.Sprintf(text, t.Thread, n.Name, humanize.Span(t.Age)))
		}
	}
	return out
}

// Setup returns the statements that keep a session's schema changes on its own node.
func Setup(n *model.Node) []string {
	all := []string{"SET SESSION wsrep_OSU_method = 'RSU'", fmt.Sprint("SET SESSION lock_wait_timeout = ", lockWait.Seconds())}
	all = append(all, withoutTimeLimit(n)...)
	if Logs(n) { // each node would log it under a GTID of its own, and a replica that changes its source would get it twice
		all = append(all, "SET SESSION sql_log_bin = 0")
	}
	return all
}

// withoutTimeLimit lifts the limit that every session of galeratop has. MySQL's is only for SELECT.
func withoutTimeLimit(n *model.Node) []string {
	if n.Sample.Server.Flavour != model.FlavourMariaDB {
		return nil
	}
	return []string{"SET SESSION max_statement_time = 0"}
}

// Logs reports whether a node may write a binary log.
func Logs(n *model.Node) bool {
	value, _ := n.Running("log_bin")
	return model.ParseFlag(value) != model.Off
}

// online makes the server refuse where it would have to copy the table.
const online = ", ALGORITHM=INPLACE, LOCK=NONE"

func (t Turn) statement() string { return t.sql() + online }

// sql only reveals an index that a change at once has left hidden.
func (t Turn) sql() string {
	if c := t.Copies.On(t.Node); c != nil && t.Change.HiddenIn(c.Table.Table) {
		return t.Change.RevealSQL(serverOf(c.Node))
	}
	return t.Change.SQL()
}

const (
	wasNotRun = "The change was not run."
	unchecked = "The table cannot be checked."
)

func notRun(code, why string) actions.Outcome {
	return actions.Outcome{Stage: actions.Stopped, Code: code, Text: humanize.Join(wasNotRun, model.Printable(why, 500))}
}

// reread returns the snapshot with a fresh sample of every member.
func reread(ctx context.Context, r *actions.Run) *model.Snapshot {
	s := *r.Runner.Latest()
	members := s.Members()
	s.Nodes = slices.Clone(s.Nodes)
	for i, n := range s.Nodes {
		if n.Up() && members.Node(n.ID) != nil {
			s.Nodes[i], _ = r.RereadOrStale(ctx, n) // the checks refuse for a stale one
		}
	}
	galera.Complete(&s)
	return &s
}

func executeIndex(ctx context.Context, r *actions.Run, _ int) actions.Outcome {
	t := r.Plan.Subject.(Turn)
	t.Copies = Read(ctx, r.Runner, t.Change.Table, nil)
	if t.Copies.Has(t.Node, t.Change) {
		return actions.Outcome{Stage: actions.Done, Text: "Somebody has made the change meanwhile."}
	}
	s := reread(ctx, r)
	if p := t.Plan(s, r.Runner.Options.Session, r.Plan.Declared); p.Refusal() != "" {
		return notRun(p.RefusalCode(), p.Refusal())
	}
	n := s.Node(t.Node)
	l, err := r.Link(ctx, n)
	if err != nil {
		return notRun(actions.CodeUnreachable, err.Error())
	}
	setup := l.Script(ctx, actions.StatementTimeout, Setup(n))
	if setup.Stage == actions.Wrong {
		return setup
	}
	more, err := ensure(ctx, l, onOneNode)
	if err != nil {
		return notRun(codeWrongSession, "on "+n.Name+", "+err.Error())
	}
	var out actions.Outcome
	if isMet(t.TakesNoWrites(s)) {
		out = l.Apply(ctx, buildLimit, t.statement())
	} else {
		out = t.amongWriters(ctx, l)
	}
	out.Ran = slices.Concat(setup.Ran, more, out.Ran)
	if out.Stage == actions.Wrong {
		out.Text = humanize.Join(append([]string{out.Text}, OldTransactions(r.Runner.Latest().Node(n.ID))...)...)
	}
	return out
}

// amongWriters builds only if it gets the table without waiting, and keeps it. RSU holds all commits of its node, so a
// writer that has the table never lets go, and all others would queue behind our request.
func (t Turn) amongWriters(ctx context.Context, l *actions.Link) actions.Outcome {
	const pause, errLockWait = 200 * time.Millisecond, 1205
	ran := []string{"SET SESSION lock_wait_timeout = 0", t.sql() + ", ALGORITHM=INPLACE, LOCK=EXCLUSIVE"}
	if err := l.Exec(ctx, ran[0]); err != nil { // MySQL makes it 1
		return notRun(codeWrongSession, err.Error())
	}
	ctx, cancel := context.WithTimeout(ctx, buildLimit)
	defer cancel()
	for end := time.Now().Add(lockWait); ; time.Sleep(pause) {
		err := l.DropIfBroken(l.Session.Exec(ctx, ran[1]))
		code, text, answered := db.ServerError(err)
		switch {
		case !answered:
			const text = "galeratop is checking whether the change was made."
			return actions.Outcome{Stage: actions.Verifying, Text: text, Ran: ran}
		case code != errLockWait:
			text = humanize.Join(wasNotRun, model.Printable(text, 300))
			return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: ran}
		case time.Now().After(end):
			const text = wasNotRun + " The writers never left the table free. Kill the slow statement, or build at once."
			return actions.Outcome{Stage: actions.Wrong, Text: text, Ran: ran}
		}
	}
}

func verifyIndex(ctx context.Context, r *actions.Run, steps []int) {
	t := r.Plan.Subject.(Turn)
	r.Watch(steps, r.Runner.Options.VerifyTimeout, func(int) (actions.Stage, string) {
		ctx, cancel := context.WithTimeout(ctx, readTimeout)
		defer cancel()
		l, err := r.Link(ctx, t.Copies.On(t.Node).Node)
		if err != nil {
			return actions.Verifying, humanize.Join(unchecked, err.Error())
		}
		table, err := catalog.Read(ctx, l.Session, t.Change.Table)
		switch {
		case l.DropIfBroken(err) != nil:
			return actions.Verifying, humanize.Join(unchecked, model.Printable(err.Error(), 300))
		case !t.Change.MadeIn(table.Table):
			return actions.Verifying, "The table's definition is still the old one."
		}
		return actions.Done, "The table's definition has the change."
	})
}
