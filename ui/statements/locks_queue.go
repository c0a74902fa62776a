package statements

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/threads"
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
}

// lockID identifies the lock that a queue waits for.
type lockID struct {
	kind   model.LockKind
	object string
	node   string
}

// queueKey identifies the queue for lock l behind thread b.
func queueKey(b *threads.Branch, l lockID) table.RowKey {
	return table.RowKey{Node: strings.Join([]string{b.Node.ID, l.node, string(l.kind), l.object}, "\x00"), Thread: b.ID}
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

// queueSummary describes a collapsed queue; it returns "" for other rows.
func (r *lockRow) queueSummary() string {
	if r.queue == nil {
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

// fold collapses the long queues behind a thread. A waiter that blocks others keeps its own row.
func (p *Locks) fold(b *threads.Branch) []waiter {
	length := make(map[lockID]int)
	of := func(c *threads.Branch) lockID { return lockID{c.Wait.Kind, c.Wait.Object, c.Node.ID} }
	for i := range b.Behind {
		if c := &b.Behind[i]; len(c.Behind) == 0 {
			length[of(c)]++
		}
	}
	out := make([]waiter, 0, len(b.Behind))
	seen, line := make(map[lockID]int), make(map[lockID]int)
	for i := range b.Behind {
		c := &b.Behind[i]
		lock := of(c)
		short := length[lock] < max(longQueue, p.listed+2)
		if asked := p.List.Filter != nil || p.opened[queueKey(b, lock)]; len(c.Behind) > 0 || short || asked {
			out = append(out, waiter{Branch: c})
			continue
		}
		switch seen[lock]++; {
		case seen[lock] <= p.listed:
			out = append(out, waiter{Branch: c})
		case seen[lock] == p.listed+1:
			line[lock] = len(out)
			out = append(out, waiter{Branch: c, queue: []threads.Branch{*c}, of: queueKey(b, lock)})
		default:
			out[line[lock]].queue = append(out[line[lock]].queue, *c)
		}
	}
	return out
}
