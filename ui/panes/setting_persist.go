package panes

import (
	"github.com/galeratop/galeratop/actions/variables"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/privacy"
	"github.com/galeratop/galeratop/ui/console"
)

// persistLines returns the lines that persist the running value on nodes where a restart would lose it.
func (m *configDetail) persistLines(e *console.Env) []variables.ConfigLines {
	if e.Privacy && privacy.PrivateSetting(m.row.Name) {
		return nil
	}
	var nodes []*model.Node
	for i, d := range m.row.drifts {
		if i >= len(m.p.matrix.Nodes) {
			break
		}
		if d.Lost() {
			nodes = append(nodes, m.p.matrix.Nodes[i])
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	return variables.PersistCurrent(nodes, m.row.Name, e.Files)
}
