package configuration

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
	"github.com/galeratop/galeratop/model/settings"
)

// Matrix is the settings of all nodes side by side.
type Matrix struct {
	Nodes []*model.Node // the columns, in the order of the snapshot
	Rows  []Row
}

// Row is one variable, or one option of the provider (those have a dot in
// their name), on all nodes.
type Row struct {
	Name  string
	Class settings.ConfigClass
	Cells []Cell // parallel to Matrix.Nodes
	// Differs is true if the members' values are not all equivalent.
	Differs bool
	// Wrong explains why the values are a problem; "" if they are not.
	Wrong string
	// Findings are the findings about this setting, the worst first.
	Findings []*model.Finding
	// AllDefault is true if every known value is the compiled-in default.
	AllDefault bool
	// DefaultsDiffer is true if the values differ only because releases have different defaults, as during an upgrade.
	DefaultsDiffer bool
}

// Cell is the value of a setting on one node.
type Cell struct {
	model.Assignment
	Known bool // read since the last restart
	// Odd is true if most other nodes have a different value.
	Odd bool
}

// Level returns the row's severity.
func (r *Row) Level() model.Level {
	level := model.LevelOK
	if r.Wrong != "" {
		level = model.LevelNotice
	}
	for _, f := range r.Findings {
		level = max(level, f.Level)
	}
	return level
}

// Notable reports whether the row is shown by default: it has an unexpected difference or a dangerous value.
func (r *Row) Notable() bool {
	return r.Wrong != "" || len(r.Findings) > 0 || r.Differs && !r.DefaultsDiffer && r.Class != settings.ConfigLocal && r.Class != settings.ConfigUnique
}

// SideBySide puts the settings of all nodes side by side, those that are wrong or
// dangerous first, then by name.
func SideBySide(s *model.Snapshot) Matrix {
	m := Matrix{Nodes: slices.DeleteFunc(slices.Clone(s.Nodes), (*model.Node).RegisteredOnly)} // never queried
	names := make(map[string]bool, 800)
	columns := make([]map[string]model.Assignment, len(m.Nodes))
	for i, n := range m.Nodes {
		columns[i] = settings.Of(n)
		for name := range columns[i] {
			names[name] = true
		}
	}
	about := findingsBySetting(s)
	for _, name := range slices.Sorted(maps.Keys(names)) {
		row := Row{Name: name, Cells: make([]Cell, len(columns)), Findings: about[name]}
		for i := range columns {
			row.Cells[i].Assignment, row.Cells[i].Known = columns[i][name]
		}
		row.compare(m.Nodes)
		m.Rows = append(m.Rows, row)
	}
	slices.SortStableFunc(m.Rows, func(a, b Row) int { return cmp.Compare(b.Level(), a.Level()) })
	return m
}

func findingsBySetting(s *model.Snapshot) map[string][]*model.Finding {
	out := make(map[string][]*model.Finding)
	for i := range s.Findings {
		f := &s.Findings[i]
		if !configRule[f.Rule] {
			continue
		}
		seen := make(map[string]bool, 2)
		for _, e := range f.Evidence {
			name := strings.ToLower(e.Variable)
			if option, ok := settings.OptionOfPlugin(name); ok {
				name = option
			}
			if !seen[name] {
				seen[name] = true
				out[name] = append(out[name], f)
			}
		}
	}
	return out
}

// configRule is the set of IDs in Rules.
var configRule = func() map[string]bool {
	out := make(map[string]bool, len(Rules))
	for i := range Rules {
		out[Rules[i].ID] = true
	}
	return out
}()

// automatic values let each server choose its own.
var automatic = map[string]bool{"": true, "AUTO": true}

func (r *Row) compare(nodes []*model.Node) {
	class, why := settings.ClassOf(r.Name)
	r.Class = class
	count := make(map[string]int, 2)
	r.AllDefault = true
	for i := range r.Cells {
		c := &r.Cells[i]
		if !c.Known {
			continue
		}
		r.AllDefault = r.AllDefault && c.isDefault(r.Name)
		if compared(nodes[i], r.Name) && (class != settings.ConfigUnique || !automatic[c.Value]) {
			count[settings.Normalize(r.Name, c.Value)]++
		}
	}
	r.Differs = len(count) > 1
	r.DefaultsDiffer = r.Differs && r.AllDefault && r.alikeByRelease(nodes)
	switch most := mostOf(count); {
	case class == settings.ConfigEqual && r.Differs:
		r.Wrong = why
	case class == settings.ConfigUnique && most > 1:
		r.Wrong = why
	}
	if r.Differs && class != settings.ConfigUnique && class != settings.ConfigLocal {
		r.markOdd(nodes, count)
	}
}

// alikeByRelease reports whether nodes of the same release have the same value.
func (r *Row) alikeByRelease(nodes []*model.Node) bool {
	values := make(map[model.Release]string, 2)
	for i := range r.Cells {
		if !r.Cells[i].Known {
			continue
		}
		release, m := nodes[i].Sample.Server.Release, settings.Normalize(r.Name, r.Cells[i].Value)
		if other, ok := values[release]; ok && other != m {
			return false
		}
		values[release] = m
	}
	return true
}

func mostOf(count map[string]int) int {
	most := 0
	for _, n := range count {
		most = max(most, n)
	}
	return most
}

// markOdd marks the values of the minority; with a tie all are odd.
func (r *Row) markOdd(nodes []*model.Node, count map[string]int) {
	most, tie := mostOf(count), 0
	for _, n := range count {
		if n == most {
			tie++
		}
	}
	for i := range r.Cells {
		c := &r.Cells[i]
		n, in := count[settings.Normalize(r.Name, c.Value)]
		c.Odd = c.Known && compared(nodes[i], r.Name) && in && (n < most || tie > 1)
	}
}

// compared reports whether a node's value takes part in the comparison. Galera reassigns auto-increments when a member
// leaves.
func compared(n *model.Node, name string) bool {
	if name == addressName && galera.IsHarmlessFounder(n) {
		return false
	}
	return n.Status().InPrimary() && (n.Up() || !strings.HasPrefix(name, "auto_increment_"))
}

func (c *Cell) isDefault(name string) bool {
	isRelease := name == "repl.proto_max"
	if c.Origin == model.OriginCompiled || c.Origin == model.OriginAuto || isRelease {
		return true
	}
	_, mayBeEmpty := settings.ProviderDefaults[name]
	return (c.Default != "" || mayBeEmpty) && settings.Equivalent(name, c.Default, c.Value)
}

// Summary lists the nodes by value, most common first: "db1 and db2 have 16, db3 has 200".
func (r *Row) Summary(nodes []*model.Node) string {
	values, order := make(map[string][]*model.Node, 2), make([]string, 0, 2)
	first := make(map[string]string, 2) // first spelling of each normalised value
	for i := range r.Cells {
		c := &r.Cells[i]
		if !c.Known {
			continue
		}
		m := settings.Normalize(r.Name, c.Value)
		if _, ok := first[m]; !ok {
			first[m] = quotedEmpty(settings.FormatSize(r.Name, c.Value))
			order = append(order, first[m])
		}
		values[first[m]] = append(values[first[m]], nodes[i])
	}
	slices.SortStableFunc(order, func(a, b string) int { return len(values[b]) - len(values[a]) })
	return describeValues(values, order)
}
