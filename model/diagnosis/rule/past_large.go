package rule

import (
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/stall"
	"github.com/galeratop/galeratop/model/threads"
)

// largeWrite is a client's transaction that changed many rows, as it was last seen.
type largeWrite struct {
	Node, User, query string
	Thread            uint64
	Rows              int64
	at                time.Time
}

// largeWrites outlive their commit, because the nodes that then apply them do not show who wrote them.
type largeWrites []largeWrite

const largeRetention = 3 * time.Minute

func (l *largeWrites) update(s *model.Snapshot) {
	*l = slices.DeleteFunc(*l, func(w largeWrite) bool { return s.At.Sub(w.at) >= largeRetention })
	for _, n := range s.Nodes {
		if !n.Up() || n.Sample.Slow.Transactions == nil {
			continue
		}
		for _, t := range n.Sample.Slow.Transactions.Rows {
			if t.Modified < stall.ManyRows || strings.HasPrefix(t.State, "ROLLING") {
				continue
			}
			p := n.Process(t.Thread)
			if p == nil || p.System() {
				continue
			}
			if n.Sample.At.Sub(n.Sample.Slow.Transactions.At) > p.Time+time.Second {
				continue // the thread has moved on
			}
			l.put(largeWrite{n.Name, p.User, p.Query, t.Thread, t.Modified, s.At})
		}
	}
}

func (l *largeWrites) put(w largeWrite) {
	for i := range *l {
		if old := &(*l)[i]; old.Node == w.Node && old.Thread == w.Thread {
			if w.query == "" || strings.EqualFold(w.query, "COMMIT") {
				w.query = old.query
			}
			*old = w
			return
		}
	}
	*l = append(*l, w)
}

// Origin returns the client transaction behind an applier's statement, or the latest one if query is empty.
func (l largeWrites) Origin(query string) *largeWrite {
	var last *largeWrite
	for i := range l {
		w := &l[i]
		if query != "" && !threads.SameStatement(query, w.query) {
			continue
		}
		if last == nil || w.at.After(last.at) {
			last = w
		}
	}
	return last
}
