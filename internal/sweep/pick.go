package sweep

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/prose"
	"github.com/galeratop/galeratop/internal/server/commit"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/threads"
)

// Sighting is a thread as it was seen at one time.
type Sighting struct {
	Row *model.Process
	At  time.Time // a moment just before the list was read
}

// SameConnection reports whether a newer row shows that connection. No server reuses an ID that is in use, and MariaDB
// and MySQL reuse one only after their 32-bit counter wraps. So it is the same connection if its current command
// started before it was seen, or if account and port match. Both tests are needed: inside a SQL SECURITY DEFINER
// procedure the row shows the definer instead of the client. read is when the newer row arrived.
func (s Sighting) SameConnection(now *model.Process, read time.Time) bool {
	sameClient := now.User == s.Row.User && now.Host == s.Row.Host
	return now.ID == s.Row.ID && (sameClient || s.wasRunning(now, read))
}

// wasRunning reports whether the thread's current command started before it was seen. Only MariaDB, recognised by its
// query IDs, reports times precise enough for this.
func (s Sighting) wasRunning(now *model.Process, read time.Time) bool {
	return now.QueryID.Known && now.Time >= read.Sub(s.At)
}

// SameStatement reports whether a newer row shows that statement: it has the same query ID, or started before it was
// seen. MariaDB gives each step of a stored routine its own query ID, while the time stays that of the client's
// statement. Where times are in whole seconds, the text must match too.
func (s Sighting) SameStatement(now *model.Process, read time.Time) bool {
	switch {
	case !now.Active() || !s.Row.Active() || !s.SameConnection(now, read):
		return false
	case now.QueryID.Known:
		return now.QueryID == s.Row.QueryID || s.wasRunning(now, read)
	}
	return now.Time+time.Second >= read.Sub(s.At) && now.Continues(s.Row)
}

// isRestless reports whether that statement goes on under another query ID.
func (s Sighting) isRestless(now *model.Process, read time.Time) bool {
	return now.QueryID != s.Row.QueryID && s.SameStatement(now, read)
}

// Forgot reports whether a routine has gone on to its next step, although the server accepted a KILL QUERY at that
// time. MariaDB loses a KILL that arrives just as a step ends.
func (s Sighting) Forgot(now *model.Process, read time.Time) bool {
	return read.Sub(s.At) >= time.Second && s.isRestless(now, read) && !commit.Begun(now)
}

// MostHits bounds the KILLs that one statement may forget.
const MostHits = 4

// Mismatch returns why a newer row no longer shows what was picked, or nil. The text is a draft; see package mark.
func (s Sighting) Mismatch(now *model.Process, read time.Time, closes bool) *actions.Refusal {
	switch {
	case !s.SameConnection(now, read):
		return actions.NewRefusal("other-session",
			"the id belongs to another session now: "+mark.Client(now)+", not "+mark.Client(s.Row))
	case closes:
		return nil
	case !now.Active():
		return actions.NewRefusal("idle", "its statement has ended, and the session is idle")
	case !s.SameStatement(now, read):
		return actions.NewRefusal("other-statement", "its statement has ended, and the session is running another one")
	}
	return nil
}

// Pick is a thread that a person has chosen, and what has become of its kill.
type Pick struct {
	Sighting
	// Outcome has the stage Waiting until the thread is hit or left alone. Gone is true if it had ended by itself.
	Outcome actions.Outcome
	Gone    bool
	// Hit is the thread as it was read before its KILL, with the time of that KILL.
	Hit Sighting
	// Alone is true for a statement that is known to run outside the total order.
	Alone bool
}

// Protected is threads.Protected, but lets a schema change be cancelled while it runs alone and waits for its table.
func (p *Pick) Protected(now *model.Process, on *model.Sample) string {
	if p.Alone && threads.RunsDDL(now) && threads.WaitKind(now) == model.LockMetadata {
		return ""
	}
	return threads.Protected(now, on)
}

