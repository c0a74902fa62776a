package topsql

import (
	"cmp"
	"slices"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

// By is a way to group threads other than by statement.
type By uint8

// The groupings.
const (
	ByAccount By = iota
	ByHost
	BySchema
	ByTable
)

func (by By) String() string { return [...]string{"account", "host", "schema", "table"}[by] }

// Subject returns the summary that servers may have for the grouping.
func (by By) Subject() model.Subject {
	return [...]model.Subject{model.SubjectByAccount, model.SubjectByHost, model.SubjectBySchema, model.SubjectByTable}[by]
}

// Sorter tells which groups a thread belongs to.
type Sorter struct {
	By     By
	tables map[string][]sqltext.Table // by statement
}

// connection returns the group that a connection counts for, whatever it runs. Tables have no connections.
func (s *Sorter) connection(p *model.Process) (who model.Who, ok bool) {
	switch s.By {
	case ByAccount:
		who.Name = p.User
	case ByHost:
		who.Name = model.WithoutPort(p.Host)
	case BySchema:
		who.Name = p.DB
	}
	return who, s.By != ByTable
}

// statement returns the groups that a running statement counts for: each table that it names, or each schema of those.
// One that names none counts for its connection's group.
func (s *Sorter) statement(p *model.Process) (all []model.Who) {
	if s.By == BySchema || s.By == ByTable {
		for _, t := range s.tablesOf(p.Query) {
			who := model.Who{Name: cmp.Or(t.Schema, p.DB)}
			if s.By == ByTable {
				who.Table = t.Name
			}
			all = lists.AppendNew(all, who)
		}
	}
	if all == nil {
		who, _ := s.connection(p)
		all = append(all, who)
	}
	return all
}

func (s *Sorter) tablesOf(query string) []sqltext.Table {
	const most = 1000
	tables, known := s.tables[query]
	if !known {
		if s.tables == nil || len(s.tables) >= most {
			s.tables = make(map[string][]sqltext.Table)
		}
		tables = sqltext.Tables(query)
		s.tables[query] = tables
	}
	return tables
}

// Has reports whether a thread counts for a group, as a connection or by its statement.
func (s *Sorter) Has(who model.Who, p *model.Process) bool {
	if own, ok := s.connection(p); ok && own == who {
		return p.Active() || p.Idle()
	}
	return p.Active() && slices.Contains(s.statement(p), who)
}
