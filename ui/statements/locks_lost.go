package statements

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/table"
)

// lost is the lower part of the Locks pane: the transactions that were rolled back, by deadlocks and by conflicts.
type lost struct {
	deadlocks console.Listing[deadlockRow]
	totals    deadlockTotals
	conflicts conflicts
}

func (p *Locks) initLost() {
	p.deadlocks.Of, p.deadlocks.List = "deadlocks", &table.Table[deadlockRow]{
		Columns: deadlockColumns(p.e),
		Prefs:   p.e.PrefsFor("deadlocks"),
		Sort:    "last",
		Key:     func(r *deadlockRow) table.RowKey { return table.RowKey{Node: r.key} },
		Tie:     func(a, b *deadlockRow) int { return strings.Compare(a.key, b.key) },
		Match: func(f *table.Filter, r *deadlockRow) bool {
			return slices.ContainsFunc(r.Parties, func(party model.DeadlockParty) bool {
				process := &model.Process{ID: party.Thread, User: party.User, Host: party.Host, Query: party.Query}
				return matchThread(f, &threads.Thread{Node: r.node, Process: process})
			})
		},
	}
	p.List.Default = firstIf(p.List, func() bool { return !p.onDeadlocks() })
	p.deadlocks.List.Default = firstIf(p.deadlocks.List, p.onDeadlocks)
}

// firstIf selects a list's first row by default while that list has the cursor.
func firstIf[T any](list *table.Table[T], hasCursor func() bool) func() *T {
	return func() *T {
		if !hasCursor() {
			return nil
		}
		return list.CurrentOrFirst()
	}
}

func (p *Locks) refreshLost() {
	p.deadlocks.List.Set(foldDeadlocks(p.e.Snap))
	p.totals, p.conflicts = sumDeadlocks(p.e.Snap), findConflicts(p.e.Snap)
}

// onDeadlocks reports whether the cursor keys belong to the deadlocks.
func (p *Locks) onDeadlocks() bool {
	return p.deadlocks.List.Selected || (len(p.List.All) == 0 && !p.List.Selected && len(p.deadlocks.List.Rows) > 0)
}

func (p *Locks) cursor() console.Mover {
	if p.onDeadlocks() {
		return &p.deadlocks
	}
	return &p.Listing
}

// Move moves the cursor of the list that has it.
func (p *Locks) Move(by int) { p.cursor().Move(by) }

// Page moves that cursor by a screen.
func (p *Locks) Page(by int) { p.cursor().Page(by) }

// End moves that cursor to the first or the last row.
func (p *Locks) End(last bool) { p.cursor().End(last) }

// Back clears the selection and reports whether there was one.
func (p *Locks) Back() bool { return p.deadlocks.Back() || p.Listing.Back() }

// Columns returns the list that has the cursor, and its name.
func (p *Locks) Columns() (of string, list console.ColumnList) {
	if p.onDeadlocks() {
		return p.deadlocks.Columns()
	}
	return p.Listing.Columns()
}

// Describe explains the columns of that list.
func (p *Locks) Describe() [][2]string {
	if p.onDeadlocks() {
		return p.deadlocks.Describe()
	}
	return p.Listing.Describe()
}

// Click selects a row of either list, or sorts it.
func (p *Locks) Click(x, y int) (order string) {
	selected, order := p.deadlocks.List.Click(x, y)
	if selected {
		p.List.Unselect()
	}
	if selected || order != "" {
		return order
	}
	if selected, order = p.List.Click(x, y); selected {
		p.deadlocks.List.Unselect()
	}
	return order
}

func (p *Locks) switchKey() console.Action {
	return console.Do("go to the deadlocks, and back", func(*console.Console) {
		if !p.deadlocks.Back() {
			p.List.Unselect()
			p.deadlocks.List.Pick(0)
		}
	}, "D").InFooter("deadlocks").Unless(func() string {
		if len(p.deadlocks.List.Rows) == 0 {
			return "no deadlock was seen"
		}
		return ""
	})
}

// lostNow says what is being lost, for the pane's first line.
func (p *Locks) lostNow() (text string) {
	if p.totals.recent > 0 {
		text += "; " + humanize.Count(int(p.totals.recent), "deadlock") + " in the last " + humanize.Span(p.totals.span)
	}
	if p.conflicts.rate > 0 {
		text += "; conflicts between nodes"
	}
	return text
}

// treesHeight returns the lines that the trees get. They come first, but leave the headings of the rest if it has news.
func (p *Locks) treesHeight(height int) int {
	const heads, preview, least = 3, 6, 8
	needed := height - p.List.Spare(height) + heads
	switch {
	case p.deadlocks.List.Selected:
		return min(needed, height/3)
	case height-needed-preview >= least:
		return max(needed+preview, height/2)
	case len(p.List.Rows) <= p.room, height >= 2*least && (p.totals.recent > 0 || p.conflicts.rate > 0):
		return height - 2
	}
	return height
}

// appendLost draws deadlocks and conflicts below lines, in what is left of height.
func (p *Locks) appendLost(lines []string, width, height int) []string {
	e, list := p.e, p.deadlocks.List
	conflicts := p.conflicts.view(e, width)
	reserved := min(len(conflicts), 1)
	if p.conflicts.rate > 0 && p.totals.recent == 0 && !list.Selected {
		reserved = min(len(conflicts), max(height-len(lines)-3, 1))
	}
	room := func() int { return height - len(lines) - reserved }
	lines = append(lines, e.Rule(width, "Deadlocks within a node", p.totals.String(), "", ""))
	listed := 0
	if len(list.Rows) > 0 {
		listed = min(len(list.Rows)+1, max(room()/3, 2), room())
	}
	lines = list.Append(lines, e.Kit, width, listed)
	var below []string
	for _, gap := range deadlockGaps(e, p.totals) {
		below = e.AppendProse(below, e.St.Warn, gap, width)
	}
	if r := list.CurrentOrFirst(); r != nil && room() > len(below)+2*len(r.Parties) {
		below = append(below, r.describe(e, width, max((room()-len(below)-4)/max(len(r.Parties), 1)-1, 1))...)
	}
	lines = append(lines, below[:max(min(len(below), room()), 0)]...)
	return append(lines, conflicts...)
}

// deadlockDetail shows one deadlock in full. It stays as it was when it was opened.
type deadlockDetail struct {
	console.Scroller
	row deadlockRow
}

func (m *deadlockDetail) Press(s *console.Console, k tea.KeyPressMsg) tea.Cmd {
	m.Scroller.Press(s, k)
	return nil
}

func (m *deadlockDetail) Body(s *console.Console, width, height int) []string {
	return m.Window(m.row.describe(&s.Env, width, 0), height)
}
