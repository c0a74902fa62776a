package schema

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/report/check"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

type (
	scan  = check.Check[*indexedScope]
	fault = check.Fault
)

// Checks lists all schema checks, most urgent first.
var Checks = slices.Concat(
	keyChecks, copyChecks, engineChecks, migrationChecks, foreignChecks, programChecks, partitionChecks, textChecks,
	indexChecks, sizeChecks,
)

// indexedScope is a Scope with table lookup by name.
type indexedScope struct {
	*Scope
	tables    map[string]*Table
	referring map[*Table][]*ForeignKey // by parent
}

func (s *indexedScope) table(name string) *Table { return s.tables[strings.ToLower(name)] }

// Run runs all checks over a schema.
func Run(s *Scope) []model.Finding {
	look := &indexedScope{s, make(map[string]*Table, len(s.Tables)), map[*Table][]*ForeignKey{}}
	for _, t := range s.Tables {
		look.tables[strings.ToLower(t.Name)] = t
	}
	for _, t := range s.Tables {
		for _, k := range t.Foreign {
			if p := look.parent(k); p != nil {
				look.referring[p] = append(look.referring[p], k)
			}
		}
	}
	return check.Run(Checks, look, s.Cluster, s.Name+".")
}

// perTable is eachTable for a check whose statements leave the key and the engine as they are. ddl calls these
// dangerous while Galera cannot replicate the table well, so its faults say what comes first.
func perTable(look func(*indexedScope, *Table) []fault) func(*indexedScope) []fault {
	return eachTable(func(s *indexedScope, t *Table) []fault {
		found := look(s, t)
		for i, f := range found {
			if s.Cluster && f.SQL != "" && (!replicated(t.Engine) || !t.keyed()) {
				const first = "First make it an InnoDB table with a primary key: until then, galeratop ddl refuses this."
				found[i].Do = append([]string{first}, f.Do...)
			}
		}
		return found
	})
}

// eachTable applies a check to each table.
func eachTable(look func(*indexedScope, *Table) []fault) func(*indexedScope) []fault {
	return func(s *indexedScope) []fault {
		out := make([]fault, 0, len(s.Tables)/8) // most have none
		for _, t := range s.Tables {
			out = append(out, look(s, t)...)
		}
		return out
	}
}

// qualified returns schema.object for display.
func (s *indexedScope) qualified(object string) string { return s.Name + "." + object }

// alter returns an ALTER TABLE statement, or "" if a name makes it unsafe to paste.
func (s *indexedScope) alter(t *Table, what string) string {
	sql := "ALTER TABLE " + quote.Name(s.Name, t.Name) + " " + what + ";"
	if t.Versioned { // with SET STATEMENT, the setting replicates along with the DDL
		sql = "SET STATEMENT system_versioning_alter_history=KEEP FOR " + sql
	}
	return check.Copyable(sql)
}

func quotedAll(names []string) string {
	out := make([]string, len(names))
	for i, n := range names {
		out[i] = quote.Name(n)
	}
	return strings.Join(out, ", ")
}
