package statements

import (
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions/kill"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/table"
)

// Queries is the pane that lists the threads of all nodes.
type Queries struct {
	e       *console.Env
	List    *table.Table[threads.Thread]
	Groups  *table.Table[group] // nil: not grouped
	by      int                 // index into Groupings
	grouper grouper
	copies  *dialogs.Folder[threads.Thread]
	// openGroup is the key of the group whose threads are listed; nil lists all.
	openGroup *string
	// only limits the list to a group of Top queries, with its idle clients; nil lists all.
	only *onlyWho
	// saved is the view to restore after ShowDigest or showWho, or nil.
	saved *queriesView

	ShowIdle, ShowSystem bool
	ShowQueues           bool
	queued               map[threads.ThreadKey]bool // threads in a long queue behind another
	counts               threadCounts
	colleagues           map[login]bool // from which a galeratop with another account has been seen
}

var (
	_ console.Pane           = (*Queries)(nil)
	_ console.Mover          = (*Queries)(nil)
	_ console.Describer      = (*Queries)(nil)
	_ console.ThreadFilterer = (*Queries)(nil)
	_ dialogs.ThreadSelector = (*Queries)(nil)
	_ dialogs.ThreadMatcher  = (*Queries)(nil)
	_ DigestShower           = (*Queries)(nil)
)

// NewQueries returns the Queries pane.
func NewQueries(e *console.Env) *Queries {
	q := &Queries{e: e, List: newThreadTable(e), colleagues: map[login]bool{}}
	q.List.Columns = threadColumns(e, q.List.Ancestry, func() bool { return q.ShowIdle })
	q.copies = dialogs.AttachFolder(e, q.List, func(t *threads.Thread) *threads.Thread { return t }, DigestText)
	q.List.Hide = func(t *threads.Thread) bool { return q.copies.Hides(t) || q.hides(t) }
	q.List.Default, q.List.Foldable = q.first, q.foldRank
	q.List.Match = matchThread
	return q
}

// Demand returns the data to poll while this is shown.
func (q *Queries) Demand() model.Subject {
	// One look a second would hardly ever see what a client with short statements runs.
	const always = model.SubjectProcesses | model.SubjectTransactions | model.SubjectLocks | model.SubjectProfile
	seesServer := func(n *model.Node) bool { return n.HostUsage().Resident.Known }
	if q.e.Snap != nil && slices.ContainsFunc(q.e.Snap.Nodes, seesServer) {
		return always | model.SubjectOSThreads
	}
	return always
}

// ReadsTerms marks the filter as one for threads.
func (q *Queries) ReadsTerms() {}

// Refresh rebuilds the rows from the current snapshot.
func (q *Queries) Refresh() {
	old := len(q.List.All)
	q.List.All = threads.AppendThreads(q.List.All[:0], q.e.Snap)
	if n := len(q.List.All); n < old && old <= cap(q.List.All) {
		clear(q.List.All[n:old]) // it would keep an old snapshot alive
	}
	waits := threads.WaitIndexOf(q.e.Snap)
	for i := range q.List.All {
		waits.Complete(&q.List.All[i])
	}
	q.findQueues()
	q.findColleagues()
	q.foldCopies()
	q.List.Prune(q.threadsUnknown)
	q.List.Set(q.List.All)
	q.tally()
}

func (q *Queries) foldCopies() {
	folds := q.whole() && !q.ShowQueues && !q.List.Ordered
	q.copies.Fold(q.List.All, func(t *threads.Thread) bool { return folds && !q.isServerThread(t) })
}

// SelectedStatement returns the statement of the folded row under the cursor.
func (q *Queries) SelectedStatement() (kill.Selector, bool) {
	hint, ok := q.copies.Selected().Statement()
	return hint, ok && len(q.List.Tags) == 0
}

