package recovery

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/collector/preflight"
	"github.com/galeratop/galeratop/collector/splitbrain"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// blind handles a snapshot that is missing, stale or incomplete.
func blind(w *world) *steps.Move {
	switch {
	case w.Evidence.Snapshot == nil || len(w.members) == 0:
		return &steps.Move{
			Kind: steps.Refused, Code: "no-data", Title: "No data on the cluster yet",
			Means: "No node has been sampled.",
		}
	case w.Stale != "":
		return &steps.Move{Kind: steps.Refused, Code: "stale", Title: "Last sample is too old", Means: w.Stale}
	}
	var yet []*node
	for _, n := range w.members {
		if n.Link == model.LinkConnecting {
			yet = append(yet, n)
		}
	}
	if len(yet) > 0 {
		return &steps.Move{Kind: steps.Watch, Code: "connecting", Title: "Waiting for a first reply from " +
			names(yet), Means: "It is not known yet whether these nodes answer."}
	}
	return nil
}

// lockedOut handles servers that reject this console while no Primary Component is visible: they might be one.
func lockedOut(w *world) *steps.Move {
	shut := w.inState(rejectsUs)
	if len(shut) == 0 || len(w.primaries) > 0 {
		return nil
	}
	if n := lists.Find(shut, (*node).isUnaccepted); n != nil {
		m := orWithout(n, refuse(
			"unaccepted", n.Name+" is not accepted, so it was not queried",
			"Only the cluster's list of members names, or named, this node. It may be off, or be Primary.", shut,
			"If the node is yours, accept it in another shell, and press Enter: galeratop accept "+n.Address,
			"If it is not yours, find out who joined the cluster, and then forget the node: galeratop forget "+
				n.Address))
		m.Name = membersUnknown
		m.Will[len(m.Will)-1] = declareIfStopped(n)
		return m
	}
	return refuse(
		"rejected", names(shut)+" "+humanize.Agree(len(shut), "runs", "run")+", state unknown",
		"A server is running there but refuses the login. It may be Primary; nothing is done until that is known.", shut,
		"Fix the account, certificate or limit that the error names. The recovery then continues by itself.",
		w.reach.loginAdvice())
}

// twoClusters handles nodes that never were one cluster.
func twoClusters(w *world) *steps.Move {
	f := w.finding("two-clusters", "")
	if f == nil || len(w.primaries) < 2 {
		return w.refuseForeign()
	}
	return &steps.Move{Kind: steps.Refused, Code: "two-clusters", Title: f.Title, Means: f.Why, Found: f.Evidence, Will: f.Do}
}

// refuseForeign refuses a host that shares neither its cluster name nor its history with any other node. Its server
// must not be stopped, nor be offered as a side to keep.
func (ms members) refuseForeign() *steps.Move {
	told := slices.DeleteFunc(slices.Clone(ms), func(n *node) bool {
		name, at := n.origin()
		return name == "" || !at.HasHistory()
	})
	for _, n := range told {
		name, at := n.origin()
		related := func(o *node) bool {
			theirs, theirsAt := o.origin()
			return o != n && (theirs == name || theirsAt.UUID == at.UUID)
		}
		if n.Up() || len(told) == 1 || slices.ContainsFunc(told, related) {
			continue
		}
		m := refuse(preflight.ReasonOtherCluster, n.Name+" may be another cluster's server",
			"Its wsrep_cluster_name is "+name+". No other node has that name, or the history of its data.", told,
			"Do not rename its cluster. Check that each address and ssh name leads to the machine that you mean.")
		m.Node = n.ID
		return m
	}
	return nil
}

// origin returns a node's wsrep_cluster_name and history, by its server or else its host; empty if they are unknown.
func (n *node) origin() (cluster string, at history.Position) {
	switch {
	case n.Up():
		return n.Sample.Server.ClusterName, history.Position{UUID: n.Status().ClusterStateUUID}
	case n.reading == nil || n.reading.State == nil:
		return "", at
	}
	return n.reading.State.Options.Value.Values["wsrep_cluster_name"], n.reading.Position()
}

