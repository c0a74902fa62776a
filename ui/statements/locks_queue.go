package statements

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/dialogs"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
)

// A queue of at least longQueue waiters for one lock lists the first ownLines, or as many as fit, and collapses the
// rest into one row.
const (
	ownLines  = 3
	longQueue = 6
)

// waiter is a waiting thread, or the collapsed rest of a queue.
type waiter struct {
	*threads.Branch
	queue []threads.Branch
	of    table.RowKey
	alike bool // all of queue run one statement
}

// lockID identifies the lock that a queue waits for.
type lockID struct {
	kind   model.LockKind
	object string
	node   string
	same   string // the account and the statement, for waiters that are alike
}

// queueKey identifies the queue for lock l behind thread b.
func queueKey(b *threads.Branch, l lockID) table.RowKey {
	return table.RowKey{
		Node:   strings.Join([]string{b.Node.ID, l.node, string(l.kind), l.object, l.same}, "\x00"),
		Thread: b.ID,
	}
}

func (r *lockRow) key() table.RowKey {
	if r.queue != nil {
		return r.of
	}
	if r.pauses() {
		return queueKey(r.Branch, lockID{kind: model.LockFlow})
	}
	return table.RowKey{Node: r.Node.ID, Thread: r.ID}
}

// host returns the client's host. Equal waiters have one only if they share it.
func (r *lockRow) host(e *console.Env) string {
	if !r.alike {
		return e.Host(r.Host)
	}
	host := model.WithoutPort(r.Host)
	if slices.ContainsFunc(r.queue, func(b threads.Branch) bool { return model.WithoutPort(b.Host) != host }) {
		return "several"
	}
	return e.Host(host)
}

// queueSummary describes a collapsed queue; it returns "" for other rows.
func (r *lockRow) queueSummary() string {
	if r.queue == nil || r.alike {
		return ""
	}
	least, most := r.queue[0].Wait.Age, r.queue[0].Wait.Age
	for i := range r.queue {
		least, most = min(least, r.queue[i].Wait.Age), max(most, r.queue[i].Wait.Age)
	}
	where := "on the same lock"
	if kind := r.queue[0].Wait.Kind; kind == model.LockUnknown || kind == model.LockFlow {
		where = "in the same state"
	}
	ages := slices.Compact([]string{draw.Duration(least), draw.Duration(most)})
	return fmt.Sprintf("%s, %s (Enter lists them)", where, strings.Join(ages, " to "))
}

// queuesOf returns the queue of each waiter behind a thread, and their lengths. Waiters that are alike have their own.
func (p *Locks) queuesOf(b *threads.Branch) (of []lockID, length map[lockID]int) {
	of, length = make([]lockID, len(b.Behind)), make(map[lockID]int)
	for i := range b.Behind {
		c := &b.Behind[i]
		of[i] = lockID{kind: c.Wait.Kind, object: c.Wait.Object, node: c.Node.ID}
		if c.Known && c.Query != "" && len(c.Behind) == 0 {
			of[i].same = c.User + "\x00" + p.e.Top.Form(c.Query)
			length[of[i]]++
		}
	}
	for i := range of {
		if len(b.Behind[i].Behind) == 0 && (of[i].same == "" || length[of[i]] < dialogs.LeastCopies) {
			of[i].same = ""
			length[of[i]]++
		}
	}
	return of, length
}

// fold collapses the equal waiters and the long queues behind a thread. A waiter that blocks others keeps its own row.
func (p *Locks) fold(b *threads.Branch) []waiter {
	of, length := p.queuesOf(b)
	out := make([]waiter, 0, len(b.Behind))
	seen, line := make(map[lockID]int), make(map[lockID]int)
	for i := range b.Behind {
		c, lock, listed := &b.Behind[i], of[i], p.listed
		short := length[lock] < max(longQueue, listed+2)
		if lock.same != "" {
			short, listed = false, 0
		}
		selected := lock.same != "" && p.List.IsSelected(&lockRow{Branch: c}) // a key meant for it must still find it
		if asked := p.List.Filter != nil || p.opened[queueKey(b, lock)]; len(c.Behind) > 0 || short || asked || selected {
			out = append(out, waiter{Branch: c})
			continue
		}
		switch seen[lock]++; {
		case seen[lock] <= listed:
			out = append(out, waiter{Branch: c})
		case seen[lock] == listed+1:
			line[lock] = len(out)
			out = append(out, waiter{Branch: c, queue: []threads.Branch{*c}, of: queueKey(b, lock), alike: lock.same != ""})
		default:
			out[line[lock]].queue = append(out[line[lock]].queue, *c)
		}
	}
	return out
}
