package statements

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// conflicts is what the nodes lose to each other's writes.
type conflicts struct {
	nodes    []*model.Node // that have ever lost a transaction, the worst now first
	rate     float64       // a second
	known    bool          // some node counts them
	suspects []suspectRow
	aborts   []abortRow
}

// suspectRow is a statement that failed along with conflicts, on all nodes.
type suspectRow struct {
	model.Suspect
	nodes []string
}

// maxConflictRows bounds the nodes, and the statements, that are listed.
const maxConflictRows = 5

// tablesFrom is the width from which a statement has its tables beside it.
const tablesFrom = 110

func findConflicts(s *model.Snapshot) (c conflicts) {
	c.aborts = foldAborts(s)
	for _, n := range s.Nodes {
		st := n.Status()
		if !n.Up() || !st.CertFailures.Known {
			continue
		}
		c.known = true
		if st.CertFailures.V+st.BFAborts.V > 0 {
			c.nodes, c.rate = append(c.nodes, n), c.rate+n.Rates.LostToConflicts()
		}
		for _, suspect := range n.Suspects() {
			c.addSuspect(suspect, n.Name)
		}
	}
	slices.SortStableFunc(c.suspects, func(a, b suspectRow) int { return cmp.Compare(b.Errors, a.Errors) })
	if len(c.nodes) > maxConflictRows { // fewer keep their places
		slices.SortStableFunc(c.nodes, func(a, b *model.Node) int { return cmp.Compare(b.Rates.LostToConflicts(), a.Rates.LostToConflicts()) })
	}
	return c
}

func (c *conflicts) addSuspect(s model.Suspect, node string) {
	i := slices.IndexFunc(c.suspects, func(r suspectRow) bool { return r.Text == s.Text })
	if i < 0 {
		c.suspects = append(c.suspects, suspectRow{s, []string{node}})
		return
	}
	r := &c.suspects[i]
	r.Errors, r.nodes = r.Errors+s.Errors, append(r.nodes, node)
	if s.At.After(r.At) {
		r.At = s.At
	}
}

func (c *conflicts) summary() string {
	if c.rate == 0 {
		return "none now"
	}
	return "rollbacks: " + draw.Rate(model.R(c.rate)) + "/s"
}

// view renders the conflicts, the most important lines first.
func (c *conflicts) view(e *console.Env, width int) []string {
	if !c.known {
		return nil
	}
	const title = "Conflicts between nodes"
	if len(c.nodes) == 0 {
		return []string{e.Rule(width, title, "none since the servers started", "", "")}
	}
	lines := []string{e.Rule(width, title, c.summary(), "(totals)", e.St.Dim)}
	shown, nameWidth := c.nodes[:min(len(c.nodes), maxConflictRows)], 0
	for _, n := range shown {
		nameWidth = max(nameWidth, draw.Cells(n.Name))
	}
	for _, n := range shown {
		l := e.Line(width).To(1).Field(e.St.Text, n.Name, min(nameWidth, 16), false)
		putLost(e, l, "certification failures", n.Rates.CertFailures, n.Status().CertFailures)
		putLost(e, l, "brute-force aborts", n.Rates.BFAborts, n.Status().BFAborts)
		lines = append(lines, l.String())
	}
	lines = append(lines, c.loggedAborts(e, width)...)
	if c.rate == 0 && len(c.suspects)+len(c.aborts) == 0 {
		return lines
	}
	lines = append(lines, c.clues(e, width)...)
	if clients := c.abortedClients(e); len(clients) > 0 {
		lines = e.AppendProse(lines, e.St.Text, "Aborted or killed at this moment: "+humanize.Some(clients), width)
	}
	lines = e.AppendProse(lines, e.St.Dim, "What to do: send the writes of these tables to one node. "+
		"Clients get error 1213 as for a deadlock, "+
		"but another node changed the same rows first: a certification failure is found at COMMIT, a brute-force abort ends an open "+
		"transaction. One transaction may count as both.", width)
	if slices.ContainsFunc(e.Snap.Nodes, (*model.Node).IsolatesSnapshots) {
		lines = e.AppendProse(lines, e.St.Dim, "innodb_snapshot_isolation is on, so with one writer they may fail "+
			"with error 1020 instead.", width)
	}
	return e.AppendProse(lines, e.St.Dim, c.moreDetail(), width)
}

