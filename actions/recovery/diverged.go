package recovery

import (
	"slices"

	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/apart"
	"github.com/galeratop/galeratop/internal/around/backup"
	"github.com/galeratop/galeratop/model"
)

// diverged handles nodes whose data differs from the group's, whatever their position says. An IST would keep the rows
// that differ.
func diverged(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.members {
		if n.dead || n.state == inPrimary || n.state == isJoining || n.state == rejectsUs || w.obstacle(n) != nil {
			continue
		}
		if why := w.divergence(n); why != "" {
			if m := w.rejoinBySST(n, why); m != nil {
				return m
			}
		}
	}
	return nil
}

// divergence returns why a node's data differs from the group's; "" if nothing suggests that.
func (w *world) divergence(n *node) string {
	switch {
	case w.isContained(n):
		return "it belongs to the old history"
	case slices.Contains(w.Choices.Losers, n.ID):
		return "its writes were given up: it was on the losing side of a split brain, or was declared lost"
	case n.state == isStopped && n.reading.Broken != "":
		return "its server cannot read its data"
	case w.isAway(n) && w.Choices.Way[n.ID] == waySST:
		return "nothing proves that its rows match the cluster's, and you chose to replace them by SST"
	case n.Up() && n.WithoutGalera():
		if w.finding("unreplicated", n.ID) == nil {
			return "" // it may be a replica, whose data an SST would replace
		}
		return "it runs without Galera, so what was written to it reached no other node"
	case n.Up():
		return apart.Why(w.Snapshot, n.ID, apart.PositionOf(n.Node))
	case n.state == isStopped:
		if p := w.positionOf(n); p.Exact() && p.none == "" {
			return apart.Why(w.Snapshot, n.ID, apart.Position{History: p.UUID, Seqno: p.Seqno})
		}
	}
	return apart.Why(w.Snapshot, n.ID, noPosition)
}

// isAway reports whether a node is stopped or, where its host cannot show that, neither answers nor is a member.
func (w *world) isAway(n *node) bool {
	unseen := !n.Up() && !n.Listed
	return n.state == isStopped || (unseen && !w.reachesHost(n))
}

// noPosition is the position of a node that does not report one.
var noPosition = apart.Position{Seqno: -1}

const copyMeans = "IST trusts the seqno and would silently keep the rows that differ, " +
	"so it has to rejoin by SST, which replaces all its data with a donor's."

// sstCommands returns the lines that copy a node's data directory, and that make it forget its position. Each fails
// rather than overwrite an earlier copy, or do nothing in a wrong directory.
func sstCommands(n *model.Node) (keep, forget string) {
	enter := "cd " + dataDirOf(n) + " && "
	keep = enter + `test -e grastate.dat && mkdir "$PWD.kept" && cp -a . "$PWD.kept"`
	return keep, enter + "rm grastate.dat && rm -f gvwstate.dat galera.cache"
}

// rejoinBySST stops a node, keeps a copy of its data if wanted, and forces an SST.
func (w *world) rejoinBySST(n *node, why string) *steps.Move {
	means := n.Name + ": " + why + ". " + copyMeans
	if !w.reachesHost(n) {
		keep, forget := sstCommands(n.Node)
		return w.byHand("sst-by-hand", "Bring "+n.Name+" back by SST, by hand", means, []*node{n}, []steps.ManualCommand{
			{Node: n.Name, Line: "systemctl stop mariadb", Why: "on a bootstrapped PXC node: systemctl stop mysql@bootstrap"},
			{Node: n.Name, Line: keep, Why: "if its data is worth keeping and there is room"},
			{Node: n.Name, Line: listMembersByHand, Why: "it must list the other nodes; never an empty gcomm://"},
			{Node: n.Name, Line: forget, Why: "forces an SST instead of IST, and keeps it from passing on its own write-sets"},
			{Node: n.Name, Line: "systemctl start mariadb", Why: ""},
		})
	}
	switch n.state {
	case nonPrimary, outside:
		return w.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
			Title: "Stop " + n.Name, Found: w.rows([]*node{n}), Means: means,
			Will: []string{"its clients are disconnected", "then you can keep a copy of its data, and it rejoins by SST"},
			Lost: []string{"nothing yet: its data stays where it is"},
		})
	case unresponsive:
		m := &steps.Move{
			Kind: steps.Watch, Code: "unresponsive", Node: n.ID, Title: "Waiting for " + n.Name + ": its server runs but does not answer", Found: w.rows([]*node{n}),
			Means: "It may be receiving its SST, which keeps its port closed, or be hung. " + means,
		}
		m.Instead = w.stopOrKill(n, steps.Move{Found: m.Found, Means: means})
		return m
	case isStopped:
		return w.replaceData(n, means)
	}
	return nil
}

