package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// Differs is the ID of the check that compares servers.
const Differs = "schema-differs"

var copyChecks = []scan{{
	Kind: check.Kind{
		ID: Differs, Name: "Tables and stored programs that differ between nodes", Level: model.LevelCritical, ClusterOnly: true,
		Why: "A write that works on one node fails on another. The group then votes, and expels one of them. The cause is a change that was made on one node only: " +
			"with wsrep_OSU_method=RSU, with wsrep_on=OFF, or during a split brain.",
	},
	Find: differ,
}}

// object identifies a table or stored program within a schema.
type object struct{ kind, name string }

func (o object) String() string { return o.kind + " " + o.name }

// differ compares the schema across servers. The most common definition counts as correct.
func differ(s *indexedScope) []fault {
	all := make([]Copy, 0, len(s.Copies)+1)
	all = append(append(all, Copy{s.Schema, s.Node}), s.Copies...)
	if len(all) < 2 {
		return nil
	}
	shapes := map[object][]string{} // by object, one for each copy
	var order []object
	partly := slices.ContainsFunc(all, func(c Copy) bool { return c.Incomplete })
	for i := range all {
		if partly {
			all[i].Programs = nil
		}
		for name, shape := range all[i].shapes(s) {
			if shapes[name] == nil {
				shapes[name] = make([]string, len(all))
				order = append(order, name)
			}
			shapes[name][i] = shape
		}
	}
	slices.SortFunc(order, func(a, b object) int { return strings.Compare(a.String(), b.String()) })
	var out []fault
	for _, name := range order {
		if f := compared(s, all, name, shapes[name]); f != nil {
			f.Accounts = definers(all, name)
			out = append(out, *f)
		}
	}
	return out
}

// definers returns the definer of a stored program on each server.
func definers(all []Copy, o object) (accounts []string) {
	for _, c := range all {
		for i := range c.Programs {
			if p := &c.Programs[i]; o == (object{p.Kind, p.Name}) {
				accounts = append(accounts, p.Definer)
			}
		}
	}
	return accounts
}

// shapes returns the definition of every object.
func (c *Copy) shapes(s *indexedScope) map[object]string {
	out := make(map[object]string, len(c.Tables)+len(c.Programs))
	for _, t := range c.Tables {
		out[object{"table", t.Name}] = t.shape()
	}
	for i := range c.Programs {
		p := &c.Programs[i]
		shape := "definer " + s.account(p.Definer)
		if p.Kind != "view" || !s.MixedVersions { // each version formats view definitions differently
			shape += "\ncode with checksum " + p.Body
		}
		out[object{p.Kind, p.Name}] = shape
	}
	return out
}

// shape returns a table's definition, one line per element. It normalises spellings that differ between versions, which
// run side by side during an upgrade.
func (t *Table) shape() string {
	lines := make([]string, 0, 1+len(t.Columns)+len(t.Indexes))
	lines = append(lines, "engine "+t.Engine)
	for i := range t.Columns {
		c := &t.Columns[i]
		null := ""
		if c.Nullable {
			null = " NULL"
		}
		lines = append(lines, strings.TrimSpace("column "+c.Name+" "+withoutDisplayWidth(strings.ToLower(c.Type))+" "+strings.Replace(c.Collation, "utf8_", "utf8mb3_", 1)+null))
	}
	indexes := make([]string, len(t.Indexes))
	for i, x := range t.Indexes {
		unique := ""
		if x.Unique {
			unique = "unique "
		}
		indexes[i] = unique + "index " + x.Name + " (" + columnList(x) + ")"
	}
	slices.Sort(indexes)
	return strings.Join(append(lines, indexes...), "\n")
}

func compared(s *indexedScope, all []Copy, o object, shapes []string) *fault {
	usual := shapes[0]
	for _, shape := range shapes {
		if count(shapes, shape) > count(shapes, usual) {
			usual = shape
		}
	}
	var odd []string
	f := &fault{Do: []string{"Find out who changed it and which version is right. Then correct each wrong node on its own, with wsrep_OSU_method=RSU."}}
	for i, shape := range shapes {
		if shape == usual {
			continue
		}
		odd = append(odd, all[i].Node)
		f.Evidence = append(f.Evidence, check.Fact(all[i].Node, o.String(), difference(shape, usual)))
	}
	if len(odd) == 0 {
		return nil
	}
	subject := strings.ToUpper(o.kind[:1]) + o.kind[1:] + " " + s.qualified(o.name)
	f.Object, f.Title = o.name, fmt.Sprintf("%s is different on %s", subject, humanize.And(odd))
	if len(shapes) == 2 {
		f.Title = fmt.Sprintf("%s differs between %s and %s", subject, all[0].Node, all[1].Node)
	}
	return f
}

func count(all []string, one string) (n int) {
	for _, s := range all {
		if s == one {
			n++
		}
	}
	return n
}

// difference describes how a definition differs from the most common one.
func difference(shape, usual string) string {
	switch {
	case shape == "":
		return "missing"
	case usual == "":
		return "only here"
	}
	here, there := strings.Split(shape, "\n"), strings.Split(usual, "\n")
	var out []string
	for _, l := range here {
		if !slices.Contains(there, l) {
			out = append(out, "has "+l)
		}
	}
	for _, l := range there {
		if !slices.Contains(here, l) {
			out = append(out, "lacks "+l)
		}
	}
	if len(out) == 0 {
		return "the order of its columns differs"
	}
	return humanize.Some(out)
}