func putLost(e *console.Env, l *draw.Line, what string, rate model.Real, total model.Num) {
	st := e.St.Text
	if rate.V > 0 {
		st = e.St.Warn
	}
	l.Put(e.St.Dim, "  "+what).Field(st, draw.Rate(rate)+"/s", 7, true).Field(e.St.Dim, " ("+draw.ShortCount(total)+")", 7, false)
}

// clues lists the statements that failed at the same time or, without any, the tables that several nodes write now.
func (c *conflicts) clues(e *console.Env, width int) (lines []string) {
	if len(c.suspects) == 0 {
		if tables := sharedTables(e.Snap); c.rate > 0 && len(tables) > 0 {
			return e.AppendProse(nil, e.St.Text, "Written on several nodes now: "+humanize.Some(tables), width)
		}
		return nil
	}
	lines = append(lines, e.Line(width).To(1).
		Put(e.St.Dim, "Failed at the same time (the servers do not report which error):").String())
	for _, r := range c.suspects[:min(len(c.suspects), maxConflictRows)] {
		l := countedLine(e, width, r.Errors, r.At, r.nodes)
		if width >= tablesFrom {
			l.Field(e.St.Text, " "+strings.Join(sqltext.StatementTables(r.Text), ", "), 22, false)
		}
		lines = append(lines, l.Put("", " ").Clip(e.St.Text, e.Query(strings.ReplaceAll(r.Text, "`", "")), l.Left()).String())
	}
	return lines
}

// countedLine begins a line with how often, when last and where something happened.
func countedLine(e *console.Env, width int, times int64, last time.Time, nodes []string) *draw.Line {
	l := e.Line(width).To(1).Field(e.St.Text, draw.ShortCount(model.N(times)), 5, true)
	l.Field(e.St.Dim, draw.Duration(max(e.Snap.At.Sub(last), 0))+" ago", 11, true).Put("", "  ")
	return l.Field(e.St.Text, strings.Join(nodes, ","), 13, false)
}

// abortedClients names the killed clients of nodes that have brute-force aborts now. MariaDB lists an aborted client
// as killed until its next statement.
func (c *conflicts) abortedClients(e *console.Env) (clients []string) {
	for _, n := range c.nodes {
		if n.Rates.BFAborts.V == 0 {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			if p := &n.Sample.Processes.Rows[i]; p.Command == "Killed" {
				clients = append(clients, e.User(p.User)+" on "+n.Name)
			}
		}
	}
	return slices.Compact(clients)
}

// sharedTables returns the tables that clients of more than one node are changing.
func sharedTables(s *model.Snapshot) (tables []string) {
	first := make(map[string]*model.Node)
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		for i := range n.Sample.Processes.Rows {
			p := &n.Sample.Processes.Rows[i]
			if !p.Active() || p.System() {
				continue
			}
			switch table := threads.ChangedTable(p.Query); {
			case table == "":
			case first[table] == nil:
				first[table] = n
			case first[table] != n && !slices.Contains(tables, table):
				tables = append(tables, table)
			}
		}
	}
	slices.Sort(tables)
	return tables
}

// moreDetail says what would tell more.
func (c *conflicts) moreDetail() string {
	n := c.nodes[0]
	text := "With wsrep_log_conflicts = ON and host access, both statements of brute-force aborts are listed here."
	if len(c.aborts) > 0 {
		text = "The loser's lock may come from an earlier statement. The logs have no statements of certification failures."
	}
	if n.Sample.Server.PerfSchema != model.On {
		return text + " With performance_schema the statements that fail are listed here."
	}
	if r := n.Sample.Slow.Conflicts; r != nil && r.Grant != "" {
		return text + " With " + r.Grant + " the statements that fail are listed here."
	}
	return text
}
