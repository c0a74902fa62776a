package recovery

import (
	"github.com/galeratop/galeratop/actions/service"
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/history"
	"github.com/galeratop/galeratop/model/judge"
)

// diverged handles nodes whose data differs from the group's, whatever their position says. An IST would keep the rows
// that differ.
func diverged(w *world) *steps.Move {
	if len(w.primaries) != 1 {
		return nil
	}
	for _, n := range w.members {
		if n.dead || n.state == inPrimary || n.state == isJoining || n.state == rejectsUs || newRejoin(w).obstacle(n) != nil {
			continue
		}
		if why := n.fate.Rebuild; why != "" {
			if n.state == isStopped && w.nextIST() != nil {
				continue // that start goes first
			}
			if m := newRejoin(w).rejoinBySST(n, why); m != nil {
				return m
			}
		}
	}
	return nil
}

// isAway reports whether a node is stopped or, where its host cannot show that, neither answers nor is a member.
func (n *node) isAway() bool {
	unseen := judge.IsAway(n.Node)
	return n.state == isStopped || (unseen && !n.reachable)
}

// noPosition is the position of a node that does not report one.
var noPosition = history.Position{Seqno: -1}

const copyMeans = "An IST would keep the rows that differ. " +
	"So the node has to rejoin by SST, which replaces all its data with a donor's."

// sstCommands returns the lines that copy a node's data directory, and that make it forget its position. Each fails
// rather than overwrite an earlier copy, or do nothing in a wrong directory.
func sstCommands(n *model.Node) (keep, forget string) {
	enter := "cd " + dataDirOf(n) + " && "
	keep = enter + `test -e grastate.dat && mkdir "$PWD.kept" && cp -a . "$PWD.kept"`
	return keep, enter + "rm grastate.dat && rm -f gvwstate.dat galera.cache"
}

const copyByHand = "keeps a copy beside its data directory, since an SST may replace rows that no other node has. " +
	"Go on only if that has worked; rm -r removes it later"

// rejoinBySST stops a node, and forces an SST.
func (j *rejoin) rejoinBySST(n *node, why string) *steps.Move {
	means := humanize.Join(n.Name+" must be rebuilt, since "+why, copyMeans)
	if !n.reachable {
		keep, forget := sstCommands(n.Node)
		return j.reach.byHand("sst-by-hand", "Bring "+n.Name+" back by SST, by hand", means, []*node{n},
			[]steps.ManualCommand{
				{Node: n.Name, Line: "systemctl stop mariadb", Why: "on a bootstrapped PXC node: systemctl stop mysql@bootstrap"},
				{Node: n.Name, Line: keep, Why: copyByHand},
				{Node: n.Name, Line: listMembersByHand, Why: "it must list the other nodes; never an empty gcomm://"},
				{Node: n.Name, Line: forget, Why: "forces an SST instead of IST, and keeps it from passing on its own write-sets"},
				{Node: n.Name, Line: "systemctl start mariadb", Why: ""},
			})
	}
	switch n.state {
	case nonPrimary, outside:
		return j.act(steps.Order{Node: n.ID, Action: service.Stop}, steps.Move{
			Title: "Stop " + n.Name, Found: rowsOf([]*node{n}), Means: means,
			Will: []string{
				"The clients of " + n.Name + " are disconnected.",
				"In the next step, its data is copied, and it rejoins by SST.",
			},
			Lossless: true,
		})
	case unresponsive:
		m := &steps.Move{
			Kind: steps.Watch, Code: "unresponsive", Node: n.ID,
			Title: "Waiting for " + n.Name + ": its server runs but does not answer", Found: rowsOf([]*node{n}),
			Means: "It may be receiving its SST, which keeps its port closed, or be hung. " + means,
		}
		m.Instead = j.stopOrKill(n, steps.Move{Found: m.Found, Means: means})
		return m
	case isStopped:
		return j.replaceData(n, means)
	}
	return nil
}
