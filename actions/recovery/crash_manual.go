package recovery

import (
	"github.com/galeratop/galeratop/actions/steps"
	"github.com/galeratop/galeratop/internal/judge/effect"
)

// crashByHand returns manual instructions for when there is no host access.
func (w *world) crashByHand() *steps.Move {
	list := make([]steps.ManualCommand, 0, 3*len(w.members)+3)
	for _, n := range w.members {
		list = append(list, steps.ManualCommand{Node: n.Name, Line: "systemctl is-active mariadb; pgrep -a 'mariadbd|mysqld|garbd'", Why: "must be stopped, and so must any arbitrator: a lone garbd stays Primary"})
	}
	for _, n := range w.members {
		list = append(list, steps.ManualCommand{Node: n.Name, Line: "cat /var/lib/mysql/grastate.dat", Why: "note uuid, seqno and safe_to_bootstrap"},
			steps.ManualCommand{Node: n.Name, Line: "galera_recovery", Why: "only if seqno is -1: prints the position as uuid:seqno"})
	}
	list = append(list,
		steps.ManualCommand{Node: "the node with the highest seqno", Line: "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat", Why: "all uuids must match; if they do not, stop here"},
		steps.ManualCommand{Node: "the node with the highest seqno", Line: "galera_new_cluster", Why: "PXC: systemctl start mysql@bootstrap. On this node only, and only once"},
		steps.ManualCommand{Node: "each other node, one at a time", Line: "systemctl start mariadb", Why: "wait until it is Synced before starting the next one"})
	m := w.byHand("bootstrap-by-hand", "Bring the cluster back by hand: galeratop has no access to the hosts", crashMeans, w.members, list)
	m.Lost = []string{
		"every write beyond the seqno of the node that you bootstrap: check all nodes first",
		effect.ReturnWarning("a node that you cannot check"),
	}
	if text := lostIfCrashed(w.members); text != "" {
		m.Lost = append(m.Lost, "if they crashed, "+text)
	}
	return m
}
