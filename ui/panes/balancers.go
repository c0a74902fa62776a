package panes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/console"
	"github.com/galeratop/galeratop/ui/draw"
	"github.com/galeratop/galeratop/ui/table"
	"github.com/galeratop/galeratop/ui/topology"
)

// balancerColumns returns the node table's columns about the balancers, which are hidden if there are none.
func balancerColumns(e *console.Env) []table.Column[nodeRow] {
	balanced := func() bool { return len(e.Snap.Balancers) > 0 }
	connections := func(n *nodeRow) model.Num { return n.standing.Connections }
	clients := countColumn(e, "clients", "connections through the balancers that answer", 2, 0, 0, connections)
	clients.When = balanced
	return []table.Column[nodeRow]{{
		Title: "balancer", About: "what the balancers do with it; a/b: they disagree", Min: 8, Max: 20, Priority: 1, When: balanced,
		Cell:    func(n *nodeRow) (string, draw.Style) { return n.standing.Word, n.standing.St },
		Compare: func(a, b *nodeRow) int { return cmp.Compare(a.standing.Word, b.standing.Word) },
	}, clients}
}

// standingSection has the balancers' part in the nodes side by side. A node's details have balancerSections instead.
func standingSection() factSection {
	return factSection{
		title: "Balancers", columnsOnly: true, covers: func(n inspected) bool { return n.standing.Word != "" },
		facts: []nodeFact{
			textFact("used as", func(n inspected) string { return n.standing.Word }).
				styled(func(n inspected) draw.Style { return n.standing.St }),
			textFact("out because", func(n inspected) string { return n.standing.Why }),
			textFact("clients through them", func(n inspected) string { return draw.Count(n.standing.Connections) }),
		},
	}
}

// balancerSections lists a node's place in every pool of every balancer.
func balancerSections(e *console.Env, n *model.Node) []draw.Section {
	if topology.StandingOf(e, n).Word == "" {
		return nil
	}
	s := draw.Section{Title: "Balancers"}
	for i := range e.Snap.Balancers {
		b := &e.Snap.Balancers[i]
		backends := b.Of(n.ID)
		switch {
		case !b.Up():
			text := topology.Silence(e, b)
			if b.Failure != nil {
				text += ": " + e.RedactError(b.Failure.Text)
			}
			s.Facts = append(s.Facts, draw.Fact{Name: b.Name, Value: text, St: e.St.Warn})
		case len(backends) == 0:
			s.Facts = append(s.Facts, e.Plain(b.Name, "in none of its pools"))
		default:
			for j := range backends {
				s.Facts = append(s.Facts, backendFact(e, b, &backends[j]))
			}
		}
	}
	return []draw.Section{s}
}

var checkWords = map[model.HealthCheck]string{
	model.CheckNothing: "not checked", model.CheckPort: "only its port is checked", model.CheckLogin: "only a login is checked",
}

func backendFact(e *console.Env, of *model.Balancer, b *model.Backend) draw.Fact {
	state, st := topology.BackendWord(e, b)
	if ago := e.Ago(b.Since); ago != "" && !b.State.In() {
		state += " for " + ago
	}
	if b.Automatic {
		state += " by an agent or a monitor"
	}
	if b.Why != "" {
		state += " (" + e.RedactError(b.Why) + ")"
	}
	parts := []string{state}
	if b.Connections.Known {
		parts = append(parts, humanize.Count(int(b.Connections.V), "client"))
	}
	if b.Backup {
		parts = append(parts, "a backup")
	}
	parts = slices.DeleteFunc(append(parts, checkWords[b.Check]), func(p string) bool { return p == "" })
	return draw.Fact{Name: of.Name + " " + b.Pool + "/" + b.Name, Value: strings.Join(parts, ", "), St: st}
}
