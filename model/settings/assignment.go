package settings

import (
	"time"

	"github.com/galeratop/galeratop/model"
)

// AssignmentOf returns the latest value of a variable or provider option (a name with a dot) on a live node, and when
// it was read. ok is false if it does not exist or was not read since the server started. Metadata, such as whether it
// is dynamic, needs a full read and may be missing.
func AssignmentOf(n *model.Node, name string) (a model.Assignment, at time.Time, ok bool) {
	if !n.Up() {
		return a, at, false
	}
	if s := n.Sample.Slow.Settings; AreRead(n) {
		if a, ok = assigned(n, s.Rows, name); ok {
			at = s.At
		}
	}
	if v := n.Sample.Slow.Variables; v != nil && (!ok || v.At.After(at)) {
		if value, told := n.Running(name); told {
			a.Value, at, ok = value, v.At, true
		}
	}
	return a, at, ok
}

// assigned looks up a variable or provider option.
func assigned(n *model.Node, rows map[string]model.Assignment, name string) (a model.Assignment, ok bool) {
	if !IsOption(name) {
		a, ok = rows[name]
		return a, ok
	}
	value, ok := model.ProviderOption(rows[ProviderList].Value, name)
	return optionRow(n, rows, name, value), ok
}

// Of returns a node's settings, with one entry for each provider option. It ignores what was read before the last
// restart.
func Of(n *model.Node) map[string]model.Assignment {
	if n.Sample == nil {
		return nil
	}
	slow := &n.Sample.Slow
	if AreRead(n) {
		return expandOptions(n, slow.Settings.Rows)
	}
	if slow.Variables == nil || slow.Variables.At.Before(n.Restart) {
		return nil
	}
	rows := make(map[string]model.Assignment, len(slow.Variables.Values))
	for name, value := range slow.Variables.Values {
		rows[name] = model.Assignment{Value: value}
	}
	return expandOptions(n, rows)
}

// AreRead reports whether all settings of a node were read since its server started.
func AreRead(n *model.Node) bool {
	if n.Sample == nil {
		return false
	}
	s := n.Sample.Slow.Settings
	return s != nil && len(s.Rows) > 0 && !s.At.Before(n.Restart)
}
