package dialogs

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// This file folds the threads of a list that do the same into one row.

// LeastCopies is how many threads are worth folding.
const LeastCopies = 4

// likeness is what the threads of a group share.
type likeness struct {
	node, user, form string
	blocker          uint64
}

// CopyGroup is the threads of one row. The oldest is the first, and stands for all.
type CopyGroup struct {
	likeness
	Threads []threads.Thread
	whole   bool // no other row has this statement, of this user and node
}

// Statement selects the group's statement, whose copies may come and go faster than they can be listed. It is false
// for a queue, and if that would hit a thread of another row. g may be nil.
func (g *CopyGroup) Statement() (kill.Selector, bool) {
	if g == nil || g.blocker != 0 || !g.whole {
		return kill.Selector{}, false
	}
	return kill.Selector{Form: g.form, User: g.user, Nodes: []string{g.node}}, true
}

// Times returns a count as in "×300".
func Times(e *console.Env, count int) string {
	if e.G == draw.ASCII {
		return "x" + strconv.Itoa(count)
	}
	return "×" + strconv.Itoa(count)
}

// Folder folds the rows of one table.
type Folder[T any] struct {
	e      *console.Env
	list   *table.Table[T]
	thread func(*T) *threads.Thread
	groups map[*model.Process]*CopyGroup
	opened map[likeness]bool
	forms  map[string]string // of the last list's statements
}

// AttachFolder has a table draw and select a group as one row. Its Hide has to ask Hides.
func AttachFolder[T any](
	e *console.Env, list *table.Table[T], thread func(*T) *threads.Thread, text func(*console.Env, string) string,
) *Folder[T] {
	f := &Folder[T]{e: e, list: list, thread: thread}
	f.opened, f.groups = map[likeness]bool{}, map[*model.Process]*CopyGroup{}
	own := list.Key
	list.Key = func(row *T) table.RowKey {
		if g := f.Of(row); g != nil {
			return table.RowKey{Node: g.node + "\x00" + g.user + "\x00" + g.form, Thread: g.blocker}
		}
		return own(row)
	}
	f.replace(func(g *CopyGroup) (string, draw.Style) { return Times(e, len(g.Threads)), e.St.Accent }, "id", "thread")
	f.replace(func(g *CopyGroup) (string, draw.Style) { return text(e, g.form), e.St.Text }, "query")
	f.replace(f.hosts, "host")
	return f
}

func (f *Folder[T]) replace(cell func(*CopyGroup) (string, draw.Style), titles ...string) {
	at := slices.IndexFunc(f.list.Columns, func(c table.Column[T]) bool { return slices.Contains(titles, c.Title) })
	single := f.list.Columns[at].Cell
	f.list.Columns[at].Cell = func(row *T) (string, draw.Style) {
		if g := f.Of(row); g != nil {
			return cell(g)
		}
		return single(row)
	}
}

func (f *Folder[T]) hosts(g *CopyGroup) (string, draw.Style) {
	first := model.WithoutPort(g.Threads[0].Host)
	if slices.ContainsFunc(g.Threads, func(t threads.Thread) bool { return model.WithoutPort(t.Host) != first }) {
		return "several", f.e.St.Dim
	}
	return f.e.Host(first), f.e.St.Text
}

// Fold groups those of the table's next rows that may be folded. A thread keeps its own row while it is selected, so
// that a key meant for one never acts on many.
func (f *Folder[T]) Fold(rows []T, may func(*T) bool) {
	clear(f.groups)
	all, running := map[likeness][]*threads.Thread{}, map[likeness]int{}
	forms := make(map[string]string, len(f.forms))
	for i := range rows {
		t := f.thread(&rows[i])
		if !t.Active() || t.Query == "" || !may(&rows[i]) {
			continue
		}
		like := likeness{node: t.Node.ID, user: t.User, form: cmp.Or(forms[t.Query], f.forms[t.Query])}
		if like.form == "" {
			like.form = f.e.Top.Form(t.Query)
		}
		forms[t.Query] = like.form
		running[like]++
		if f.standsOut(&rows[i]) {
			continue
		}
		if t.Wait != nil {
			like.blocker = t.Wait.Blocker
		}
		all[like] = append(all[like], t)
	}
	f.forms = forms
	maps.DeleteFunc(f.opened, func(like likeness, _ bool) bool { return all[like] == nil })
	for like, list := range all {
		if len(list) < LeastCopies || f.opened[like] {
			continue
		}
		g := &CopyGroup{likeness: like, Threads: make([]threads.Thread, len(list)), whole: running[like] == len(list)}
		slices.SortStableFunc(list, func(a, b *threads.Thread) int { return cmp.Compare(b.Time, a.Time) })
		for i, t := range list {
			g.Threads[i], f.groups[t.Process] = *t, g
		}
	}
}

func (f *Folder[T]) standsOut(row *T) bool {
	t := f.thread(row)
	for i := range f.e.Snap.Findings {
		if found := &f.e.Snap.Findings[i]; found.Thread == t.ID && slices.Contains(found.Nodes, t.Node.ID) {
			return true
		}
	}
	const large = 1000 // changed rows
	if t.Blocks > 0 || t.Changed().V >= large {
		return true
	}
	return f.list.IsSelected(row) || f.list.Tagged(row)
}

// Of returns the group that a row stands for, or nil. row may be nil.
func (f *Folder[T]) Of(row *T) *CopyGroup {
	if row == nil {
		return nil
	}
	if f.Hides(row) {
		return nil
	}
	return f.groups[f.thread(row).Process]
}

// Hides reports whether another row stands for this one.
func (f *Folder[T]) Hides(row *T) bool {
	t := f.thread(row)
	g := f.groups[t.Process]
	return g != nil && g.Threads[0].ID != t.ID
}

// Selected returns the group under the cursor, or nil.
func (f *Folder[T]) Selected() *CopyGroup { return f.Of(f.list.Current()) }

// Unfold lists the threads of the selected group and selects the oldest. It reports whether there is such a group.
func (f *Folder[T]) Unfold() bool {
	g := f.Selected()
	if g == nil {
		return false
	}
	f.opened[g.likeness] = true
	maps.DeleteFunc(f.groups, func(_ *model.Process, of *CopyGroup) bool { return of == g })
	f.list.Arrange()
	f.list.Find(table.RowKey(g.Threads[0].Key()))
	return true
}

// Unfolded reports whether the person has unfolded a group.
func (f *Folder[T]) Unfolded() bool { return len(f.opened) > 0 }

// Refold has the next Fold close those again.
func (f *Folder[T]) Refold() { clear(f.opened) }
