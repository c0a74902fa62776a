package statements

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
)

// abortRow is the logged brute-force aborts between the same statements on all nodes.
type abortRow struct {
	model.Abort
	nodes []string
}

// foldAborts returns the most frequent first.
func foldAborts(s *model.Snapshot) (rows []abortRow) {
	var all []model.Abort
	for _, n := range s.Nodes {
		if n.Aborts == nil {
			continue
		}
		for _, a := range n.Aborts.Seen {
			var i int
			if all, i = model.FoldAbort(all, a); i == len(rows) {
				rows = append(rows, abortRow{})
			}
			rows[i] = abortRow{all[i], append(rows[i].nodes, n.Name)}
		}
	}
	slices.SortStableFunc(rows, func(a, b abortRow) int { return cmp.Compare(b.Times, a.Times) })
	return rows
}

// loggedAborts lists the pairs, each in two lines, and the logs that could not be read.
func (c *conflicts) loggedAborts(e *console.Env, width int) (lines []string) {
	if len(c.aborts) > 0 {
		lines = append(lines, e.Line(width).To(1).Put(e.St.Dim, "Brute-force aborts in the error logs:").String())
	}
	for _, r := range c.aborts[:min(len(c.aborts), maxConflictRows)] {
		l := countedLine(e, width, r.Times, r.At, r.nodes)
		if width >= tablesFrom { // the victim may have gone on to other tables
			l.Field(e.St.Text, " "+strings.Join(sqltext.StatementTables(r.Winner), ", "), 22, false)
		}
		below := e.Line(width).To(width - l.Left())
		put := func(l *draw.Line, role, sql, none string) string {
			return l.Put(e.St.Dim, role).Clip(e.St.Text, cmp.Or(e.Query(sql), none), l.Left()).String()
		}
		lines = append(lines, put(l, " won:  ", r.Winner, "(not logged)"), put(below, " lost: ", r.Victim, "(between two statements)"))
	}
	if i := slices.IndexFunc(c.nodes, func(n *model.Node) bool { return n.Aborts != nil && n.Aborts.Error != "" }); i >= 0 {
		n := c.nodes[i]
		lines = e.AppendProse(lines, e.St.Warn, "The error log of "+n.Name+" cannot be read: "+e.RedactError(n.Aborts.Error), width)
	}
	return lines
}
