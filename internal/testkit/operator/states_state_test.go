package operator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/model/history"
)

// state is what a history leads to: the truth, and what the hosts show of it.
type state struct {
	history story
	nodes   [3]nodeState
	choice  // that a person has made in that history, if any
}

// choice is an answer to the question of whose data is kept.
type choice struct {
	named  string
	rivals []string // the nodes that are given up
}

type serverState string

const (
	stopped    serverState = "stopped"
	waiting    serverState = "waiting" // it runs, and its port is closed
	nonPrimary serverState = "non-Primary"
	primary    serverState = "Primary"
)

type nodeState struct {
	shape
	position history.Position
	view     string // the members in gvwstate.dat

	rows     rowSet
	cut      bool
	restored bool // it has the backup, and has not been a member since
}

// shape is what a host shows of a node, without UUIDs and seqnos.
type shape struct {
	server     serverState
	size       string // of its component
	grastate   string
	viewSize   int
	backupInfo bool
	cache      bool
	held       bool
}

const holdFile = "/usr/local/lib/systemd/system/mariadb.service.d/galeratop-hold.conf"

func isHeld(m machines, node string) bool { return m.run(node, "ls", holdFile) != "" }

// observe reads a host as a person would.
func observe(m machines, node string) (n nodeState) {
	dir := m.dataDir(node)
	files := strings.Fields(m.run(node, "ls", dir))
	n.backupInfo, n.cache = slices.Contains(files, "mariadb_backup_info"), slices.Contains(files, "galera.cache")
	n.held = isHeld(m, node)
	if slices.Contains(files, "grastate.dat") {
		g, _ := host.ParseGrastate(m.run(node, "cat", dir+"/grastate.dat"))
		n.grastate = fmt.Sprint("history ", g.HasHistory(), ", seqno ", g.Seqno >= 0, ", safe ", g.SafeToBootstrap)
	}
	if v, err := host.ParseGvwstate(m.run(node, "cat", dir+"/gvwstate.dat")); err == nil {
		n.view, n.viewSize = fmt.Sprint(v.Members), len(v.Members)
	}
	status := m.status(node)
	switch {
	case status != nil:
		n.server, n.size = serverState(status["wsrep_cluster_status"]), status["wsrep_cluster_size"]
		n.position.UUID = status["wsrep_local_state_uuid"]
		n.position.Seqno, _ = strconv.ParseInt(status["wsrep_last_committed"], 10, 64)
	case strings.Contains(m.run(node, "ps", "-A"), "mariadbd"):
		n.server = waiting
	default:
		n.server = stopped
		n.position, _ = host.ParseRecovered(m.run(node, "galera_recovery"))
	}
	return n
}

func (s *state) partitioned() bool {
	return slices.ContainsFunc(s.nodes[:], func(n nodeState) bool { return n.cut })
}

// servesWithout reports whether a node would find a Primary Component of other nodes.
func (s *state) servesWithout(i int) bool {
	others := slices.Delete(slices.Clone(s.nodes[:]), i, i+1)
	return slices.ContainsFunc(others, func(n nodeState) bool { return n.server == primary && !n.cut })
}

// contested reports whether recover may ask whose data is kept.
func (s *state) contested() bool {
	return slices.ContainsFunc([]eventKind{alone, bootstrap, restore, declared}, s.history.has)
}

func (s *state) node(name string) *nodeState { return &s.nodes[slices.Index(threeNodes, name)] }

// describe returns the state with its nodes in some order. Of UUIDs, seqnos and rows it has only how they compare.
func (s *state) describe(order [3]int) string {
	var text strings.Builder
	fmt.Fprintln(&text, s.history.has(garbd))
	for k, i := range order {
		n := &s.nodes[i]
		fmt.Fprintln(&text, n.shape, n.cut, n.restored, slices.Contains(s.rivals, threeNodes[i]))
		for _, j := range order[:k] {
			o := &s.nodes[j]
			fmt.Fprintln(&text, compareNodes(n, o), n.rows.within(o.rows), o.rows.within(n.rows))
		}
	}
	return text.String()
}

// compareNodes says what the hosts show of two nodes together.
func compareNodes(a, b *nodeState) string {
	order := "another history"
	if a.position.UUID == b.position.UUID {
		order = []string{"behind", "level", "ahead"}[1+cmp.Compare(a.position.Seqno, b.position.Seqno)]
	}
	return fmt.Sprint(order, ", same view ", a.view == b.view)
}

// key is the same for states that differ only in the names of their nodes.
func (s *state) key() string {
	var all []string
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		all = append(all, s.describe(order))
	}
	return slices.Min(all)
}

// rowSet is the writes that some tables contain.
type rowSet map[[2]int64]bool

func parseRows(dump string) rowSet {
	rows := rowSet{}
	for line := range strings.Lines(dump) {
		var branch, from, to int64
		_, _ = fmt.Sscan(line, &branch, &from, &to)
		for seqno := from; seqno <= to; seqno++ {
			rows[[2]int64{branch, seqno}] = true
		}
	}
	return rows
}

func (r rowSet) within(o rowSet) bool {
	for row := range r {
		if !o[row] {
			return false
		}
	}
	return true
}

func (r rowSet) equal(o rowSet) bool { return len(r) == len(o) && r.within(o) }

func (r rowSet) until(seqno int64) rowSet {
	out := maps.Clone(r)
	maps.DeleteFunc(out, func(row [2]int64, _ bool) bool { return row[1] > seqno })
	return out
}
