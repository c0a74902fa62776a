package salvage

import (
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model/sqltext"
)

// run is what one connection did in one go: a request to the application, as far as that can be told.
type run struct {
	first, last *entry
	explicit    bool // its first transaction has several statements
	builds      bool // it has a new row, and another that refers to it
}

const (
	// silence ends any run. A request may well wait some seconds for a payment provider.
	silence = time.Minute
	// pause is a hint at the end of a request. Events are dated in whole seconds.
	pause = 2 * time.Second
	// pooledFrom is the number of such hints from which a connection is taken for a pool's, and cut at them.
	pooledFrom = 8
)

// findRuns takes all transactions whose connection is unknown for those of one connection.
func findRuns(entries []*entry) {
	var clients lists.Groups[writeset.Client, *entry]
	for _, e := range entries {
		e.run = &run{first: e, last: e, explicit: e.isExplicit()}
		if len(e.Statements) == 0 && !e.Local {
			clients.Add(e.Client, e)
		}
	}
	var forms sqltext.Forms
	for _, client := range clients.Keys {
		all := clients.Of[client]
		for start, i := 0, 1; i <= len(all); i++ {
			if i == len(all) || all[i].At.Sub(all[i-1].At) > silence {
				cutRequests(all[start:i], &forms)
				start = i
			}
		}
	}
}

// cutRequests makes the runs of a busy period. That begins with the first statement of a request and ends with the
// last of one, so wherever those two follow each other the connection has probably started over.
func cutRequests(period []*entry, forms *sqltext.Forms) {
	cuts, pauses := map[int]bool{}, map[int]bool{}
	if len(period) > pooledFrom {
		first, last := period[0].shape(forms, 0), period[len(period)-1].lastShape(forms)
		for i := 1; i < len(period); i++ {
			before, e := period[i-1], period[i]
			startsOver := e.shape(forms, 0) == first && before.lastShape(forms) == last
			if usesTransactions := before.isExplicit() && e.isExplicit(); startsOver || usesTransactions {
				cuts[i] = true
			}
			if e.At.Sub(before.At) >= pause {
				pauses[i] = true
			}
		}
	}
	if len(cuts) < pooledFrom {
		cuts = pauses // which say least: a request may wait too
	}
	current := period[0].run
	for i, e := range period {
		if cuts[i] && len(cuts) >= pooledFrom {
			current = e.run
		}
		e.run, current.last = current, e
	}
}

// shape is a statement without its values.
type shape struct {
	table     writeset.Name
	operation writeset.Operation
	form      string
}

func (e *entry) shape(forms *sqltext.Forms, change int) shape {
	if len(e.Changes) == 0 {
		return shape{}
	}
	c := &e.Changes[change]
	return shape{c.Table.Name, c.Operation, forms.Of(c.Statement)}
}

func (e *entry) lastShape(forms *sqltext.Forms) shape { return e.shape(forms, len(e.Changes)-1) }

// isExplicit reports whether the transaction has several statements.
func (e *entry) isExplicit() bool {
	for _, c := range e.Changes {
		first := &e.Changes[0]
		sameTable := c.Table.Name == first.Table.Name
		if c.Statement != first.Statement || (c.Statement == "" && !sameTable) {
			return true
		}
	}
	return false
}

// isRequestAfter reports whether the run looks like a request of its own, begun when the other had ended. The
// statements of one request that a pool spreads over its connections do not.
func (r *run) isRequestAfter(other *run) bool {
	return r.first.index > other.last.index && (r.first != r.last || r.explicit)
}
