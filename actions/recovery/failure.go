package recovery

import (
	"errors"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/errorlog"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge"
)

// commandsFor returns the commands for a cause that have the node's own paths in them.
func commandsFor(n *node, cause string) []string {
	dir := n.reading.State.DataDir.Value.Path
	switch cause {
	case model.CauseOwner:
		user, _, _ := strings.Cut(n.reading.State.Data.Value.Owner, ":")
		if user == "" || user == "root" { // root owns the directory too
			user = "mysql"
		}
		find := quote.ShellLine([]string{"find", dir, "!", "-user", user})
		chown := quote.ShellLine([]string{"chown", "-R", user + ":", dir})
		return []string{"To list the files of other users, run as root: " + find, "To change their owner, run: " + chown}
	case model.CauseLocked:
		fuser := quote.ShellLine([]string{"fuser", "-v", dir + "/ibdata1"})
		return []string{"To find the other server, run as root: " + fuser}
	}
	return nil
}

// blockedStart handles a server that cannot start. The operator fixes the cause or gives up its data.
func (w *world) blockedStart() *steps.Move {
	list := w.inState(isStopped)
	i := slices.IndexFunc(list, func(n *node) bool { return n.reading.StartFailure != nil })
	if i < 0 {
		return nil
	}
	n, cure := list[i], []string{"Correct that on the host. The error log or the journal says more."}
	f := n.reading.StartFailure
	if c := errorlog.CauseByID(string(f.Cause)).For(f.Text); c != nil {
		cure = append([]string{judge.Cure(w.Snapshot, n.ID, c.Effect, c.Cure, c.Otherwise)}, commandsFor(n, c.ID)...)
	}
	m := refuse("cannot-start", "Fix what keeps "+n.Name+" from starting",
		"The server of "+n.Name+" does not start: "+f.Text+".", []*node{n},
		append(cure, checkAgain)...)
	m.Node = n.ID
	switch {
	case len(w.primaries) == 0:
		return orWithout(n, m)
	case f.Cause == "":
		m.Will = append(m.Will, "If you find no cause, type "+quoted(waySST)+" to let an SST replace the data of "+
			n.Name+".")
		m.Question = &steps.Question{Need: steps.NeedTransfer, Nodes: []string{n.ID}, Answers: []string{waySST}, Text: "replace the data of " + n.Name + " by SST"}
	}
	return m
}

// runError returns why a run on a node has failed: the host's own error if there is one, which has a kind.
func runError(run *actions.Run, node string) error {
	for _, r := range run.Readings() {
		if r.Node == node && r.Err != nil {
			return r.Err
		}
	}
	return errors.New(run.Result().Text)
}

// refuseFailedCommand handles a node whose host was reached, and has refused a command or failed in it. It returns nil
// for any other.
func refuseFailedCommand(n *node, found []*node) *steps.Move {
	if n.reading == nil {
		return nil
	}
	e, ok := errors.AsType[*transport.Error](n.reading.Err)
	if !ok || (e.Kind != transport.Failed && e.Kind != transport.Denied) {
		return nil
	}
	m := refuse("command-failed", "Fix what fails on the host of "+n.Name,
		"The host of "+n.Name+" answers, but "+n.hostError()+".", found, fixAndRetry)
	if !e.Begun {
		m.Code, m.Title = "no-access", "Give galeratop access to the host of "+n.Name
	}
	m.Node = n.ID
	return orWithout(n, m)
}

// unusable returns the server's own message on why it cannot use its data, or "".
func (n *node) unusable() string {
	if h := n.reading.StartFailure; h != nil && h.Cause == "" {
		return h.Text
	}
	return n.reading.Broken
}

// mayBeBroken reports whether a start failed, possibly on corrupt data, and the data has not been checked since.
func (n *node) mayBeBroken() bool {
	r, f := n.reading, &n.reading.State.Failed.Value
	return f.Text != "" && (f.Cause == model.CauseCorrupt || f.Cause == "") && r.Recovered == nil && r.Broken == ""
}