// findQueues marks the threads in long queues, which would crowd out everything else. The first of each stays listed,
// to show what waits.
func (q *Queries) findQueues() {
	length := make(map[threads.ThreadKey]int)
	behind := threads.Queues(q.List.All)
	for _, by := range behind {
		length[by]++
	}
	q.queued = make(map[threads.ThreadKey]bool)
	begun := make(map[threads.ThreadKey]bool)
	for i := range q.List.All { // longest first
		waiter := q.List.All[i].Key()
		if by, waits := behind[waiter]; waits && length[by] >= longQueue {
			q.queued[waiter] = begun[by]
			begun[by] = true
		}
	}
}

// whole reports whether the list is of all threads, and not of a filter or a group. Only then is it fitted to the
// screen: the keys that kill all matches must get what was asked for, no more and no less.
func (q *Queries) whole() bool {
	return q.List.Filter == nil && q.Groups == nil && q.openGroup == nil && q.only == nil
}

// foldRank gives the room to long queues first, and what is left to idle clients.
func (q *Queries) foldRank(t *threads.Thread) int {
	switch {
	case !q.whole(), q.copies.Of(t) != nil:
	case !q.ShowIdle && harmlessIdle(t):
		return idleRank(q.e, t)
	case !q.ShowQueues && !q.copies.Unfolded() && q.queued[t.Key()]:
		return rankQueued
	}
	return 0
}

// The threads that give way on a full screen, the last first.
const (
	rankQueued = iota + 1
	rankIdle
	rankNeverSeen // it is idle, and has not been seen to run anything
)

func idleRank(e *console.Env, t *threads.Thread) int {
	if last, _ := e.Top.LastRun(t.Node, t.ID); last == "" {
		return rankNeverSeen
	}
	return rankIdle
}

// first returns the row that is selected by default. An idle client is no target for a hasty key.
func (q *Queries) first() *threads.Thread {
	if t := q.List.CurrentOrFirst(); t != nil && (q.List.Selected || q.foldRank(t) < rankIdle) {
		return t
	}
	return nil
}

// toggleTree puts each blocked thread below its blocker, or ends that.
func (q *Queries) toggleTree(s *console.Console) {
	q.List.Ordered, q.List.Parent = !q.List.Ordered, nil
	if q.List.Ordered {
		q.List.Parent = func(t *threads.Thread) table.RowKey {
			if t.Wait == nil || t.Wait.Guessed {
				return table.RowKey{}
			}
			return table.RowKey{Node: t.Node.ID, Thread: t.Wait.Blocker}
		}
		s.Notify("blocked threads are below their blockers")
	}
	q.rearrange()
}

// threadsUnknown reports whether a node's process list is currently unavailable.
func (q *Queries) threadsUnknown(id string) bool {
	n := q.e.Snap.Node(id)
	return n != nil && (!n.Up() || n.Sample.Processes.Error != "")
}

// rearrange reapplies the filter, grouping and sort order.
func (q *Queries) rearrange() {
	q.foldCopies()
	q.List.Arrange()
	q.tally()
}

// tally counts and groups the threads.
func (q *Queries) tally() {
	q.counts = countThreads(q)
	if q.Groups == nil {
		return
	}
	q.grouper.reset()
	by := &Groupings[q.by]
	for i := range q.List.All {
		t := &q.List.All[i]
		if q.isServerThread(t) && !q.ShowSystem || by.wide && t.Query == "" || !matchThread(q.List.Filter, t) {
			continue
		}
		q.grouper.add(q.groupOf(t), t)
	}
	q.Groups.Foot = &q.grouper.all
	q.Groups.Set(q.grouper.rows)
}

// A client idle in a transaction for this long has probably forgotten to end it.
const idleTrxThreshold = 5 * time.Second

// harmlessIdle reports whether t is an idle client that can be hidden. One that stays idle in a transaction holds locks
// and old row versions, so it is always listed.
func harmlessIdle(t *threads.Thread) bool {
	return t.Idle() && t.Blocks == 0 && (t.Trx == nil || t.Time < idleTrxThreshold)
}

// excludes reports whether t is outside the group that is open.
func (q *Queries) excludes(t *threads.Thread) bool {
	otherGroup := q.openGroup != nil && q.groupOf(t) != *q.openGroup
	return otherGroup || (q.only != nil && !q.only.Has(q.only.who, t.Process))
}

