// Package check is what all checks of the health report have in common: a kind of fault with its reasons, and what one
// finding of it says. What is looked for is in schema and servers. Begin here.
package check

import (
	"cmp"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// Kind is one kind of fault.
type Kind struct {
	ID    string
	Name  string // of all its faults together: "Tables without a primary key"
	Level model.Level
	Why   string // what it does, in a cluster above all
	Group bool   // it matters only where servers are a cluster
}

// Check looks for one kind of fault in a T.
type Check[T any] struct {
	Kind
	Find func(T) []Fault
}

// Fault is one thing that was found.
type Fault struct {
	Object string      // what it is about
	Level  model.Level // where it is not the kind's own
	Title  string
	Proof  []model.Evidence
	Do     []string
	SQL    string
	Cost   string
}

// Fact is a piece of proof.
func Fact(node, variable, value string) model.Evidence {
	return model.Evidence{Node: node, Variable: variable, Value: value}
}

// Run runs checks; within is put before the names of their objects.
func Run[T any](checks []Check[T], of T, cluster bool, within string) []model.Finding {
	var out []model.Finding
	for i := range checks {
		c := &checks[i]
		if c.Group && !cluster {
			continue
		}
		for _, f := range c.Find(of) {
			out = append(out, printable(model.Finding{
				Rule: c.ID, About: within + f.Object, Level: cmp.Or(f.Level, c.Level), Kind: model.KindStanding,
				Title: f.Title, Evidence: f.Proof, Why: c.Why, Do: f.Do, SQL: f.SQL, Cost: f.Cost,
			}))
		}
	}
	return out
}

// Kinds are the kinds of checks.
func Kinds[T any](checks []Check[T]) []Kind {
	out := make([]Kind, len(checks))
	for i := range checks {
		out[i] = checks[i].Kind
	}
	return out
}

// IDs are those of checks.
func IDs[T any](checks []Check[T]) []string {
	out := make([]string, len(checks))
	for i := range checks {
		out[i] = checks[i].ID
	}
	return out
}

// printable has nothing that a terminal would obey: names are kept as the server has them, to be
// quoted in statements.
func printable(f model.Finding) model.Finding {
	const most = 400
	f.About, f.Title = model.Printable(f.About, most), model.Printable(f.Title, most)
	for i := range f.Evidence {
		e := &f.Evidence[i]
		e.Variable, e.Value = model.Printable(e.Variable, most), model.Printable(e.Value, most)
	}
	for i := range f.Do {
		f.Do[i] = model.Printable(f.Do[i], most)
	}
	return f
}

// Copyable is a statement, unless it has what a terminal or a client would obey.
func Copyable(sql string) string {
	if sql != model.Printable(sql, 0) || strings.ContainsRune(sql, '\\') {
		return ""
	}
	return sql
}
