package pager

import (
	"slices"
	"sync"
	"time"
)

// Outbox keeps messages until they are delivered. It is safe for concurrent use, but only one goroutine may deliver.
type Outbox struct {
	mutex    sync.Mutex
	stored   Stored
	failures int // of the first message
}

// NewOutbox returns an outbox with what an earlier one has left.
func NewOutbox(left Stored) *Outbox { return &Outbox{stored: left} }

// Add takes the messages that a tracker has just returned, and its state.
func (o *Outbox) Add(messages []Message, t *Tracker) {
	next := t.Save()
	o.mutex.Lock()
	defer o.mutex.Unlock()
	next.Unsent = slices.Concat(o.stored.Unsent, messages)
	o.stored = next
}

// Stored returns its content, which is never changed afterwards.
func (o *Outbox) Stored() Stored {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	return o.stored
}

// Deliver tries each message once, in order, and reports whether all are gone. send is told whether a message ends the
// last problem. A message that fails holds up the later ones. After some attempts it holds up only those of its own
// problem, since it may be the only one that the receiver rejects.
func (o *Outbox) Deliver(now time.Time, send func(m *Message, allOver bool) error) (done bool) {
	const patience = 5
	var stuck []string
	for i := 0; ; {
		stored := o.Stored()
		if i == len(stored.Unsent) {
			return stuck == nil
		}
		m := &stored.Unsent[i]
		if slices.Contains(stuck, m.Problem.Key) {
			i++
			continue
		}
		allOver := len(stored.Firing) == 0 && len(stored.Unsent) == 1
		if !stored.matters(m, now) || send(m, allOver) == nil {
			o.remove(i)
			continue
		}
		if o.failures++; o.failures < patience {
			return false
		}
		stuck = append(stuck, m.Problem.Key)
	}
}

// matters is false for an old message about a problem that is over.
func (s *Stored) matters(m *Message, now time.Time) bool {
	const kept = 24 * time.Hour
	fires := slices.ContainsFunc(s.Firing, func(p Problem) bool { return p.Key == m.Problem.Key })
	return fires || now.Sub(m.At) < kept
}

func (o *Outbox) remove(i int) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.stored.Unsent = slices.Concat(o.stored.Unsent[:i], o.stored.Unsent[i+1:])
	if i == 0 {
		o.failures = 0
	}
}