// hides reports whether the list omits t.
func (q *Queries) hides(t *threads.Thread) bool {
	if q.excludes(t) {
		return true
	}
	return q.hiddenKind(t) && !q.List.Tagged(t) && !q.List.IsSelected(t)
}

func (q *Queries) hiddenKind(t *threads.Thread) bool {
	if q.isServerThread(t) {
		return !q.ShowSystem
	}
	return harmlessIdle(t) && !q.ShowIdle && !q.whole()
}

// HasTags reports whether SelectedThreads are tagged ones.
func (q *Queries) HasTags() bool {
	return slices.ContainsFunc(q.List.All, func(t threads.Thread) bool { return q.List.Tagged(&t) })
}

// SelectedThreads returns the tagged threads or, without tags, the one under the cursor. It returns nil while groups
// are shown.
func (q *Queries) SelectedThreads() []threads.Thread {
	if q.grouped() {
		return nil
	}
	var out []threads.Thread
	for i := range q.List.All {
		if t := &q.List.All[i]; q.List.Tagged(t) {
			out = append(out, *t)
		}
	}
	if g := q.copies.Selected(); len(out) == 0 && g != nil {
		return g.Threads
	}
	if t := q.List.Current(); len(out) == 0 && t != nil {
		out = append(out, *t)
	}
	return out
}

// Matching returns all threads that match the filter, on screen or not. While groups are shown, it is limited to the
// selected group.
func (q *Queries) Matching() []threads.Thread {
	g := (*group)(nil)
	if q.grouped() {
		if g = q.Groups.Current(); g == nil {
			return nil
		}
	}
	out := make([]threads.Thread, 0, len(q.List.Rows))
	for _, t := range q.List.Rows {
		if g == nil || q.groupOf(t) == g.key {
			out = append(out, *t)
		}
	}
	return out
}

// SetFilter applies f and returns the matching and total counts.
func (q *Queries) SetFilter(f *table.Filter) (shown, all int) {
	q.List.Filter = f
	q.rearrange()
	return len(q.List.Rows), q.counts.candidates
}

// Columns returns the visible table and what it lists.
func (q *Queries) Columns() (of string, list console.ColumnList) {
	if q.grouped() {
		return Groupings[q.by].plural, q.Groups
	}
	return "threads", q.List
}

// Filtered returns the active filter, or nil.
func (q *Queries) Filtered() *table.Filter { return q.List.Filter }

// grouped reports whether the screen shows groups.
func (q *Queries) grouped() bool { return q.Groups != nil && q.openGroup == nil }

// enter opens a thread, or the threads of a group.
func (q *Queries) enter(s *console.Console) {
	if q.copies.Unfold() {
		return
	}
	if !q.grouped() {
		openThread(s, *q.List.Current())
		return
	}
	key := q.Groups.Current().key
	q.openGroup = &key
	q.List.Unselect()
	q.rearrange()
}

// Back goes up one level within the pane and reports whether there was one.
func (q *Queries) Back() bool {
	switch {
	case q.copies.Unfolded():
		q.copies.Refold()
		q.List.Unselect()
		q.rearrange()
	case q.rows().Leave():
	case q.saved != nil && q.List.Filter != nil:
		q.List.Filter = nil
		q.rearrange()
	case q.saved != nil:
		return false // the shell then calls Leave
	case q.openGroup != nil:
		q.openGroup = nil
		q.rearrange()
	case q.Groups != nil:
		q.Groups = nil
		q.rearrange()
	default:
		return false
	}
	return true
}

// Group cycles to the next grouping.
func (q *Queries) Group(s *console.Console) {
	q.Leave()
	switch {
	case q.Groups == nil:
		q.by = 0
	case q.by == len(Groupings)-1:
		q.Groups, q.openGroup = nil, nil
		q.rearrange()
		s.Notify("not grouped")
		return
	default:
		q.by++
	}
	q.openGroup = nil
	q.Groups = NewGroupTable(q.e, &Groupings[q.by])
	q.rearrange()
	s.Notify("grouped by " + Groupings[q.by].name)
}

