package recovery

import (
	"cmp"
	"path"

	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/judge/effect"
)

// dataDirByHand expands, in the shell of a node's host, to its data directory: that of the options, or else the
// built-in one.
const dataDirByHand = `"$(mariadbd --help --verbose 2>/dev/null | sed -n 's/^datadir  *//p')"`

// dataDirOf returns a node's data directory as a word for the shell.
func dataDirOf(n *model.Node) string {
	dir, _ := n.Variable("datadir")
	if path.IsAbs(dir) && dir == model.Printable(dir, 300) {
		return quote.ShellLine([]string{path.Clean(dir)})
	}
	return dataDirByHand
}

// byHand returns manual instructions for when there is no host access. The person stands in for each guard of a
// bootstrap, and sees that command only after the first.
func (cr *crash) byHand() *steps.Move {
	if !cr.declared(allStoppedWords) {
		return cr.askAllStopped()
	}
	kept := cr.where((*node).isKept)
	if len(kept) == 0 {
		return cmp.Or(cr.askOpen(), cr.requireData())
	}
	var list []steps.ManualCommand
	for _, n := range kept {
		list = append(list,
			steps.ManualCommand{Node: n.Name, Line: "cat " + dataDirOf(n.Node) + "/grastate.dat", Why: "note uuid and seqno"},
			steps.ManualCommand{Node: n.Name, Line: "galera_recovery", Why: "only if seqno is -1: prints the position as uuid:seqno"})
	}
	const first = "the node with the highest seqno"
	mark := "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' " + dataDirOf(kept[0].Node) + "/grastate.dat"
	list = append(list,
		steps.ManualCommand{
			Node: first, Line: mark,
			Why: "all uuids must match; if they do not, stop here. With Red Hat's package, also put the seqno in place of -1",
		},
		steps.ManualCommand{
			Node: first, Line: "galera_new_cluster",
			Why: "PXC: systemctl start mysql@bootstrap. On this node only, and only once",
		})
	m := cr.reach.byHand("bootstrap-by-hand", "Bring the cluster back by hand: galeratop has no access to the hosts",
		crashMeans, cr.members, list)
	m.Lost = []string{
		"Every write beyond the seqno of the node that you bootstrap is lost. Check all nodes first.",
		humanize.Sentence(effect.ReturnWarning("a node that you cannot check")),
	}
	if text := lostIfCrashed(cr.members); text != "" {
		m.Lost = append(m.Lost, text)
	}
	return m
}

// askAllStopped has the person establish the list of members, and account for each.
func (cr *crash) askAllStopped() *steps.Move {
	const risk = "If a member still runs, there will be two clusters. If a member is left out, " +
		"its newest writes are lost."
	every := humanize.And(append(eachName(cr.members), cr.arbitratorHosts...))
	return &steps.Move{
		Kind: steps.Ask, Code: "all-stopped", Name: "No known node answers",
		Title: "Are these all members, and is each stopped?",
		Found: rowsOf(cr.members), Means: "A closed port does not prove that a server is stopped.", Lost: []string{risk},
		Will: []string{
			"To let galeratop check this and do the rest, run: " + cr.reach.overSSH(),
			"Otherwise check each member by hand, and then type " + quoted(allStoppedWords) + ".",
		},
		ByHand: []steps.ManualCommand{
			{
				Node: names(cr.members), Line: listMembersByHand,
				Why: "if it lists another server, run recover again and name that too",
			},
			{Node: every, Line: "pgrep -ax 'mariadbd|mysqld|garbd'", Why: "must print nothing: even a lone garbd stays Primary"},
		},
		Question: &steps.Question{
			Need: steps.NeedWords, Words: allStoppedWords, Risk: risk,
			Text: "declare that no member runs",
		},
	}
}

const listMembersByHand = "grep -rE '^ *wsrep.cluster.address' /etc/my*"
