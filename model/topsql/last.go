package topsql

import (
	"maps"
	"strings"
	"time"

	"github.com/galeratop/galeratop/model"
)

// lastCall is the statement that a thread was last seen to run.
type lastCall struct {
	query string
	at    time.Time
}

// lastCallLimit is more than a line of a list shows.
const lastCallLimit = 400

// LastRun returns the statement that a thread was last seen to run, and when; "" if none was seen.
func (t *Top) LastRun(node *model.Node, thread uint64) (query string, at time.Time) {
	for _, n := range t.nodes {
		if n.id == node.ID {
			return n.lastCalls[thread].query, n.lastCalls[thread].at
		}
	}
	return "", time.Time{}
}

func (n *topNode) noteCall(p *model.Process, at time.Time) {
	if n.period {
		return
	}
	query := n.lastCalls[p.ID].query
	if query != p.Query {
		query = strings.Clone(model.Printable(p.Query, lastCallLimit))
	}
	n.lastCalls[p.ID] = lastCall{query, at}
}

// forgetCalls drops those of threads that have gone, once there are many.
func (n *topNode) forgetCalls(s *model.Sample) {
	rows := s.Processes.Rows
	if len(n.lastCalls) <= 2*len(rows) {
		return
	}
	listed := make(map[uint64]bool, len(rows))
	for i := range rows {
		listed[rows[i].ID] = true
	}
	maps.DeleteFunc(n.lastCalls, func(id uint64, _ lastCall) bool { return !listed[id] })
}
