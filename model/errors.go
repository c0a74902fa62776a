package model

import (
	"slices"
	"sync"
	"time"

	"github.com/galeratop/galeratop/internal/heavy"
)

// mostKinds bounds the kinds of errors that are kept.
const mostKinds = 50

// Add counts an error with those of the same code and user.
func (all *ClientErrors) Add(e ClientError) {
	at := slices.IndexFunc(all.List, func(o ClientError) bool { return o.Code == e.Code && o.User == e.User })
	if at >= 0 {
		e.Count, e.credit = all.List[at].Count+1, all.List[at].credit
		all.List[at] = e
	} else {
		all.makeRoom()
		e.Count, e.credit = 1, all.credit
		all.List = append(all.List, e)
	}
	slices.SortStableFunc(all.List, func(a, b ClientError) int { return b.Count - a.Count })
}

// makeRoom forgets the rarer half of a full list.
func (all *ClientErrors) makeRoom() {
	if len(all.List) < mostKinds {
		return
	}
	weight := func(e ClientError) (float64, heavy.Credit) { return float64(e.Count), e.credit }
	for _, gone := range heavy.Forget(all.List, mostKinds/2, &all.credit, weight) {
		all.forgotten += gone.Count
		all.List = slices.DeleteFunc(all.List, func(e ClientError) bool { return e == gone })
	}
}

// Total returns how many errors there were.
func (all *ClientErrors) Total() (count int) {
	for _, e := range all.List {
		count += e.Count
	}
	return count + all.forgotten
}

// Expected reports whether sound applications provoke an error, or retry after it: a duplicate key, a deadlock or
// conflict, a row that has changed or is locked, or their own SIGNAL.
func (e ClientError) Expected() bool {
	return slices.Contains([]int{1020, 1022, 1062, 1213, 1586, 1644, 3572}, e.Code)
}

// traceLasts is how long the result of a trace is shown.
const traceLasts = 2 * time.Minute

// Traces passes the results of traces from the action to the diagnosis. It may be nil, and then keeps nothing.
type Traces struct {
	mutex  sync.Mutex
	byNode map[string]*ClientErrors
}

// Put stores the result for a node.
func (t *Traces) Put(node string, errors *ClientErrors) {
	if t == nil {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.byNode == nil {
		t.byNode = map[string]*ClientErrors{}
	}
	t.byNode[node] = errors
}

// Of returns a node's recent result, or nil.
func (t *Traces) Of(node string, now time.Time) *ClientErrors {
	if t == nil {
		return nil
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if errors := t.byNode[node]; errors != nil && now.Sub(errors.At) < traceLasts {
		return errors
	}
	return nil
}