// toggle shows or hides a class of threads.
func (q *Queries) toggle(what *bool, name string) func(*console.Console) {
	return func(s *console.Console) {
		*what = !*what
		q.rearrange()
		switch {
		case *what:
			s.Notify("all " + name + " shown")
		case what == &q.ShowSystem || !q.whole():
			s.Notify(name + " hidden")
		default:
			s.Notify(name + " shown as far as they fit")
		}
	}
}

// Keys returns the pane's key bindings.
func (q *Queries) Keys() []console.Action {
	unselected := func() string {
		if !q.rows().HasSelection() {
			return "no row selected"
		}
		return ""
	}
	return slices.Concat([]console.Action{
		console.Do("open the thread or the group", q.enter, "enter").InFooter("open").Unless(unselected),
		console.Do("tag or untag the row, to kill several", q.Tag, "space").InFooter("tag").Unless(func() string {
			if q.grouped() {
				return "groups cannot be tagged: Enter shows their threads"
			}
			return unselected()
		}),
		console.Do("remove all tags", func(*console.Console) { clear(q.List.Tags) }, "U").Unless(func() string {
			if len(q.List.Tags) == 0 {
				return "nothing tagged"
			}
			return ""
		}),
		console.Do("group by user, host, database, digest, node or not", q.Group, "b").InFooterIfRoom("group"),
		console.Do("tree of who blocks whom", q.toggleTree, "f5").InFooterIfRoom("tree"),
		console.Do("list all idle clients, or only those that fit", q.toggle(&q.ShowIdle, "idle clients"), "i").
			InFooterIfRoom("idle"),
		console.Do("show or hide system threads", q.toggle(&q.ShowSystem, "system threads"), "I").InFooterIfRoom("system"),
		console.Do("list all of a long queue, or only what fits", q.toggle(&q.ShowQueues, "blocked threads"), "o").
			InFooterIfRoom("waiting").Unless(func() string {
			if len(q.queued) == 0 {
				return "no long queue"
			}
			return ""
		}),
		console.Do("columns to the right", func(s *console.Console) { q.scroll(s, 1) }, "right", "l", ">"),
		console.Do("columns to the left", func(s *console.Console) { q.scroll(s, -1) }, "left", "h", "<"),
	}, console.Moves(q))
}

// Tag marks the selected thread or all of a folded row, or removes its mark.
func (q *Queries) Tag(*console.Console) {
	if g := q.copies.Selected(); q.copies.Unfold() {
		for i := range g.Threads {
			if q.List.Find(table.RowKey(g.Threads[i].Key())) {
				q.List.Tag()
			}
		}
		return
	}
	q.List.Tag()
	q.List.Move(1)
}

func (q *Queries) scroll(s *console.Console, by int) {
	switch {
	case q.rows().Scroll(by):
	case by > 0:
		s.Notify("no more columns to the right")
	default:
		s.Notify("already at the first column")
	}
}

// lister is a table of any row type.
type lister interface {
	Move(by int) bool
	Pick(i int)
	Unselect()
	Scroll(by int) bool
	console.ColumnList
	Leave() bool
	Click(x, y int) (selected bool, order string)
	HasSelection() bool
	Describe() [][2]string
}

// rows returns the visible table.
func (q *Queries) rows() lister {
	if q.grouped() {
		return q.Groups
	}
	return q.List
}

// Move moves the cursor by the given number of rows.
func (q *Queries) Move(by int) { q.rows().Move(by) }

// Click selects a row, or sorts by a column.
func (q *Queries) Click(x, y int) (order string) {
	_, order = q.rows().Click(x, y)
	return order
}

// Page moves the cursor by a screen.
func (q *Queries) Page(by int) {
	_, height := q.rows().Extent()
	q.Move(by * max(1, height-1))
}

// End moves the cursor to the first or the last row.
func (q *Queries) End(last bool) {
	n, _ := q.rows().Extent()
	if !last {
		n = 1
	}
	q.rows().Pick(n - 1)
}

// matchThread reports whether t matches f. Privacy changes what is shown, not what matches.
func matchThread(f *table.Filter, t *threads.Thread) bool { return f == nil || f.Terms.Match(t) }
