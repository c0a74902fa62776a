package statements

import (
	"cmp"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// Locks is the pane that shows the blocking trees of all nodes, and below them their deadlocks and conflicts.
type Locks struct {
	console.Listing[lockRow]
	lost
	// Spare, if set, fills the lines that are left while nobody waits.
	Spare func(width, height int) []string

	e     *console.Env
	trees []threads.Tree
	// Numbers of waiting threads: in total, and matching the filter.
	waiting, matching int
	opened            map[table.RowKey]bool // queues the user has expanded
	room              int                   // rows that the trees may take
	listed            int                   // waiters of each long queue that fit in it
	transactions      *table.Table[threads.Thread]
}

var (
	_ console.Pane           = (*Locks)(nil)
	_ console.Mover          = (*Locks)(nil)
	_ console.Describer      = (*Locks)(nil)
	_ console.ThreadFilterer = (*Locks)(nil)
	_ dialogs.ThreadSelector = (*Locks)(nil)
)

// lockRow is a thread in a tree.
type lockRow struct {
	*threads.Branch
	tree *threads.Tree
	// lasts records, for each ancestor and the row itself, whether it is the last sibling. It determines the tree
	// lines.
	lasts []bool
	above string // node name of the parent thread
	// queue holds the waiters collapsed into this row; of identifies that queue.
	queue []threads.Branch
	of    table.RowKey
	alike bool
}

func (r *lockRow) root() bool { return len(r.lasts) == 0 }

// NewLocks returns the Locks pane.
func NewLocks(e *console.Env) *Locks {
	p := &Locks{e: e}
	p.Of, p.List = "lock waits", &table.Table[lockRow]{
		Columns: lockColumns(e),
		Prefs:   e.PrefsFor("locks"),
		Sort:    "waiting for",
		Ordered: true,
		Tie:     func(*lockRow, *lockRow) int { return 0 }, // a tree stays in one piece
		Key:     (*lockRow).key,
		Keep:    2,
		Note:    func(r *lockRow) (string, draw.Style) { return r.queueSummary(), e.St.Dim },
		// A thread is shown with its whole tree: on its own it explains nothing.
		Match: func(f *table.Filter, r *lockRow) bool { return p.treeMatches(f, &r.tree.Root) },
	}
	p.transactions = newOpenTable(e)
	p.initLost()
	return p
}

// Demand returns the data to poll while this is shown.
func (p *Locks) Demand() model.Subject {
	return model.SubjectLocks | model.SubjectTransactions | model.SubjectProcesses | model.SubjectDeadlocks | model.SubjectConflicts
}

// ReadsTerms marks the filter as one for threads.
func (p *Locks) ReadsTerms() {}

func (p *Locks) treeMatches(f *table.Filter, b *threads.Branch) bool {
	return matchThread(f, &b.Thread) ||
		slices.ContainsFunc(b.Behind, func(c threads.Branch) bool { return p.treeMatches(f, &c) })
}

// Refresh rebuilds the rows from the current snapshot.
func (p *Locks) Refresh() {
	p.trees = threads.Forest(p.e.Snap)
	p.buildRows()
	p.refreshLost()
	p.refreshOpen()
}

// buildRows flattens the trees and counts the waiting threads.
func (p *Locks) buildRows() {
	p.waiting, p.listed = 0, ownLines
	for i := range p.trees {
		if p.waiting += p.trees[i].Holds; p.trees[i].Root.Wait != nil {
			p.waiting++
		}
	}
	rows := p.flatten()
	queues := len(slices.DeleteFunc(slices.Clone(rows), func(r lockRow) bool { return r.queue == nil || r.alike }))
	if queues > 0 && len(rows) < p.room {
		p.listed += (p.room - len(rows)) / queues
		rows = p.flatten()
	}
	p.List.Set(rows)
	p.count()
}

func (p *Locks) flatten() (rows []lockRow) {
	for i := range p.trees {
		rows = p.appendTree(rows, &p.trees[i], &p.trees[i].Root, nil)
	}
	return rows
}

// fitQueues folds long queues only as far as a pane of some height requires.
func (p *Locks) fitQueues(height int) {
	const others = 5 // headings, a warning, and the headings of deadlocks and conflicts
	if room := height - others; room != p.room {
		p.room = room
		p.buildRows()
	}
}

// count counts the waiting threads that pass the filter.
func (p *Locks) count() {
	p.matching = 0
	for _, r := range p.List.Rows {
		if p.matching += len(r.queue); r.Wait != nil && r.queue == nil {
			p.matching++
		}
	}
}

func (p *Locks) appendTree(rows []lockRow, t *threads.Tree, b *threads.Branch, lasts []bool) []lockRow {
	rows = append(rows, lockRow{Branch: b, tree: t, lasts: lasts})
	behind := p.fold(b)
	for i := range behind {
		at, level := len(rows), append(slices.Clone(lasts), i == len(behind)-1)
		if behind[i].queue != nil {
			w := &behind[i]
			rows = append(rows, lockRow{Branch: w.Branch, tree: t, lasts: level, queue: w.queue, of: w.of, alike: w.alike})
		} else {
			rows = p.appendTree(rows, t, behind[i].Branch, level)
		}
		rows[at].above = b.Node.Name
	}
	return rows
}

// SelectedThreads returns the thread of the selected row, if it is known and no guess.
func (p *Locks) SelectedThreads() []threads.Thread {
	r := p.List.Current()
	switch {
	case r == nil || !r.Known || r.Guessed():
		return nil
	case r.alike:
		all := make([]threads.Thread, len(r.queue))
		for i := range r.queue {
			all[i] = r.queue[i].Thread
		}
		return all
	case r.queue != nil:
		return nil
	}
	return []threads.Thread{r.Thread}
}

// WhyNoThread says why the selected row is not offered for a kill.
func (p *Locks) WhyNoThread() string {
	switch r := p.List.Current(); {
	case r == nil:
	case r.Guessed():
		return "this holder is a guess"
	case r.queue != nil && !r.alike:
		return "Enter lists these threads"
	}
	return ""
}

// Keys returns the pane's key bindings.
func (p *Locks) Keys() []console.Action {
	return slices.Concat([]console.Action{
		console.Do("open the thread or the deadlock, or expand the queue", p.open, "enter").InFooter("open").Unless(func() string {
			if p.onDeadlocks() {
				return p.deadlocks.WhyNoRow()
			}
			if r := p.List.Current(); r != nil && r.queue == nil && !r.Known {
				return "only the ID of this thread is known"
			}
			return p.WhyNoRow()
		}),
		console.Do("go to the root blocker", func(*console.Console) { p.toRoot() }, "r").
			Detail("the thread that they all wait for").InFooter("root blocker").Unless(p.whyNoRoot),
		p.switchKey(),
	}, console.Moves(p))
}

func (p *Locks) open(s *console.Console) {
	if d := p.deadlocks.List.Current(); d != nil {
		s.Mode = &deadlockDetail{row: *d}
		return
	}
	r := p.List.Current()
	if r.queue == nil {
		openThread(s, r.Thread)
		return
	}
	first := table.RowKey{Node: r.Node.ID, Thread: r.ID}
	if p.opened == nil {
		p.opened = make(map[table.RowKey]bool)
	}
	p.opened[r.key()] = true
	p.buildRows()
	p.List.Find(first)
}

func (p *Locks) whyNoRoot() string {
	if len(p.List.Rows) > 0 && !p.onDeadlocks() {
		return ""
	}
	return p.WhyNoRow()
}

// toRoot goes to the first root if the selected thread has ended.
func (p *Locks) toRoot() {
	root := lockRow{Branch: &cmp.Or(p.List.Current(), p.List.Rows[0]).tree.Root}
	p.List.Find(root.key())
}

// SetFilter applies f and returns the matching and total counts.
func (p *Locks) SetFilter(f *table.Filter) (shown, all int) {
	p.deadlocks.SetFilter(f)
	p.List.Filter = f
	p.buildRows() // a filter expands collapsed queues
	return p.matching, p.waiting
}

// longWait is the threshold for highlighting a wait.
const longWait = 5 * time.Second
