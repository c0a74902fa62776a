package dialect

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/model"
)

// This file knows the statements that only read, and yet can crash or hang some releases of a server. Every
// session asks it before it sends one. docs/trust.md lists these defects, and those that cannot be avoided.

// A Defect is a bug of MySQL or of Percona's servers, from their release notes.
type Defect struct {
	Ticket string

	trigger     string // a part of the statement
	prepared    bool   // only as a prepared statement
	perconaOnly bool
	releases    []span
}

// span is the releases from one on, and before the one with the fix.
type span struct{ from, fixed model.Release }

// EngineStatus prints InnoDB's transactions and its latest deadlock.
const EngineStatus = "SHOW ENGINE INNODB STATUS"

// defects are those that galeratop avoids.
var defects = []Defect{
	{Ticket: "PXC-2557", trigger: "SHOW GLOBAL STATUS", prepared: true, releases: []span{{50600, 50727}}},
	{Ticket: "PS-6150", trigger: EngineStatus, perconaOnly: true, releases: []span{{50600, 50729}, {80000, 80019}}},
	{Ticket: "PS-8589", trigger: EngineStatus, perconaOnly: true, releases: []span{{80030, 80031}}},
	{Ticket: "PS-7665", trigger: "performance_schema.metadata_locks", releases: []span{{80000, 80025}}},
	{Ticket: "PS-8975", trigger: ".TABLE_STATISTICS", perconaOnly: true, releases: []span{{80000, 80035}}},
	{Ticket: "PS-8975", trigger: ".INDEX_STATISTICS", perconaOnly: true, releases: []span{{80000, 80035}}},
}

// DefectOf returns the defect that a statement can meet on a server when it is sent as text, or nil.
func DefectOf(s *model.Server, sql string) *Defect { return find(s, sql, false) }

// DefectOfPrepared is Of for a prepared statement.
func DefectOfPrepared(s *model.Server, sql string) *Defect { return find(s, sql, true) }

func find(s *model.Server, sql string, prepared bool) *Defect {
	if s.Flavour == model.FlavourMariaDB {
		return nil
	}
	for i := range defects {
		d := &defects[i]
		if d.prepared && !prepared {
			continue
		}
		if d.affects(s) && strings.Contains(sql, d.trigger) {
			return d
		}
	}
	return nil
}

func (d *Defect) affects(s *model.Server) bool {
	percona := s.Flavour == model.FlavourPXC || strings.Contains(s.Comment, "Percona")
	holds := func(r span) bool { return s.Release >= r.from && s.Release < r.fixed }
	return (percona || !d.perconaOnly) && slices.ContainsFunc(d.releases, holds)
}