// replaceData returns the next step towards an SST for a stopped node.
func (w *world) replaceData(n *node, means string) *steps.Move {
	found := w.rows([]*node{n})
	if m := w.refuseJoin(n); m != nil {
		return m
	}
	if ask := w.askDonorSize(); ask != nil {
		return ask
	}
	if w.isContained(n) && !w.Choices.StartFailed[n.ID] {
		return w.act(steps.Order{Node: n.ID, Action: service.ForceSST}, steps.Move{
			Title: "Let " + n.Name + " rejoin by SST", Found: found, Means: containedMeans,
			Will: []string{"it is started, and a donor sends it all the data"},
			Lost: []string{nothingLost(n)},
		})
	}
	wanted, decided := w.Choices.Copy[n.ID]
	if !decided {
		return &steps.Move{
			Kind: steps.Ask, Node: n.ID, Title: "Keep a copy of the data of " + n.Name + " first?", Found: found, Means: means,
			Will: []string{
				"with a copy, data that only " + n.Name + " has can be looked up later and merged by hand",
				"the copy stays on its host and takes as much space as the data", backup.Brief(w.Snapshot),
			},
			Lost: []string{"without a copy, " + w.uniqueWrites(n)}, GivesUp: []string{n.ID},
			Question: &steps.Question{
				Need: steps.NeedCopy, Nodes: []string{n.ID}, Answers: []string{"yes", "no"}, Text: "keep a copy of the data of " + n.Name + " before the SST replaces it",
			},
		}
	}
	broken := n.unusable() != ""
	if w.Choices.StartFailed[n.ID] && !broken && n.reading.Recovered == nil {
		return w.askPosition([]*node{n}, "Its server did not start, not even to receive an SST. If it cannot read what is left of its data, that must be removed first; if something else is wrong, it will say so now.")
	}
	order := steps.Order{Node: n.ID, Action: service.ForceSST}
	m := steps.Move{
		Title: "Let " + n.Name + " rejoin by SST", Found: found, Means: means,
		Lost: []string{w.uniqueWrites(n) + "; no copy is kept"}, GivesUp: []string{n.ID},
		Will: []string{
			"its grastate.dat is renamed, so it cannot get IST",
			"it is started, and a donor sends it all the data",
		},
	}
	at, copied := w.Choices.Copied[n.ID]
	copied = copied && (n.Sample == nil || n.Sample.At.Before(at)) // else it may have written since
	switch {
	case copied:
		m.Lost = []string{"from the cluster: " + w.uniqueWrites(n) + "; the copy made earlier still has it"}
	case wanted:
		order.Action = service.ForceSSTWithCopy
		m.Title = "Keep a copy of the data of " + n.Name + ", and let it rejoin by SST"
		m.Will = append([]string{"its data directory is copied on its own host"}, m.Will...)
		m.Lost = []string{"from the cluster: " + w.uniqueWrites(n) + "; the copy still has it"}
	}
	if broken && (!wanted || copied) {
		order.Action = service.ForceSSTAnew
		m.Title = "Let " + n.Name + " rejoin by SST, without the files that keep it from starting"
		m.Means = "Its server cannot use its data (" + n.unusable() + "), so it does not start, not even to receive an SST. " + means
		m.Will = append([]string{"the system files of InnoDB and Aria are removed; after that, what is left of its data is unreadable"}, m.Will...)
	}
	return w.act(order, m)
}

// uniqueWrites describes the data that no other node has, with figures if known.
func (w *world) uniqueWrites(n *node) string {
	line := w.ownLines[n.ID]
	if line.counted {
		return "writes only " + n.Name + " has: " + line.text
	}
	for i := range w.Partings {
		p := &w.Partings[i]
		if last := n.lastPosition().Seqno; p.Fork.Known && p.Side(n.ID) >= 0 && last >= p.Fork.V {
			return "writes only " + n.Name + " has: " + line.with(writesSince(p.Fork, p.Since, model.N(last), w.Logs[n.ID]))
		}
	}
	return line.with("everything that only " + n.Name + " has")
}

// nothingLost is for an SST that overwrites only what the cluster has too.
func nothingLost(n *node) string {
	return "nothing: the cluster has all that " + n.Name + " has, and replaces its data with a copy"
}
