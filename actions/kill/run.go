package kill

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/collector/ask"
	"github.com/galeratop/galeratop/internal/sweep"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
	"github.com/galeratop/galeratop/threads"
)

// Errors that KILL can return.
const (
	errNoThread    = 1094 // ER_NO_SUCH_THREAD
	errKillDenied  = 1095 // ER_KILL_DENIED_ERROR
	errInterrupted = 1317 // ER_QUERY_INTERRUPTED
	errNoQuery     = 1957 // ER_NO_SUCH_QUERY, MariaDB
	errQueryDenied = 1979 // ER_KILL_QUERY_DENIED_ERROR, MariaDB: 1095 for KILL QUERY ID
	errUnready     = 1047 // ER_UNKNOWN_COM_ERROR: "WSREP has not yet prepared node for application use"
)

// maxAttempts limits how often a query ID is looked up and killed: a stored procedure may move on to its next ID in
// between.
const maxAttempts = 20

// execute runs one step of a kill.
func execute(ctx context.Context, r *actions.Run, step int) actions.Outcome {
	if sweep.Owns(r.Plan) { // a watch rule's kills keep these IDs in the audit log
		return sweep.Execute(ctx, r, step)
	}
	st := &r.Plan.Steps[step]
	subject := r.Plan.Subject.(*killSubject)
	if subject.run != r {
		subject.run, subject.snapshot, subject.readings = r, r.Runner.Latest(), map[string]*reading{}
	}
	n := subject.snapshot.Node(st.Node)
	if n == nil || n.Sample == nil {
		return actions.Outcome{Stage: actions.Stopped, Text: st.Name + " is no longer known"}
	}
	read := cmp.Or(subject.readings[n.ID], &reading{})
	subject.readings[n.ID] = read
	l, err := read.link(ctx, r, n)
	if err != nil {
		return actions.Outcome{Stage: actions.Wrong, Text: "not killed: " + err.Error()}
	}
	if st.Target < 0 {
		return l.Prepare(ctx, st.Text)
	}
	k := &killer{run: r, link: l, node: n, kind: subject.kind, target: subject.targets[st.Target]}
	k.reading, k.later = read, r.Plan.Steps[step+1:]
	return k.kill(ctx)
}

// killer kills one thread.
type killer struct {
	run    *actions.Run
	link   *actions.Link
	node   *model.Node
	kind   Kind
	target *killTarget
	ran    []string

	reading *reading
	later   []actions.Step
}

// kill rereads the thread's row and sends the KILL if it still shows what was selected. Both use one connection, so
// they reach the same server.
func (k *killer) kill(ctx context.Context) actions.Outcome {
	for attempt := range maxAttempts {
		if o, ok := k.recheck(ctx); !ok {
			return o
		}
		sql := killStatement(k.kind, k.node, &k.target.killed)
		if attempt == maxAttempts-1 && k.kind == Query {
			// Still the same statement, but its query IDs keep changing: a stored procedure. Fall back to the thread
			// ID.
			sql = fmt.Sprintf("KILL QUERY %d", k.target.killed.ID)
		}
		k.ran = append(k.ran, sql)
		k.target.sentAt = k.run.Runner.Options.Clock()
		err := k.link.Exec(ctx, sql)
		code, text, answered := ask.ServerError(err)
		switch {
		case err == nil:
			return k.outcome(actions.Verifying, "the server accepted the command")
		case !answered:
			return k.outcome(actions.Verifying, "connection lost before the server answered; checking whether it took effect")
		case code == errNoQuery:
			continue
		}
		return k.refused(ctx, code, text)
	}
	return k.outcome(actions.Wrong, "not killed")
}

func (k *killer) outcome(stage actions.Stage, text string) actions.Outcome {
	return actions.Outcome{Stage: stage, Text: text, Ran: k.sent()}
}

// sent returns the last few statements that were sent.
func (k *killer) sent() []string {
	return k.ran[max(0, len(k.ran)-3):]
}

// recheck rereads the thread's row. It returns false and the outcome if the thread must not be killed.
func (k *killer) recheck(ctx context.Context) (actions.Outcome, bool) {
	now, read, err := k.steadyRow(ctx)
	if err != nil {
		return k.outcome(actions.Wrong, "not killed: its row could not be read again: "+model.Printable(err.Error(), 300)), false
	}
	if now == nil {
		return k.gone(), false
	}
	if reason := k.target.mismatch(k.kind, now, read); reason != nil {
		k.target.gone.Store(k.target.resends == 0)
		if len(k.ran) > 0 && k.kind == Query {
			return k.outcome(actions.Done, "its statement ended on its own"), false
		}
		return k.outcome(actions.Stopped, "not killed: "+mark.Plain(reason.Text)), false
	}
	// Use this console's current connections, not those of the last sample.
	sample := *k.node.Sample
	sample.Processes.Own = k.link.Session.Own()
	if reason := threads.Protected(now, &sample); reason != "" {
		return k.outcome(actions.Stopped, "not killed: "+reason), false
	}
	k.target.killed = *now
	return actions.Outcome{}, true
}

// gone returns the outcome for a missing thread. An account that sees only its own threads cannot tell whether it has
// ended.
func (k *killer) gone() actions.Outcome {
	if server := k.link.Session.Server; !server.CanSeeAll {
		return k.outcome(actions.Stopped, "not killed: the thread is not visible; the account lacks PROCESS on "+k.node.Name)
	}
	k.target.gone.Store(k.target.resends == 0)
	return k.outcome(actions.Done, "already gone: its connection had ended")
}

// refused returns the outcome of a KILL that the server rejected.
func (k *killer) refused(ctx context.Context, code uint16, text string) actions.Outcome {
	switch code {
	case errNoThread:
		return k.gone()
	case errKillDenied, errQueryDenied:
		return k.outcome(actions.Wrong, explainDenied(&k.node.Sample.Server, k.privileges(ctx), code, text))
	case errInterrupted:
		return k.outcome(actions.Wrong, "not killed: somebody killed this console's own statement (error 1317)")
	case errUnready:
		return k.outcome(actions.Wrong,
			fmt.Sprintf("not killed: %s is not ready and refuses KILL (error 1047); refresh, then try again", k.node.Name))
	}
	return k.outcome(actions.Wrong, fmt.Sprintf("not killed: error %d: %s", code, text))
}

// The first and the longest interval between the polls of verify.
const (
	minPollInterval = 20 * time.Millisecond
	maxPollInterval = 500 * time.Millisecond
)
