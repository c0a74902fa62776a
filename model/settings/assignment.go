package settings

import (
	"strings"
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
	if s := n.Sample.Slow.Settings; s != nil && len(s.Rows) > 0 && !s.At.Before(n.Restart) {
		if a, ok = assigned(s.Rows, name); ok {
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
func assigned(rows map[string]model.Assignment, name string) (a model.Assignment, ok bool) {
	if !strings.Contains(name, ".") {
		a, ok = rows[name]
		return a, ok
	}
	if a, ok = rows[model.PluginVariable(name)]; ok {
		a.Default = ProviderDefaults[name]
		return a, true
	}
	a.Value, ok = model.ProviderOption(rows["wsrep_provider_options"].Value, name)
	a.Default = ProviderDefaults[name]
	return a, ok
}
