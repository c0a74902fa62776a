package nodes

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// setting is either a provider option or a global variable. A variable lists all its aliases, the preferred one first.
type setting struct {
	option string
	names  []string
}

// name returns the setting's name on the node. A provider option keeps its own name, whichever variable holds it.
func (l setting) name(n *model.Node) string {
	if l.option != "" {
		return l.option
	}
	for _, name := range l.names {
		if _, ok := n.Running(name); ok {
			return name
		}
	}
	return l.names[0]
}

// plugin returns the option's own variable on a server with the provider plugin, where wsrep_provider_options is
// read-only; otherwise "".
func (l setting) plugin(n *model.Node) string {
	if _, ok := n.Running(model.PluginVariable(pcBootstrap.option)); !ok {
		return ""
	}
	return model.PluginVariable(l.option)
}

func (l setting) value(n *model.Node) (value string, ok bool) {
	return n.Running(l.name(n))
}

// set returns the statement that assigns value.
func (l setting) set(n *model.Node, value string) string {
	name := l.name(n)
	if plugin := l.plugin(n); l.option != "" && plugin != "" {
		name = plugin
	} else if l.option != "" {
		return "SET GLOBAL wsrep_provider_options = " + quote.Literal(l.option+"="+value)
	}
	if _, err := strconv.ParseFloat(value, 64); err == nil || unquoted[value] {
		return fmt.Sprintf("SET GLOBAL %s = %s", name, value)
	}
	return fmt.Sprintf("SET GLOBAL %s = %s", name, quote.Literal(value))
}

// unquoted lists the keywords that servers accept without quotes.
var unquoted = map[string]bool{"ON": true, "OFF": true, "ALL": true, "ALL_KILL": true, "NONE": true, "MAINTENANCE": true, "DISABLED": true}

// equal compares two values as a server would.
func equal(a, b string) bool {
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	if errX == nil && errY == nil {
		return x == y
	}
	if p, ok := model.ParseBool(a); ok {
		if q, ok := model.ParseBool(b); ok {
			return p == q
		}
	}
	return strings.EqualFold(a, b)
}

var (
	rejectQueries = setting{names: []string{"wsrep_reject_queries"}}
	pxcMaintMode  = setting{names: []string{"pxc_maint_mode"}}
)

// undrained returns the value with which a node accepts clients.
func (l setting) undrained() string {
	if slices.Equal(l.names, pxcMaintMode.names) {
		return "DISABLED"
	}
	return "NONE"
}

var pcBootstrap = setting{option: "pc.bootstrap"}
