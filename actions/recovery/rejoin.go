package recovery

import (
	"path"
	"slices"
	"time"

	"github.com/galeratop/galeratop/actions"
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/judge"
	"github.com/galeratop/galeratop/model/playbook"
)

// rejoin has the steps that bring one node back into a running cluster.
type rejoin struct {
	members
	planner
	reach         *reach
	snapshot      *model.Snapshot
	othersStopped bool // see Choices
}

func newRejoin(w *world) *rejoin {
	return &rejoin{w.members, w, w.reach, w.Snapshot, w.Choices.OthersStopped}
}

// leftovers handles the files that a dead state transfer left behind.
func leftovers(w *world) *steps.Move {
	if len(w.primaries) != 1 || !w.hasHostAccess() {
		return nil
	}
	for _, n := range w.inState(isStopped) {
		left := n.reading.State.Clearable()
		if newRejoin(w).obstacle(n) != nil {
			continue
		}
		if len(left) == 0 || len(n.reading.State.Leftovers.Value) == 0 && n.fate.Rebuild != "" {
			continue // the forced SST removes gvwstate.dat anyway
		}
		if len(n.reading.State.Leftovers.Value) == 0 {
			return w.act(steps.Order{Node: n.ID, Action: service.ClearLeftovers}, steps.Move{
				Title: "Remove gvwstate.dat of " + n.Name, Found: rowsOf([]*node{n}),
				Means: n.Name + " was alone in its last view. When started, it would make itself Primary again, " +
					"apart from the others.",
				Will: []string{
					"gvwstate.dat is removed. The databases of " + n.Name + " are not touched.",
					n.Name + " is then started, and joins the other nodes.",
				},
				Lossless: true,
			})
		}
		next := n.Name + " is then started, and joins the other nodes." // it may have been the donor
		if n.reading.IncompleteSST() {
			next = "The data of " + n.Name + " is incomplete, so it is then started and gets an SST."
		}
		return w.act(steps.Order{Node: n.ID, Action: service.ClearLeftovers}, steps.Move{
			Title: "Clean up after a failed state transfer on " + n.Name, Found: rowsOf([]*node{n}),
			Means: "A state transfer died. The files that it left on " + n.Name + " make the next transfer fail.",
			Will: []string{
				"These files are removed: " + humanize.And(left) + ".",
				next,
			},
			Lossless: true,
		})
	}
	return nil
}

// cutOff handles nodes that answer from outside the Primary Component.
func cutOff(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	if list := slices.DeleteFunc(w.inState(nonPrimary, outside), (*node).expelledWhileFull); len(list) > 0 {
		n := list[0]
		if judge.StandingOf(n.Node).Place == model.Evicted {
			means := "The members have evicted " + n.Name + ", and let it back in only after a restart."
			return newRejoin(w).restart(n, steps.Move{Found: rowsOf(w.members), Means: means})
		}
		if n.state == outside && n.reading == nil && w.hasHostAccess() {
			return askRead([]*node{n}, n.Name+" runs outside the cluster. Its error log says whether it can still join.")
		}
		m := &steps.Move{
			Kind: steps.Watch, Code: "cut-off", Node: n.ID, Found: rowsOf(w.members),
			Title: "Waiting for " + n.Name + " to find the Primary Component",
		}
		m.Means = "It runs but is not connected to the cluster: it is starting, has left, or was rejected. Its error log says why."
		if n.state == nonPrimary {
			m.Means = "It runs but does not see the others: the network between the servers is down, or its certificate does not match theirs. Once they can connect, it rejoins by itself."
		}
		m.Instead = newRejoin(w).reconnect(n, steps.Move{Found: m.Found, Means: m.Means})
		return m
	}
	return nil
}

// reconnect has a server that runs look for the group anew. Only for one that is non-Primary is a reconnect known to
// be safe.
func (j *rejoin) reconnect(n *node, m steps.Move) *steps.Move {
	if n.state == nonPrimary {
		m.Title = "Reconnect " + n.Name + " to the cluster"
		return j.act(steps.Order{Node: n.ID, Action: opReconnect}, m)
	}
	return j.restart(n, m)
}

// restart stops a server that runs outside the group. A later step starts it.
func (j *rejoin) restart(n *node, m steps.Move) *steps.Move {
	m.Will = []string{n.Name + " is started again in the next step. A restart keeps its position, " +
		"while a reconnect can make the server abort."}
	switch {
	case !j.reach.hosts.Known():
		m.Title = "Stop " + n.Name
		return j.act(steps.Order{Node: n.ID, Action: opStopSQL}, m)
	case n.reading == nil:
		return askRead([]*node{n}, m.Means)
	}
	return j.stopOrKill(n, m)
}

