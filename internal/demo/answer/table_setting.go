package answer

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/demo/group"
)

var statusColumns = []column{
	of("Variable_name", func(r *statusRow) value { return textValue(r.name) }),
	{"Value", func(s *Session, row any) value { return row.(*statusRow).get(s.Node) }},
}

// notInPXC57 are the status variables that a real 5.7.18 lacks.
var notInPXC57 = []string{
	"wsrep_last_applied", "wsrep_monitor_status (L/A/C)", "wsrep_cluster_weight", "wsrep_flow_control_active",
	"wsrep_flow_control_requested", "wsrep_gmcast_segment", "wsrep_open_connections", "wsrep_open_transactions",
	"wsrep_thread_count", "wsrep_apply_waits",
}

func statusTableRows(s *Session) []any {
	out := make([]any, 0, len(statusRows))
	for i := range statusRows {
		r, f := &statusRows[i], s.Node.Engine.Profile
		lacks := f.PXCBefore(80000) && slices.Contains(notInPXC57, r.name)
		if f.Is(r.flavour) && !lacks {
			out = append(out, r)
		}
	}
	return out
}

func variableTableRows(s *Session) []any {
	out := make([]any, 0, len(group.Variables))
	for i := range group.Variables {
		if v := &group.Variables[i]; s.Node.Engine.Profile.Is(v.Flavour) && v.Access != group.SessionOnly {
			out = append(out, v)
		}
	}
	return out
}

var variableColumns = []column{
	of("Variable_name", func(v *group.Variable) value { return textValue(v.Name) }),
	setting("Value", func(v *group.Variable, n *group.Node) value { return textValue(v.Value(n)) }),
}

func setting(name string, get func(*group.Variable, *group.Node) value) column {
	return column{name, func(s *Session, row any) value { return get(row.(*group.Variable), s.Node) }}
}

// settingColumns tell where the values of variables come from: MariaDB's SYSTEM_VARIABLES, then
// MySQL's variables_info.
var settingColumns = []column{
	of("VARIABLE_NAME", func(v *group.Variable) value { return textValue(strings.ToUpper(v.Name)) }),
	setting("GLOBAL_VALUE_ORIGIN", func(v *group.Variable, n *group.Node) value { return textValue(mariadbOrigins[v.Origin(n)]) }),
	setting("DEFAULT_VALUE", func(v *group.Variable, n *group.Node) value { return textOrNull(v.Compiled(n)) }),
	of("READ_ONLY", func(v *group.Variable) value { return yesNo(v.Access == group.ReadOnly) }),
	setting("GLOBAL_VALUE_PATH", func(v *group.Variable, n *group.Node) value { return textOrNull(v.Path(n)) }),

	setting("VARIABLE_SOURCE", func(v *group.Variable, n *group.Node) value { return textValue(mysqlSources[v.Origin(n)]) }),
	of("VARIABLE_VALUE", func(*group.Variable) value { return null }), // of persisted_variables, which has no rows
	setting("VARIABLE_PATH", func(v *group.Variable, n *group.Node) value { return textValue(v.Path(n)) }),
	setting("SET_AT", func(v *group.Variable, n *group.Node) value {
		if at, ok := n.Assigned[v.Name]; ok {
			return unix(n, at)
		}
		return null
	}),
	setting("SET_USER", func(v *group.Variable, n *group.Node) value {
		return value{"shop_admin", v.Origin(n) == group.SetAtRuntime}
	}),
}

var (
	mariadbOrigins = [...]string{"COMPILE-TIME", "CONFIG", "SQL"}
	mysqlSources   = [...]string{"COMPILED", "GLOBAL", "DYNAMIC"}
)