// healthy ends the recovery.
func healthy(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	members := w.inState(inPrimary)
	behind := slices.DeleteFunc(slices.Clone(members), func(n *node) bool { return n.Synced() })
	if i := slices.IndexFunc(behind, (*node).donates); i >= 0 {
		n := behind[i]
		return &steps.Move{
			Kind: steps.Watch, Code: "donor-without-joiner", Node: n.ID,
			Title: "Waiting for " + n.Name + " to be Synced: it is a donor without a joiner", Found: rowsOf(w.members),
			Means: "Its joiner is gone, or is not a known node. " +
				"Until its transfer script notices, it applies none of the cluster's writes, or falls behind.",
		}
	}
	left := slices.DeleteFunc(slices.Clone(w.members), func(n *node) bool { return !n.dead })
	if m := w.objection(len(left) > 0); m != nil {
		return m
	}
	words, proven := w.equality(members)
	_, noDoubt := w.survivorsEqual()
	serving := humanize.Some(eachName(members))
	m := &steps.Move{
		Kind: steps.Done, Found: append(rowsOf(w.members), row("", "rows", words)),
		Title: serving + " " + humanize.Agree(len(members), "is", "are") + " Synced in one Primary Component",
	}
	m.Found = append(m.Found, row("", "clients", "admitted by "+names(w.writers())+", going by settings and state"))
	m.Will = slices.Concat(leftHolds(members), w.stillClosed(), w.leftToDo(w.stillLeft()))
	var means []string
	if len(behind) > 0 {
		m.Title = serving + " " + humanize.Agree(len(members), "is", "are") + " in one Primary Component"
		means = append(means, names(behind)+" "+humanize.Agree(len(behind), "is", "are")+" desynced, by hand or for a backup, and may fall behind. That needs no recovery; if it was done by hand, resync ends it.")
	}
	w.recallArbitrator(m)
	switch {
	case len(left) == 0 && len(m.ByHand) > 0:
		m.Code, m.Title = "no-arbitrator", "The cluster is up, without its arbitrator. "+m.Title
	case len(left) == 0 && proven && noDoubt:
		m.Code, m.Title = "whole", "The cluster is complete. "+m.Title
	case len(left) == 0:
		m.Code, m.Title = "unverified", "The cluster is up. "+m.Title
		means = append(means, "It is not proven that all rows are equal: compare them with galeratop verify. "+
			"If they differ, galeratop recover --keep NODE keeps the rows of that node and rebuilds the others "+
			"by SST, one at a time.")
	default:
		m.Code, m.Title = "incomplete", "The cluster is up, without "+names(left)+". "+m.Title
		means = append(means, names(left)+" "+humanize.Agree(len(left), "was", "were")+" declared lost and left out.")
	}
	for _, n := range left {
		means = append(means, n.ifItReturns())
		if n.chosenAgainst {
			m.Will = lists.AppendNew(m.Will, "To keep the rows that only a lost node has, "+
				"block port 4567 to it before it "+
				"returns. Then run recover, which says when to open the port again.")
		}
	}
	m.ByHand = append(m.ByHand, admitThroughServe(members, left)...)
	if f := splitbrain.Founded(w.Snapshot, w.Logs); f != nil && w.Choices.contained == nil {
		m.Lost = w.lostByNewHistory(f)
		means = append(means, "The cluster was bootstrapped again without these writes, before this recovery. "+
			"Look for them in backups, and in the binary logs of the nodes that had them.")
	}
	m.Means = strings.Join(means, " ")
	m.ByHand = append(m.ByHand, commandsOf(w.left)...)
	return m
}

func (w *world) recallArbitrator(m *steps.Move) {
	if len(w.ArbitratorHosts) > w.Arbitrators {
		m.Will = slices.Insert(m.Will, 0, "The arbitrator is missing. Start it now.")
		m.ByHand = onArbitrators(w.ArbitratorHosts, "systemctl start garb",
			"without it, the next crash may stop all writes")
	} else if w.Choices.OthersStopped {
		m.Will = append(m.Will, "If you have stopped an arbitrator, start it on its host: systemctl start garb")
	}
}

// ifItReturns says what becomes of a node that was left out.
func (n *node) ifItReturns() string {
	switch p := n.parting; {
	case p == nil:
		return "If " + n.Name + " starts again, check it before it takes clients."
	case p.NewHistory:
		return "If " + n.Name + " starts again, an SST overwrites its data."
	}
	return humanize.Sentence(effect.ReturnWarning(n.Name))
}

// isSerious reports whether a finding calls for a recovery, or is a critical fault.
// A hold that is left on a member harms only its next start; leftHolds tells of it.
func isSerious(f *model.Finding) bool {
	if f.Rule == "held" {
		return false
	}
	if f.Recover {
		return f.Level >= model.LevelWarning
	}
	return f.Kind == model.KindFault && f.Level == model.LevelCritical
}

// objection returns the move if the diagnosis does not agree that the recovery is over, or no node takes writes; else
// nil. Without the nodes that were declared lost, only findings on the data of the members count.
func (w *world) objection(incomplete bool) *steps.Move {
	if w.Looking || (len(w.members) == 1 && w.Suspected >= model.LevelWarning) {
		return &steps.Move{Kind: steps.Watch, Code: "discovering", Title: "Looking for the other members"}
	}
	if f := w.finding("lone-founder", ""); f != nil && !w.declared(allStoppedWords) && !w.Choices.OthersStopped {
		return w.reach.askOtherMembers(f.Title+".", nil)
	}
	for i := range w.Findings {
		f := &w.Findings[i]
		n := w.find(f.About)
		concerned := (len(f.Nodes) == 0 || len(w.withIDs(f.Nodes)) > 0) && f.Cluster == ""
		if incomplete {
			concerned = n != nil && !n.dead && n.Flaws != nil
		}
		if concerned && isSerious(f) {
			return &steps.Move{
				Kind: steps.Watch, Code: "not-well", Name: "One Primary Component, but galeratop check is not satisfied",
				Title: f.Title, Means: f.Why, Found: f.Evidence, Will: f.Do,
			}
		}
	}
	return w.awaitWriter()
}

// onArbitrators returns a command for each host of an arbitrator.
func onArbitrators(hosts []string, line, why string) (all []steps.ManualCommand) {
	for _, name := range hosts {
		all = append(all, steps.ManualCommand{Node: name, Line: line, Why: why})
	}
	return all
}

// donates reports whether a node is a donor, and not desynced by hand.
func (n *node) donates() bool {
	byHand, known := n.Running("wsrep_desync")
	return n.Status().State() == model.StateDonor && known && !strings.EqualFold(byHand, "ON")
}

// justStopped waits for a new sample of a server that stopped after its last one. Otherwise it would still look like a
// member and be stopped again.
func justStopped(w *world) *steps.Move {
	for _, n := range w.members {
		if n.Up() && n.unreachableState() == isStopped && n.reading.At.After(n.Sample.At) {
			return &steps.Move{Kind: steps.Watch, Code: "just-stopped", Node: n.ID, Title: "Waiting for the next sample of " + n.Name, Means: "Its last sample is from before it stopped."}
		}
	}
	return nil
}
