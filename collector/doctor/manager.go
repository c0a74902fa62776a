package doctor

import (
	"context"

	"github.com/galeratop/galeratop/model"
)

// manager names who starts and stops a node's server, if that can be told.
func (d *Doctor) manager(ctx context.Context, n *model.Node) []Check {
	m := d.Hosts.ManagerOf(ctx, n)
	if m == nil {
		return nil
	}
	check := Check{ID: "manager", Status: OK, Text: "managed by " + m.Describe() + ": " + model.Printable(m.Evidence, 500)}
	if m.Kind == model.ManagerPacemaker && m.Resource == "" {
		check.Status, check.Without = Optional,
			[]string{"whether Pacemaker leaves the server alone: it is assumed to manage it"}
		check.Fix.Advice = "let host_command run crm_mon, or set manager in config.toml: see docs/managed.md"
	}
	return []Check{check}
}
