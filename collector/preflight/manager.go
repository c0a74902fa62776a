package preflight

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/playbook"
)

// besideManager leaves the start to the server's manager, if it has one. The verdict and its code stay: they are about the start,
// whoever makes it, and a guard must not block the manager's own.
func (c *analysis) besideManager(v *Verdict) *Verdict {
	if !playbook.Applies(c.Manager) {
		return v
	}
	task := playbook.Start
	if runs, _ := c.running(); runs {
		task = playbook.Restart
	}
	leave := "Start, stop and edit nothing by hand: " + c.Manager.Kind.Name() + " manages this server, and may give it other options. "
	advisesStart := slices.Contains([]Kind{JoinIST, JoinSST, Join}, v.Kind) && v.Code != CodeHarm && v.Code != CodeDown
	switch {
	case advisesStart && len(v.Do) > 0:
		v.Do[0] = leave + "Its own way: " + playbook.Line(task, &model.Node{Name: c.Name, Manager: c.Manager})
	case v.Kind == Bootstrap:
		v.Do = []string{leave + "galeratop recover compares the nodes, and gives its commands."}
	default:
		v.Do = slices.Insert(v.Do, 0, leave+"galeratop recover gives its commands.")
	}
	return v
}
