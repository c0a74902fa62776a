package db

import (
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
)

// Slow lists the statements that run on their own cadence, in the order in which they are sent.
var Slow = []*Statement{
	Variables, // a host is read only after them, and the next may wait for a busy disk
	Replication,
	Registry,
	Settings,
	Members,
	View,
	Transactions,
	Digests,
	accountCounts,
	ByAccount,
	ByHost,
	BySchema,
	ByTable,
	Files,
	Clock,
	Locks,
	Deadlocks,
	Conflicts,
	Tallies,
	scheduledEvents,
	UsageTables,
	Disks,
	BinaryLogs,
	Indexes,
	grants,
}

// Cadence is how often a slow subject is read while hidden and while a pane shows it; 0 means never.
type Cadence struct {
	Hidden, Visible time.Duration
	Rows            int
	// History is how often it is read for model.SubjectHistory; 0 means never.
	History time.Duration
	// When, if set, must hold for the subject to be read while hidden.
	When func(*model.Sample) bool
	// Unless, if set, skips the read when it would block on a stalled server and delay the other subjects.
	Unless func(*model.Sample) bool
	// Urgent, if set, selects the visible interval when the diagnosis depends on the reading.
	Urgent func(*model.Sample) bool
	// Prompted, if set, reports whether something may have changed since the last reading, which is then due.
	Prompted func(*model.Sample, LastRead) bool
	// Volatile reports whether a reading shows something that can break at any moment, and so is repeated every second.
	Volatile func(*model.Slow) bool
	// Continues puts the last reading into the sample before Start, which must replace it by a copy.
	Continues bool
	// Expensive marks statements that scan lock queues: the longer they take, the less often they run.
	Expensive bool
}

// An expensive reading waits expensiveFactor times its last duration: listing the waits for one row takes InnoDB
// quadratic time.
const (
	expensiveFactor      = 20
	maxExpensiveInterval = time.Minute
	// pileUpInterval is the least in a pile-up, where a reading may have a megabyte.
	pileUpInterval = 5 * time.Second
)

// volatileInterval is a little less than a second, so that no tick is missed.
const volatileInterval = 800 * time.Millisecond

// LastRead describes the previous reading of a subject.
type LastRead struct {
	At       time.Time
	Took     time.Duration
	Volatile bool
}

// Due reports whether the subject should be read now.
func (c *Cadence) Due(visible bool, sample *model.Sample, before LastRead, now time.Time) bool {
	if c.Unless != nil && (sample == nil || c.Unless(sample)) {
		return false
	}
	every := c.Visible
	if !visible && !holds(c.Urgent, sample) {
		every = c.Hidden
		if c.When != nil && !holds(c.When, sample) {
			return false
		}
	}
	if c.Prompted != nil && sample != nil && c.Prompted(sample, before) {
		every = volatileInterval
	}
	if before.Volatile {
		every = min(every, volatileInterval)
	}
	if c.Expensive && every > 0 {
		every = max(every, expensiveInterval(sample, before))
	}
	return every > 0 && now.Sub(before.At) >= every
}

// DueForHistory reports whether the subject should be read for a later comparison. That can wait out a pile-up.
func (c *Cadence) DueForHistory(needed model.Subject, sample *model.Sample, before LastRead, now time.Time) bool {
	if needed&model.SubjectHistory == 0 || c.History == 0 || sample == nil || piledUp(sample) {
		return false
	}
	if c.Prompted != nil && c.Prompted(sample, before) { // What a restart has changed is dated by this reading.
		return true
	}
	return now.Sub(before.At) >= max(c.History, historyFactor*before.Took)
}

// historyFactor keeps a reading that nobody looks at from taking more than a hundredth of the time.
const historyFactor = 100

func expensiveInterval(sample *model.Sample, before LastRead) time.Duration {
	least := min(expensiveFactor*before.Took, maxExpensiveInterval)
	if holds(piledUp, sample) {
		return max(least, pileUpInterval)
	}
	return least
}

func piledUp(s *model.Sample) bool { return cost.LoadOf(&s.Status, s.At).PiledUp() }

func holds(condition func(*model.Sample) bool, sample *model.Sample) bool {
	return condition != nil && sample != nil && condition(sample)
}
