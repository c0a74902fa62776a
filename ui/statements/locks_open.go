package statements

import (
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

// newOpenTable returns the list of those who hold locks while nobody waits for them. Nothing can be selected there.
func newOpenTable(e *console.Env) *table.Table[threads.Thread] {
	list := newThreadTable(e)
	list.Sort, list.Prefs = "trx", &table.Prefs{}
	return list
}

func (p *Locks) refreshOpen() {
	var open []threads.Thread
	if len(p.trees) == 0 {
		open = slices.DeleteFunc(threads.Threads(p.e.Snap), func(t threads.Thread) bool {
			return t.Trx == nil || t.System() || threads.OwnThread(t.Process, t.Node.Sample)
		})
	}
	p.transactions.Set(open)
}

// appendOpen adds the open transactions in at most height more lines.
func (p *Locks) appendOpen(lines []string, width, height int) []string {
	list := p.transactions
	if height < 1 || p.e.Snap.AllUnreachable() {
		return lines
	}
	if len(list.Rows) == 0 {
		return append(lines, p.e.Rule(width, "Open transactions", "none seen at this refresh", "", ""))
	}
	detail := humanize.Int(int64(len(list.Rows))) + ", the oldest first"
	lines = append(lines, p.e.Rule(width, "Open transactions", detail, "Queries (4) can kill them", p.e.St.Dim))
	return list.Append(lines, p.e.Kit, width, height-1-list.Spare(height-1))
}
