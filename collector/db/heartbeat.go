package db

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// A tool such as pt-heartbeat keeps writing the time to a heartbeat table on the source, so a replica's copy shows how
// old its data is.

// beatTables finds heartbeat tables among the open ones. A search of information_schema would visit each schema, and
// have the server log an error for a directory such as lost+found.
var beatTables = &Statement{
	Name: "heartbeat tables",
	Forms: []Form{{
		SQL: "SHOW OPEN TABLES LIKE 'heartbeat'", ByName: true, Columns: []string{"Database"},
	}},
}

const (
	heartbeatSearchInterval = 10 * time.Minute
	maxHeartbeatTables      = 3
)

// heartbeats caches the tables that a session has found.
type heartbeats struct {
	searched time.Time
	schemas  []string
}

// readBeats reads any heartbeat tables. They are optional, so server errors are ignored.
func (s *Session) readBeats(ctx context.Context, sample *model.Sample) error {
	if time.Since(s.beats.searched) > heartbeatSearchInterval {
		s.beats = heartbeats{searched: time.Now()}
		find := *beatTables
		find.Row = func(_ *model.Sample, r Row) {
			if len(s.beats.schemas) < maxHeartbeatTables {
				s.beats.schemas = append(s.beats.schemas, r.Text(0, 64))
			}
		}
		if err := s.Ask(ctx, &find, sample, 0); Broken(err) {
			return err
		}
	}
	for _, schema := range slices.Clone(s.beats.schemas) {
		switch err := s.Ask(ctx, beatsIn(schema), sample, 0); {
		case Broken(err):
			return err
		case IsServerError(err, NoSuchObject...):
			s.beats.schemas = slices.DeleteFunc(s.beats.schemas, func(o string) bool { return o == schema })
		}
	}
	return nil
}

// beatsIn reads one schema's table, with a short timeout in case it is locked.
func beatsIn(schema string) *Statement {
	columns := []string{"server_id", "ts", "here", "utc"}
	sql := "server_id, ts, NOW(6) AS here, UTC_TIMESTAMP(6) AS utc FROM " + quote.Name(schema) + ".heartbeat ORDER BY ts DESC LIMIT 20"
	return &Statement{
		Name: "heartbeats",
		Forms: []Form{
			{Flavours: []model.Flavour{model.FlavourMariaDB}, SQL: "SET STATEMENT max_statement_time = 1 FOR SELECT " + sql, Columns: columns},
			{Flavours: MySQLFamily, SQL: "SELECT /*+ MAX_EXECUTION_TIME(1000) */ " + sql, Columns: columns},
		},
		Row: func(s *model.Sample, r Row) {
			written, ok := timeOf(r.Raw(1))
			here, ok2 := timeOf(r.Raw(2))
			utc, ok3 := timeOf(r.Raw(3))
			if id := r.Num(0); id.Known && ok && ok2 && ok3 {
				s.Slow.Replication.Beats = append(s.Slow.Replication.Beats, model.Heartbeat{Server: id.V, Written: written, Age: ageOf(written, here, utc)})
			}
		},
	}
}

// clockSlack is how far ahead the writer's clock may be.
const clockSlack = time.Minute

// ageOf reads the timestamp as server time or UTC (pt-heartbeat --utc), whichever gives the smaller valid age: the
// wrong one is hours old or in the future.
func ageOf(written, here, utc time.Time) time.Duration {
	a, b := here.Sub(written), utc.Sub(written)
	if a < -clockSlack || b >= -clockSlack && b < a {
		a = b
	}
	return max(a, 0)
}

// timeOf parses a timestamp from a DATETIME or text column.
func timeOf(text string) (time.Time, bool) {
	t, err := time.Parse("2006-01-02 15:04:05", strings.Replace(text, "T", " ", 1))
	return t, err == nil
}