// KillPicked kills some threads of one node, each if it still is what was picked. It sets the Outcome of all, unless
// the run is cancelled. The node must be the one that they were picked from.
func KillPicked(ctx context.Context, r *actions.Run, n *model.Node, picks []*Pick, closes bool) {
	const mostRounds = 5 // in a row without an outcome
	open := make(map[uint64]*Pick, len(picks))
	for _, p := range picks {
		p.Outcome, p.Gone, open[p.Row.ID] = actions.Outcome{}, false, p
	}
	j := &job{Survey: &Survey{Selector: Selector{Closes: closes, picks: open}}, runs: true}
	w := j.newSweeper(r.Runner)
	w.node = n
	defer w.close()
	for fruitless := 0; len(open) > 0 && !isStopping(r); fruitless++ {
		before := len(open)
		p, err := w.pass(ctx)
		w.settlePicks(ctx, &p, err, fruitless >= mostRounds)
		if len(open) < before {
			fruitless = 0
		} else {
			time.Sleep(passInterval / 2)
		}
		if ask.Broken(err) {
			w.close()
		}
	}
}

func isStopping(r *actions.Run) bool {
	select {
	case <-r.Stopping():
		return true
	default:
		return false
	}
}

func (w *sweeper) settlePicks(ctx context.Context, p *pass, err error, last bool) {
	rows := map[uint64]*thread{}
	for i := 0; p.read != nil && i < len(p.read.threads); i++ {
		rows[p.read.threads[i].ID] = &p.read.threads[i]
	}
	denied := denials{session: w.session, name: w.node.Name}
	for _, id := range slices.Collect(maps.Keys(w.job.picks)) {
		pick, a := w.job.picks[id], w.attempts[id]
		switch {
		case a != nil && a.hits > 0:
			pick.settle(actions.Verifying, "The server accepted the command.")
		case a != nil && ask.Broken(a.err):
			pick.settle(actions.Verifying, "The server did not answer. galeratop checks whether the KILL took effect.")
		case a != nil && a.err != nil:
			pick.miss(actions.Wrong, denied.explain(ctx, a.err))
		case p.read == nil: // a pass ends before its reading only with an error
			pick.miss(actions.Wrong, "its row could not be read again: "+model.Printable(err.Error(), 300))
		default:
			w.settleUnhit(pick, p.read, rows[id], last)
		}
		if a != nil {
			pick.Hit, pick.Outcome.Ran = Sighting{&a.row, a.at}, a.sent
		}
		if pick.Outcome.Stage != actions.Waiting {
			delete(w.job.picks, id)
		}
	}
}

// settleUnhit leaves a pick open if the next pass may still hit it. t is nil if the list lacks it.
func (w *sweeper) settleUnhit(pick *Pick, read *reading, t *thread, last bool) {
	if t == nil && w.session != nil && !w.session.Server.CanSeeAll {
		pick.miss(actions.Stopped, "it is not visible, since the account lacks PROCESS on "+w.node.Name)
		return
	}
	if t == nil {
		pick.Gone = true
		pick.settle(actions.Done, "The thread was already gone.")
		return
	}
	// MariaDB can misreport a thread for an instant; see steady in package ask.
	flickers := t.Command == "Busy" || (t.State == threads.Isolated && !threads.RunsDDL(t.Process))
	mismatch := pick.Mismatch(t.Process, read.answered, w.job.Closes)
	protected := pick.Protected(t.Process, t.Node.Sample)
	switch {
	case flickers && !last:
	case mismatch != nil && w.attempts[t.ID] != nil && !w.job.Closes:
		pick.Gone = true
		pick.settle(actions.Done, "The statement ended on its own.")
	case mismatch != nil:
		pick.Gone = true
		pick.miss(actions.Stopped, mark.Plain(mismatch.Text))
	case protected != "":
		pick.settle(actions.Stopped, prose.Sentence("The thread was not killed: "+protected))
	case last:
		pick.miss(actions.Wrong, "no KILL has reached it")
	}
}

// NotKilled begins the outcome of a thread that no KILL has hit.
const NotKilled = "The thread was not killed."

func (p *Pick) miss(stage actions.Stage, why string) { p.settle(stage, prose.Join(NotKilled, why)) }

func (p *Pick) settle(stage actions.Stage, text string) {
	p.Outcome.Stage, p.Outcome.Text = stage, text
}
