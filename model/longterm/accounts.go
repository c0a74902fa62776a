package longterm

import (
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

// Accounts adds up the work of each account from snapshots. Its zero value is ready.
type Accounts struct {
	// From is the time before which no reading of counters is a baseline, so that no count reaches across it.
	From time.Time

	sampled map[string]*Account
	nodes   map[string]*nodeCounts
}

// nodeCounts is what a node's counters have gained.
type nodeCounts struct {
	last  *model.AccountCounts
	grown map[string]model.AccountCount
	span  time.Duration
}

// Add counts a snapshot that stands for some time.
func (a *Accounts) Add(s *model.Snapshot, step time.Duration) {
	if a.nodes == nil {
		a.sampled, a.nodes = map[string]*Account{}, map[string]*nodeCounts{}
	}
	for _, n := range s.Nodes {
		if !n.Up() {
			continue
		}
		a.sample(n.Sample, step)
		if read := n.Sample.Slow.Accounts; read != nil && read.Error == "" && !read.At.Before(a.From) {
			a.count(n.ID, read)
		}
	}
}

func (a *Accounts) account(name string) *Account {
	if a.sampled[name] == nil {
		a.sampled[name] = &Account{Name: name}
	}
	return a.sampled[name]
}

func (a *Accounts) sample(s *model.Sample, step time.Duration) {
	for i := range s.Processes.Rows {
		thread := &s.Processes.Rows[i]
		if !thread.Active() || thread.Query == "" || threads.OfConsole(thread, s) {
			continue
		}
		account := a.account(thread.User)
		account.Seconds += float32(step.Seconds())
		if thread.Time < max(step, time.Second) || account.Sightings == 0 { // An older call was seen before.
			account.Sightings++
		}
	}
}

func (a *Accounts) count(node string, read *model.AccountCounts) {
	n := a.nodes[node]
	if n == nil {
		a.nodes[node] = &nodeCounts{last: read, grown: map[string]model.AccountCount{}}
		return
	}
	before := n.last
	n.last = read
	span := read.At.Sub(before.At)
	if span <= 0 || span > 2*time.Minute {
		return
	}
	n.span += span
	for user, now := range read.Of {
		was, sum := before.Of[user], n.grown[user]
		sum.Calls += max(now.Calls-was.Calls, 0)
		sum.Failed += max(now.Failed-was.Failed, 0)
		n.grown[user] = sum
	}
}

// Take returns the sums for a period of so many seconds, and begins the next.
func (a *Accounts) Take(seconds float64) (all []Account) {
	for _, n := range a.nodes {
		for user, grown := range n.grown {
			scale := seconds / n.span.Seconds() // Readings do not end with the period.
			a.account(user).Calls += float32(scale * float64(grown.Calls))
			a.account(user).Failed += float32(scale * float64(grown.Failed))
		}
		n.span = 0
		clear(n.grown)
	}
	for _, name := range slices.Sorted(maps.Keys(a.sampled)) {
		all = append(all, *a.sampled[name])
	}
	clear(a.sampled)
	return all
}