// stopped starts stopped nodes, one at a time.
func stopped(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	m := w.nextStart()
	if m == nil {
		return nil
	}
	for _, n := range w.startable() {
		if a := n.harmlessEnd(); a != nil {
			m.Means = humanize.Join(n.Name+" is down: "+a.Cause(), m.Means)
		}
	}
	return m
}

// harmlessEnd returns why a node is down, if there is nothing to fix before its start.
func (n *node) harmlessEnd() *actions.Attempt {
	a := n.attempt
	if a == nil && n.outage != nil {
		a = actions.AttemptOf(n.Node, n.outage)
	}
	if a == nil || !a.Why.NeedsOnlyStart() {
		return nil
	}
	return a
}

func (w *world) nextStart() *steps.Move {
	if m := w.nextIST(); m != nil {
		return m
	}
	list := w.startable()
	var crashed []*node
	for _, n := range list {
		if n.needsCrashRecovery() {
			crashed = append(crashed, n)
		}
	}
	if len(crashed) > 0 {
		return w.askPosition(crashed, "Before it is started, its position must show whether it has writes that the cluster lacks, "+
			"and whether it rejoins by IST or SST.")
	}
	if len(list) > 0 {
		// One may need another as its donor.
		hasDonor := func(n *node) bool {
			kind := service.Forecast(w.Snapshot, n.Node, n.reading).Kind
			return kind == galera.ProspectIST || kind == galera.ProspectSST
		}
		return newRejoin(w).startNode(list[max(slices.IndexFunc(list, hasDonor), 0)])
	}
	if heldUp(w) != nil {
		return nil // a situation of its own
	}
	return w.blockedStart()
}

// startable returns the stopped nodes that can start. One that cannot must not block them.
func (w *world) startable() []*node {
	return slices.DeleteFunc(w.inState(isStopped), func(n *node) bool {
		return n.reading.StartFailure != nil || newRejoin(w).obstacle(n) != nil
	})
}

// needsCrashRecovery reports whether a stopped node has a position that only a run of its server can show.
func (n *node) needsCrashRecovery() bool {
	if n.reading.State.Data.Value.Moved() { // InnoDB must not run on what is left
		return false
	}
	p := n.position
	return p.none == "" && p.unknown == "" && (p.recover || n.mayBeBroken())
}

// nextIST returns the step that starts a node by IST, or nil. It goes before any SST, which can take hours and lock its
// donor. A node that waited for that might no longer get an IST.
func (w *world) nextIST() *steps.Move {
	list := w.startable()
	if slices.ContainsFunc(list, (*node).needsCrashRecovery) { // no node is started before all positions are known
		return nil
	}
	for _, n := range list {
		if n.fate.Rebuild != "" {
			continue
		}
		if m := newRejoin(w).startNode(n); startsByIST(m) {
			return m
		}
	}
	return nil
}

// startsByIST goes by the code of a start, which is its forecast.
func startsByIST(m *steps.Move) bool {
	return m != nil && m.Kind == steps.Act && m.Code == string(galera.ProspectIST)
}

func (j *rejoin) startNode(n *node) *steps.Move {
	if why := j.whyClaimIsApart(n); why != "" {
		return j.rejoinBySST(n, why)
	}
	forecast := service.Forecast(j.snapshot, n.Node, n.reading)
	if why := n.position.none; why != "" && forecast.Kind == galera.ProspectIST {
		return j.rejoinBySST(n, why) // a plain start would keep data that must not be kept
	}
	words := forecast.Describe(j.snapshot)
	m := steps.Move{
		Code: string(forecast.Kind), Title: "Start " + n.Name + ", which rejoins by " + string(forecast.Kind),
		Found: rowsOf([]*node{n}),
		Means: n.Name + " is stopped, and the cluster runs without it.",
		Will: []string{
			n.Name + " starts and joins " + names(j.inState(inPrimary)) + ".",
			describeTransfer(forecast.Kind, words),
		},
	}
	if forecast.Kind == galera.ProspectIST && !j.proven(n) {
		if ask := j.askWay(n); ask != nil {
			return ask
		}
	}
	switch forecast.Kind {
	case galera.ProspectImpossible:
		return &steps.Move{
			Kind: steps.Watch, Code: "cannot-join-yet", Node: n.ID,
			Title: "Waiting before " + n.Name + " can be started", Found: m.Found, Means: n.Name + " " + words + ".",
			Will: []string{n.Name + " is started when that is over."},
		}
	case galera.ProspectSST, galera.ProspectUnknown:
		return j.startForSST(n, m)
	}
	order := steps.Order{Node: n.ID, Action: service.Start}
	if lost := j.loss(n); service.MayFallBack(forecast) && !j.goesWithoutCopy(n, &m, lost) {
		return j.actWithCopy(order, m, lost)
	}
	return j.act(order, m)
}

