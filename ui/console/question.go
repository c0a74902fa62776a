package console

import "time"

// ConfirmDelay is how long a prompt is shown before a key counts as an answer. Type-ahead and pasted text were meant
// for something else.
const ConfirmDelay = 500 * time.Millisecond

// Question guards a prompt against type-ahead.
type Question struct {
	asked time.Time
	Early bool
}

// Ask starts the delay.
func (q *Question) Ask(now time.Time) { *q = Question{asked: now} }

// TooSoon reports whether a key arrives too early to be an answer.
func (q *Question) TooSoon(s *Console) bool {
	q.Early = s.Now().Sub(q.asked) < s.Opt.ConfirmDelay
	return q.Early
}
