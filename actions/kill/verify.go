package kill

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
)

// batchSize limits the number of threads in one query.
const batchSize = 5000

// The first and the longest interval between the polls of verify.
const (
	minPollInterval = 20 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond
)

// verify polls the killed threads until all kills have taken effect, the timeout expires, or the run is cancelled.
func verify(ctx context.Context, r *actions.Run, steps []int) {
	deadline := time.NewTimer(r.Runner.Options.VerifyTimeout)
	defer deadline.Stop()
	pauses := backoff.Range{First: minPollInterval, Last: maxPollInterval}
	for round := 0; ; round++ {
		steps = pollKilled(ctx, r, steps)
		if len(steps) == 0 {
			return
		}
		tick := time.NewTimer(pauses.Delay(round))
		select {
		case <-tick.C:
		case <-r.Stopping():
			tick.Stop()
			return
		case <-deadline.C:
			tick.Stop()
			return
		}
	}
}

// pollKilled polls the threads of all steps once and returns the steps still pending.
func pollKilled(ctx context.Context, r *actions.Run, steps []int) []int {
	var byNode lists.Groups[string, int]
	for _, i := range steps {
		byNode.Add(r.Plan.Steps[i].Node, i)
	}
	var open []int
	for _, id := range byNode.Keys {
		for some := range slices.Chunk(byNode.Of[id], batchSize) {
			open = append(open, pollNode(ctx, r, id, some)...)
		}
	}
	return open
}

// killedRows is the result of one poll of a server.
type killedRows struct {
	read    time.Time
	threads map[uint64]*model.Process
	trx     map[uint64]*model.Transaction
}

func pollNode(ctx context.Context, r *actions.Run, node string, steps []int) (open []int) {
	subject := r.Plan.Subject.(*killSubject)
	n := r.Runner.Latest().Node(node)
	if n == nil || n.Sample == nil {
		return steps
	}
	ids := make([]uint64, len(steps))
	for i, s := range steps {
		ids[i] = subject.targets[r.Plan.Steps[s].Target].key.Thread
	}
	seen, err := readKilled(ctx, r, n, ids)
	if err != nil {
		text := humanize.Join("The thread cannot be checked.", model.Printable(err.Error(), 200))
		for _, s := range steps {
			r.Publish(actions.Progress{Step: s, Stage: actions.Verifying, Text: text})
		}
		return steps
	}
	for _, s := range steps {
		t := subject.targets[r.Plan.Steps[s].Target]
		stage, text := t.progress(subject.kind, seen, r.Runner.Options.Clock())
		if stage != actions.Verifying {
			r.Settle(s, stage, text)
			continue
		}
		r.Publish(actions.Progress{Step: s, Stage: stage, Text: text})
		open = append(open, s)
		if t.needsResend(subject.kind, seen.threads[t.key.Thread], seen.read) {
			resend(ctx, r, s)
		}
	}
	return open
}

func (t *killTarget) needsResend(kind Kind, p *model.Process, read time.Time) bool {
	return kind == Query && p != nil && t.resends < MostHits-1 && t.Hit.Forgot(p, read)
}

// resend repeats the KILL, with the same checks as the first time. The next poll shows the result.
func resend(ctx context.Context, r *actions.Run, step int) {
	subject, begin := r.Plan.Subject.(*killSubject), time.Now()
	t := subject.targets[r.Plan.Steps[step].Target]
	t.resends++
	killPicked(ctx, r, subject.snapshot.Node(t.key.Node), Picks{Threads: []*Pick{&t.Pick}})
	o := t.Outcome
	o.Stage, o.Text = actions.Verifying, "The procedure went on, and was killed again. "+o.Text
	_ = r.Record(step, o, time.Since(begin))
}

func readKilled(ctx context.Context, r *actions.Run, n *model.Node, ids []uint64) (*killedRows, error) {
	l, err := r.Link(ctx, n)
	if err != nil {
		return nil, err
	}
	out := &killedRows{threads: make(map[uint64]*model.Process), trx: make(map[uint64]*model.Transaction)}
	// Read transactions first: a thread that is gone afterwards has none left.
	found, err := l.Transactions(ctx, ids...)
	if l.Session == nil { // connection lost; other errors mean that they may not be read, or not now
		return nil, err
	}
	for i := range found {
		out.trx[found[i].Thread] = &found[i]
	}
	rows, err := l.Threads(ctx, ids...)
	if err != nil {
		return nil, err
	}
	out.read = r.Runner.Options.Clock()
	for i := range rows {
		out.threads[rows[i].ID] = &rows[i]
	}
	return out, nil
}