// describeTransfer makes a sentence of a forecast, which begins with the kind of the transfer.
func describeTransfer(kind galera.Prospect, forecast string) string {
	if kind == galera.ProspectUnknown {
		return "The kind of its state transfer is " + forecast + "."
	}
	return "It gets an " + forecast + "."
}

// startForSST returns the ordinary start m, which keeps a copy first, for a node that has no write-sets of its own.
// Any other node is given no chance of an IST.
func (j *rejoin) startForSST(n *node, m steps.Move) *steps.Move {
	lost := j.loss(n)
	if lost.Kind != service.LossEmpty && lost.Kind != service.LossBehind {
		return j.replaceData(n, n.Name+" needs an SST, or may need one, which replaces all its data with a donor's.")
	}
	if ask := j.askDonorSize(); ask != nil {
		return ask
	}
	if m.Code == string(galera.ProspectUnknown) {
		m.Title = "Start " + n.Name + "; IST or SST is not known yet"
	}
	order := steps.Order{Node: n.ID, Action: service.Start}
	if j.goesWithoutCopy(n, &m, lost) {
		return j.act(order, m)
	}
	return j.actWithCopy(order, m, lost)
}

// whyClaimIsApart says why the position in the grastate.dat of a node without a usable one is not of the group's history,
// or returns "". The file may claim a position that the data does not have, and a plain start would trust it.
func (j *rejoin) whyClaimIsApart(n *node) string {
	if n.position.none == "" || n.reading.LacksHistory() {
		return ""
	}
	at := n.reading.Position()
	return splitbrain.Why(j.snapshot, n.ID, at)
}

// donorReadingTTL is how long the measured size of a donor's data stays valid.
const donorReadingTTL = 15 * time.Minute

// askDonorSize asks to measure how much data an SST copies; nil if that is known.
func (j *rejoin) askDonorSize() *steps.Move {
	var first *node
	for _, n := range j.inState(inPrimary) {
		if n.recent != nil {
			return nil
		}
		if first == nil && n.Synced() {
			first = n
		}
	}
	if first == nil {
		return nil
	}
	return askRead([]*node{first},
		"An SST copies all of a donor's data. The donor's host shows how much that is, and so whether there is room for it.")
}

// startByHand handles unreachable nodes when there is no host access.
func (j *rejoin) startByHand() *steps.Move {
	list := slices.DeleteFunc(j.inState(unread, unreadable), func(n *node) bool { return n.reachable })
	if len(list) == 0 {
		return nil
	}
	n := list[0]
	switch ask := j.askWay(n); {
	case playbook.Applies(n.Manager): // its own commands replace these
	case judge.IsMember(n.Node):
		return j.reach.byHand("still-member", "Waiting for "+n.Name+": it is a member, but does not answer",
			"It may be joining, or have crashed a moment ago.", list, []steps.ManualCommand{logByHand(n)})
	case ask != nil:
		if j.othersStopped {
			ask.Means += " If you have just compared its position for the bootstrap, " + wayIST + " is safe."
		}
		ask.Will = slices.Insert(ask.Will, 0, "To let galeratop check this and start "+n.Name+", run: "+
			j.reach.overSSH())
		return ask
	}
	keep, _ := sstCommands(n.Node)
	return j.reach.byHand("start-by-hand", "Bring "+n.Name+" back by hand: galeratop has no access to its host",
		"It does not answer. If its server is stopped, start it normally, never as a bootstrap, and only one node at a time.", list, []steps.ManualCommand{
			{Node: n.Name, Line: "systemctl is-active mariadb", Why: "is it running? Then it hangs, or is receiving an SST: look at its log before you stop it"},
			logByHand(n),
			{Node: n.Name, Line: listMembersByHand, Why: "it must list the other nodes; never an empty gcomm://"},
			{Node: n.Name, Line: keep, Why: copyByHand},
			{Node: n.Name, Line: "systemctl start mariadb", Why: "rejoins by IST after a short absence, else by SST"},
		})
}

