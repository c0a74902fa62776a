package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/host"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
)

// remedies says how to fix each cause of a failed start. Each text begins with an imperative.
var remedies = map[host.Cause]func(n *node) string{
	host.CauseOwner: func(n *node) string {
		dir := n.reading.State.DataDir.Value.Path
		user, _, _ := strings.Cut(n.reading.State.Data.Value.Owner, ":")
		if user == "" || user == "root" { // root owns the directory too
			user = "mysql"
		}
		return "give its files back to the account that runs the server: as root, " + host.Line([]string{"find", dir, "!", "-user", user}) +
			" lists them, and " + host.Line([]string{"chown", "-R", user + ":", dir}) + " changes them"
	},
	host.CauseOptions: func(*node) string { return "correct that option in its option files" },
	host.CausePort: func(*node) string {
		return "stop the process using its port: as root, ss -ltnp names the process"
	},
	host.CauseSpace:  func(*node) string { return "make room on the disk that is full: df -h shows it" },
	host.CauseMemory: func(*node) string { return "free memory on its host, or lower innodb_buffer_pool_size" },
	host.CauseLocked: func(n *node) string {
		return "find the other server that uses its data, and stop that one: fuser -v " + n.reading.State.DataDir.Value.Path + "/ibdata1 names it"
	},
	host.CauseLibrary: func(*node) string { return "install the Galera library, or correct wsrep_provider in its option files" },
	host.CauseKeys:    func(*node) string { return "restore the encryption keys for its data" },
}

// startBlocker returns what keeps a stopped server from recovering its position, or the unrecognised failure of its
// last start; nil if there is neither.
func (w *world) startBlocker(n *node) *host.Failure {
	if n.reading.StartFailure != nil {
		return n.reading.StartFailure
	}
	if f := &n.reading.State.Failed.Value; w.Choices.StartFailed[n.ID] && n.reading.Broken == "" && f.Text != "" && f.Cause == "" {
		return f
	}
	return nil
}

// blockedStart handles a server that cannot start. The operator fixes the cause or gives up its data.
func (w *world) blockedStart() *steps.Move {
	list := w.inState(isStopped)
	i := slices.IndexFunc(list, func(n *node) bool { return w.startBlocker(n) != nil })
	if i < 0 {
		return nil
	}
	n, first := list[i], "correct that on its host; its error log or journal says more"
	f := w.startBlocker(n)
	if remedy := remedies[f.Cause]; remedy != nil {
		first = remedy(n)
	}
	m := w.refuse("cannot-start", "Fix what keeps "+n.Name+" from starting", "Its server does not start: "+f.Text+".", []*node{n}, first, "once that is done, Enter looks again")
	m.Node = n.ID
	switch {
	case len(w.primaries) == 0:
		risk := "writes that only " + n.Name + " has are lost"
		m.Will = append(m.Will, "or, if it cannot be corrected and those writes may be lost, type: "+n.deadWords)
		m.Lost, m.GivesUp = []string{"without it, " + risk}, []string{n.ID}
		m.Question = &steps.Question{Need: steps.NeedWords, Nodes: []string{n.ID}, Words: n.deadWords, Dead: true, Answers: []string{n.deadWords}, Risk: risk, Text: "declare " + n.Name + " lost"}
	case f.Cause == "":
		m.Will = append(m.Will, "or, if no cause can be found, let an SST replace its data: type "+waySST)
		m.Question = &steps.Question{Need: steps.NeedTransfer, Nodes: []string{n.ID}, Answers: []string{waySST}, Text: "replace the data of " + n.Name + " by SST"}
	}
	return m
}

// unusable returns the server's own message on why it cannot use its data, or "".
func (n *node) unusable() string {
	if h := n.reading.StartFailure; h != nil && h.Cause == "" {
		return h.Text
	}
	return n.reading.Broken
}

// startActions are the actions that start a server.
var startActions = []string{service.Start, service.Bootstrap, service.MarkAndBootstrap, service.ForceSST, service.ForceSSTWithCopy, service.ForceSSTAnew}

// noteFailedStart adds to a start why the previous one failed. Only another attempt can show whether the cause is
// fixed, so the start is offered, but needs its own confirmation.
func (n *node) noteFailedStart(o steps.Order, m *steps.Move) {
	if n.reading == nil || n.state != isStopped || !slices.Contains(startActions, o.Action) {
		return
	}
	f := n.reading.State.Failed.Value
	if f.Text == "" || f.Cause == host.CauseCorrupt { // its data is replaced then
		return
	}
	remedy := remedies[f.Cause]
	if remedy == nil { // there may have been no group then
		again := "check its error log"
		if f.Cause == host.CauseAlone {
			again = "check that wsrep_cluster_address lists the members, that port 4567 is open between the hosts, and that all or none use TLS"
		}
		m.Will = append(m.Will, "its last start failed; if this one fails, too, "+again)
		return
	}
	m.Means = "Its last start failed: " + f.Text + ". " + m.Means
	m.Will = append([]string{"first, " + remedy(n)}, m.Will...) // the title still says what the step does
	m.Agreed = false
}

// mayBeBroken reports whether a start failed, possibly on corrupt data, and the data has not been checked since.
func (n *node) mayBeBroken() bool {
	r, f := n.reading, &n.reading.State.Failed.Value
	return f.Text != "" && (f.Cause == host.CauseCorrupt || f.Cause == "") && r.Recovered == nil && r.Broken == ""
}
