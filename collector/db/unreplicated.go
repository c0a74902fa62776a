package db

import (
	"context"
	"time"

	"github.com/galeratop/galeratop/collector/db/cost"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/symptom"
)

const systemSchemas = "('mysql','sys','performance_schema','information_schema')"

// tableWrites counts the write locks on tables, which only engines other than InnoDB take. Unlike information_schema,
// it needs no privilege on the tables and opens none. A read of seq_1_to_N takes one too, but no external one.
var tableWrites = &Statement{
	Name: "written tables",
	Forms: []Form{{
		PerfS: true, Columns: []string{"OBJECT_SCHEMA", "OBJECT_NAME", "writes"},
		SQL: `SELECT OBJECT_SCHEMA, OBJECT_NAME, COUNT_WRITE - COUNT_WRITE_EXTERNAL AS writes
 FROM performance_schema.table_lock_waits_summary_by_table
 WHERE OBJECT_SCHEMA NOT IN ` + systemSchemas + `
 AND COUNT_WRITE <> COUNT_WRITE_EXTERNAL AND COUNT_WRITE_EXTERNAL <> 0 ORDER BY writes DESC LIMIT %d`,
	}},
	Row: func(s *model.Sample, r Row) {
		addTally(s, model.Tally{Kind: model.TallyTable, Name: tableName(r, 0), Count: r.Num(2).V})
	},
}

// otherEngines opens every table that the account may see.
var otherEngines = &Statement{
	Name: "tables of other engines",
	Forms: []Form{{
		Flavours: []model.Flavour{model.FlavourMariaDB}, Columns: []string{"TABLE_SCHEMA", "TABLE_NAME", "ENGINE", "idle"},
		SQL: `SELECT TABLE_SCHEMA, TABLE_NAME, ENGINE,
 TIMESTAMPDIFF(SECOND, UPDATE_TIME, NOW()) AS idle FROM information_schema.TABLES
 WHERE TABLE_SCHEMA NOT IN ` + systemSchemas + `
 AND ENGINE IN ('MyISAM','Aria','MEMORY','CSV','ARCHIVE') ORDER BY UPDATE_TIME DESC LIMIT %d`,
	}},
	Row: func(s *model.Sample, r Row) {
		t := model.UnreplicatedTable{Name: tableName(r, 0), Engine: r.Text(2, 32)}
		if idle := r.Num(3); idle.Known {
			t.Written = time.Now().Add(-time.Duration(idle.V) * time.Second)
		}
		s.Slow.Tallies.Unreplicated = append(s.Slow.Tallies.Unreplicated, t)
	},
}

// readUnreplicated visits all tables only while writes seem to stay on the node, or as often as that is cheap.
func (s *Session) readUnreplicated(ctx context.Context, before tallyTotals, sample *model.Sample) error {
	m, counted := &s.tallies, s.Server.PerfSchema == model.On
	defer func() { sample.Slow.Tallies.TablesUnread = counted && m.totals[tableWrites] == nil }()
	admitted := symptom.KeepsWrites(sample)
	if !admitted && (counted || wroteMyISAM(sample)) {
		counts := map[string]int64{}
		err := s.Each(ctx, cost.TableCountsSQL, 2, func(r Row) { counts[r.Text(0, 64)] = r.Num(1).V })
		if err != nil {
			return err
		}
		admitted = m.walks.Admit(counts["Opened_table_definitions"], counts["Open_tables"], m.at)
	}
	if !admitted {
		m.totals[tableWrites] = before[tableWrites]
		sample.Slow.Tallies.Unreplicated = m.tables
		return nil
	}
	if err := s.askGrowth(ctx, []*Statement{tableWrites}, before, sample); err != nil {
		return err
	}
	return s.listUnreplicated(ctx, sample)
}

// wroteMyISAM reports, at the first reading of a connection, whether a member has ever written to MyISAM.
func wroteMyISAM(s *model.Sample) bool {
	if s.Slow.Tallies.Span > 0 || s.Counts == nil {
		return false
	}
	return s.Counts.WroteMyISAM && s.Status.Galera()
}

// listUnreplicated adds the tables of other engines while writes seem to stay on the node. It also lists them once
// after connecting if MyISAM was ever written, for writes that have just ended.
func (s *Session) listUnreplicated(ctx context.Context, sample *model.Sample) error {
	const relistAfter, most = symptom.StrayRemembered / 2, model.MostOtherTables
	m, out := &s.tallies, sample.Slow.Tallies
	wroteEarlier := wroteMyISAM(sample)
	tooSoon := s.full() || time.Since(m.listed) < relistAfter || time.Since(m.refused[otherEngines]) < askAgainAfter
	if tooSoon || !wroteEarlier && !symptom.KeepsWrites(sample) {
		out.Unreplicated = m.tables
		return nil
	}
	err := s.askBriefly(ctx, otherEngines, sample, most)
	if Broken(err) {
		return err
	}
	if err != nil {
		m.refuse(otherEngines, time.Now())
	}
	if m.tables = out.Unreplicated; !wroteEarlier {
		m.listed = time.Now()
	}
	return nil
}

// askBriefly gives a statement one second on a MariaDB server.
func (s *Session) askBriefly(ctx context.Context, st *Statement, sample *model.Sample, rows int) error {
	if err := s.Exec(ctx, TimeLimit(&s.Server, time.Second)); err != nil {
		return err
	}
	asked := s.Ask(ctx, st, sample, rows)
	if Broken(asked) {
		return asked
	}
	if err := s.Exec(ctx, TimeLimit(&s.Server, ServerTimeout)); err != nil {
		return err
	}
	s.pooled.SetPrivate(false) // the connection is as it was
	return asked
}