// logByHand shows the end of a node's log, wherever it has said that this is.
func logByHand(n *node) steps.ManualCommand {
	if file, _ := n.Variable("log_error"); path.IsAbs(file) {
		return steps.ManualCommand{
			Node: n.Name, Line: quote.ShellLine([]string{"tail", "-n", "80", file}),
			Why: "what it last did",
		}
	}
	const line = "journalctl --no-pager -n 80 -u mariadb -u mysql -u mysqld"
	return steps.ManualCommand{Node: n.Name, Line: line, Why: "what it last did; if log_error is set, read that file"}
}

// evictionLeft ends the rejoin of an evicted node. A refusal leaves the warning, and does not hold up the recovery.
func evictionLeft(w *world) *steps.Move {
	i := slices.IndexFunc(w.Findings, func(f model.Finding) bool {
		return f.Action == model.Unevict && f.Cluster == "" && !f.Silenced()
	})
	if i < 0 || len(w.primaries) != 1 {
		return nil
	}
	f := &w.Findings[i]
	order := steps.Order{Node: f.Nodes[0], Action: model.Unevict}
	if w.find(order.Node) == nil || w.plan(order).Refusal() != "" {
		return nil
	}
	return w.act(order, steps.Move{Title: "Have all members forget the old eviction", Found: f.Evidence, Means: f.Why})
}

// hung handles servers that run but do not answer.
func hung(w *world) *steps.Move {
	if list := w.inState(unresponsive); len(list) > 0 && len(w.primaries) == 1 {
		n := list[0]
		m := &steps.Move{
			Kind: steps.Watch, Code: "unresponsive", Node: n.ID,
			Title: "Waiting for " + n.Name + ": its server runs but does not answer yet", Found: rowsOf([]*node{n}),
			Means: "A joiner keeps its port closed until its SST is done. It may also be hung.",
		}
		server := n.reading.State.Server.Value
		if server.Starting {
			m.Title = "Waiting for " + n.Name + ": systemd is starting its server"
		}
		if server.Loops {
			m.Means = n.whyLoops()
		}
		if n.Failure != nil && n.Failure.Mute {
			m.Means = "Its port is open. It may hang, or only new logins may wait, for a name server (DNS) or for a free thread."
		}
		if judge.Of(w.Snapshot).StillCommits(n.ID) {
			m.Means = "Its clients still commit, so it must not be stopped. Check its name server (DNS) and the network to it."
			return m
		}
		if server.Frozen {
			m.Means = "Its process is frozen, by a signal or a debugger, and does nothing until you continue it: kill -CONT " + server.PID + " on its host."
		}
		if scripts := server.Scripts; len(scripts) > 0 {
			m.Found = append(m.Found, row(n.Name, "state transfer", "scripts running as process "+humanize.And(scripts)))
			if !slices.ContainsFunc(w.inState(inPrimary), func(o *node) bool { return o.Status().State() == model.StateDonor }) {
				m.Found = append(m.Found, row("", "donor", "no member that answers is sending to it now: it is preparing what it received, or is stuck waiting"))
			}
		}
		m.Instead = w.stopOrKill(n, steps.Move{
			Found: m.Found, Means: "Only if there is no progress: stopping it during an SST means starting the transfer over.",
		})
		return m
	}
	return nil
}

// silent handles the rest: nodes whose hosts cannot be read, and those that reject this console.
func silent(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	if m := newRejoin(w).startByHand(); m != nil {
		return m
	}
	list := w.inState(unreadable)
	slices.SortStableFunc(list, func(a, b *node) int { return bit(a.live) - bit(b.live) }) // a missing node comes first
	for _, n := range list {
		return w.reach.askUnreadable(n, []*node{n},
			humanize.Join("The cluster runs without "+n.Name, "It is unknown whether its server runs", n.hostError()),
			n.Name+" is left out, and the cluster continues without it.")
	}
	rejecting := w.inState(rejectsUs)
	if len(rejecting) == 0 {
		return nil
	}
	n := rejecting[0]
	if n.isUnaccepted() {
		return refuse("rejected", n.Name+" is not accepted, so it was not queried",
			"It may be off. The cluster keeps running.", []*node{n},
			"If the node is yours, accept it in another shell, and press Enter: galeratop accept "+n.Address)
	}
	return refuse("rejected", n.Name+" runs, state unknown", "Its server refuses the login. The cluster keeps running.",
		[]*node{n}, "Fix the reported error.", w.reach.loginAdvice())
}