// progress returns the stage and a description of a killed thread.
func (t *killTarget) progress(kind Kind, seen *killedRows, now time.Time) (actions.Stage, string) {
	after := span(now.Sub(t.Hit.At))
	p, trx := seen.threads[t.key.Thread], seen.trx[t.key.Thread]
	switch {
	case p == nil && trx == nil:
		return actions.Done, "The thread was gone after " + after + "."
	case p == nil:
		return actions.Verifying, t.rollingBack(trx, now)
	case kind == Connection && p.Command != "Killed" && !t.Hit.SameConnection(p, seen.read):
		return actions.Done, "The thread was gone after " + after + "."
	case kind == Query && !t.Hit.SameStatement(p, seen.read):
		return t.afterStatement(trx, now)
	}
	return actions.Verifying, t.pending(p, trx, now)
}

// transactionsCachedFor is how long InnoDB's list may still show a transaction that has ended.
const transactionsCachedFor = 500 * time.Millisecond

// afterStatement is progress for a thread whose statement has ended.
func (t *killTarget) afterStatement(trx *model.Transaction, now time.Time) (actions.Stage, string) {
	if t.ended.IsZero() {
		t.ended = now
	}
	text := "The statement ended after " + span(t.ended.Sub(t.Hit.At)) + "."
	if trx != nil && now.Sub(t.ended) < transactionsCachedFor {
		return actions.Verifying, text
	}
	return actions.Done, text + " " + stillOpen(trx)
}

// stillOpen describes the transaction that a killed statement leaves open.
func stillOpen(trx *model.Transaction) string {
	if trx == nil {
		return "The connection stays open."
	}
	if trx.Modified == 0 {
		return "The connection stays open, with a transaction that has changed nothing."
	}
	const text = "Its transaction is still open with %s changed, and holds its locks. X ends it."
	return fmt.Sprintf(text, humanize.Count(int(trx.Modified), "row"))
}

// pending explains why a killed thread is still there.
func (t *killTarget) pending(p *model.Process, trx *model.Transaction, now time.Time) string {
	state := strings.ToLower(p.State)
	switch {
	case trx != nil && (strings.Contains(strings.ToLower(trx.State), "rolling") || strings.Contains(state, "rollback") || t.shrinking(trx)):
		return t.rollingBack(trx, now)
	case committing(state):
		return "The thread is waiting for certification or commit (" + p.State + "). " +
			"The server ends it right after that, and the commit stands."
	case p.State != "":
		return "The server accepted the KILL, but the thread has not ended yet (" + p.State + ")."
	}
	return "The server accepted the KILL, but the thread has not ended yet."
}

// committing reports whether a thread in this state defers a kill until its write-set is certified and committed.
func committing(state string) bool {
	for _, part := range []string{"certif", "commit", "flow control", "replicat"} {
		if strings.Contains(state, part) {
			return true
		}
	}
	return false
}

// shrinking reports whether the transaction has fewer modified rows than before.
func (t *killTarget) shrinking(trx *model.Transaction) bool {
	t.peakRows = max(t.peakRows, trx.Modified)
	return trx.Modified < t.peakRows
}

// rollingBack describes the progress of a rollback and estimates the time left.
func (t *killTarget) rollingBack(trx *model.Transaction, now time.Time) string {
	if t.since.IsZero() || trx.Modified > t.rowsLeft {
		t.since, t.peakRows, t.rowsLeft = now, max(t.peakRows, trx.Modified), trx.Modified
	}
	done := t.peakRows - trx.Modified
	took := now.Sub(t.since)
	t.rowsLeft = trx.Modified
	text := "The transaction is rolling back, with " + humanize.Count(int(trx.Modified), "row") + " left."
	if done > 0 && took >= 100*time.Millisecond {
		left := time.Duration(float64(took) * float64(trx.Modified) / float64(done))
		text += " That takes about " + span(left) + "."
	}
	return text
}
