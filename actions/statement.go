package actions

import (
	"context"
	"fmt"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/collector/db/privilege"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// Server errors for a rejected SET.
const (
	errDenied    = 1227 // ER_SPECIFIC_ACCESS_DENIED_ERROR
	errArguments = 1210 // ER_WRONG_ARGUMENTS: the provider rejects it for now
	errValue     = 1231 // ER_WRONG_VALUE_FOR_VAR
	errType      = 1232 // ER_WRONG_TYPE_FOR_VAR
	errReadOnly  = 1238 // ER_INCORRECT_GLOBAL_LOCAL_VAR: read-only or session-only
	errNotReady  = 1047 // ER_UNKNOWN_COM_ERROR: "WSREP has not yet prepared node for application use"
)

// RejectsQueries reports whether a node rejects client statements, including KILL and SHUTDOWN.
func RejectsQueries(n *model.Node) bool {
	return n.Status().Ready == model.Off || (n.Up() && judge.Rejects(n))
}

// Prepare runs a statement that sets up the session, and repeats it after a reconnect.
func (l *Link) Prepare(ctx context.Context, sql string) Outcome {
	if err := l.Exec(ctx, sql); err != nil {
		return Outcome{Stage: Wrong, Text: model.Printable(err.Error(), 300), Ran: []string{sql}}
	}
	l.setup = append(l.setup, sql)
	return Outcome{Stage: Done, Ran: []string{sql}}
}

// Apply sends a statement that changes something. Neither OK nor a timeout proves the result, so both lead to
// Verifying; a server error is final.
func (l *Link) Apply(ctx context.Context, limit time.Duration, sql string) Outcome {
	return l.send(ctx, limit, sql, notRun)
}

const notRun = "The statement was not run. "

// send runs a statement. lead introduces the explanation if the server rejects it.
func (l *Link) send(ctx context.Context, limit time.Duration, sql, lead string) Outcome {
	err := l.execWithin(ctx, limit, sql)
	code, text, answered := db.ServerError(err)
	out := Outcome{Stage: Verifying, Text: "The server accepted the command.", Ran: []string{sql}}
	switch {
	case err == nil:
	case !answered:
		out.Text = "The command got no answer, so galeratop is checking whether it took effect."
	default:
		out.Stage, out.Text = Wrong, lead+refusal(&l.node.Sample.Server, sql, code, text)
	}
	return out
}

// ApplyTimeout limits a statement that changes something: PXC delays changes to pxc_maint_mode, and messages to the
// group block until it responds.
const ApplyTimeout = 20 * time.Second

// refusal explains a server error.
func refusal(s *model.Server, sql string, code uint16, text string) string {
	switch code {
	case errDenied:
		grant := requiredPrivilege(s, sql)
		return fmt.Sprintf("The account needs GRANT %s ON *.* for this (error %d: %s).", grant, code, text)
	case errArguments:
		const why = "The node is disconnected or the membership is changing, so the provider rejects this for now"
		return fmt.Sprintf("%s (error %d: %s).", why, code, text)
	case errValue:
		return fmt.Sprintf("The server does not take this value (error %d: %s).", code, text)
	case errType:
		return fmt.Sprintf("The value has the wrong type for this setting (error %d: %s).", code, text)
	case errReadOnly:
		const cure = "Set it in the option file and restart the node."
		return fmt.Sprintf("The setting cannot be changed at runtime (error %d: %s). %s", code, text, cure)
	case errNotReady:
		return fmt.Sprintf("The node is not ready (error %d).", code)
	}
	return humanize.Sentence(fmt.Sprintf("The server answered with error %d: %s", code, text))
}

// requiredPrivilege returns what to grant for a statement that was denied.
func requiredPrivilege(s *model.Server, sql string) string {
	needs, _ := privilege.For(sql)
	if len(needs) == 0 {
		return privilege.Settings.Name(s)
	}
	return needs[0].Name(s)
}

// Script sends statements in one session, up to the first that fails.
func (l *Link) Script(ctx context.Context, limit time.Duration, all []string) Outcome {
	var out Outcome
	for i, sql := range all {
		if l.Session == nil { // the session state of the earlier statements is lost
			break
		}
		lead := notRun
		if i > 0 {
			lead = sql + " failed: "
		}
		out = l.send(ctx, limit, sql, lead)
		out.Ran = all[:i+1]
		if out.Stage == Wrong {
			break
		}
	}
	return out
}
