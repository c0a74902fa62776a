package verify

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/backoff"
	"github.com/galeratop/galeratop/model"
)

// position is a server's seqno and binary log position. GTIDs would not work: members of a MariaDB cluster may number
// transactions independently.
type position struct {
	seqno int64
	log   model.LogPosition // for its replicas; "" without a log
}

// feed is a replication channel whose source is also being compared.
type feed struct {
	connection string
	from       int
}

func (r *run) feeds(s *server) (out []feed) {
	links := s.node.Links()
	for i := range links {
		from := r.first.SourceOf(&links[i])
		for j, o := range r.servers {
			if from != nil && o.node.ID == from.ID && o != s {
				out = append(out, feed{links[i].Connection, j})
			}
		}
	}
	return out
}

// replica reports whether a server gets its rows by asynchronous replication rather than Galera.
func (r *run) replica(s *server) bool { return s.node.WithoutGalera() && len(r.feeds(s)) > 0 }

// group identifies the members whose seqnos are comparable. The sides of a split brain share a UUID but count
// independently.
func (r *run) group(s *server) string {
	side := slices.IndexFunc(r.first.Components, func(c model.Component) bool { return slices.Contains(c.Nodes, s.node.ID) })
	return s.node.Status().ClusterStateUUID + " " + strconv.Itoa(side)
}

func (r *run) seqno(ctx context.Context, s *server) (n int64, err error) {
	if s.node.WithoutGalera() {
		return 0, nil
	}
	err = r.query(ctx, s, "SHOW GLOBAL STATUS LIKE 'wsrep_last_committed'", 2, func(row db.Row) { n = row.Num(1).Or(0) })
	return n, err
}

// positions returns the current position of every server.
func (r *run) positions(ctx context.Context) ([]position, error) {
	out := make([]position, len(r.servers))
	feeding := make([]bool, len(r.servers))
	for _, s := range r.servers {
		for _, f := range r.feeds(s) {
			feeding[f.from] = true
		}
	}
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) (err error) {
		if out[i].seqno, err = r.seqno(ctx, s); err == nil && feeding[i] {
			err = r.ask(ctx, s, logEnd(&out[i].log))
		}
		return err
	})
	return out, err
}

// logEnd returns the query for the current binary log position.
func logEnd(to *model.LogPosition) *db.Statement {
	form := func(sql string, since, until model.Release) db.Form {
		return db.Form{Flavours: db.MySQLFamily, Since: since, Until: until, SQL: sql, ByName: true, Columns: []string{"File", "Position"}}
	}
	return &db.Statement{
		Name: "end of the binary log", Grant: "REPLICATION CLIENT",
		Forms: []db.Form{
			{
				Flavours: []model.Flavour{model.FlavourMariaDB}, Columns: []string{"File", "Position"},
				SQL: `SELECT MAX(IF(VARIABLE_NAME = 'BINLOG_SNAPSHOT_FILE', VARIABLE_VALUE, '')), MAX(IF(VARIABLE_NAME = 'BINLOG_SNAPSHOT_POSITION', VARIABLE_VALUE + 0, 0))
 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME IN ('BINLOG_SNAPSHOT_FILE', 'BINLOG_SNAPSHOT_POSITION')`,
			},
			form("SHOW BINARY LOG STATUS", 80200, 0),
			form("SHOW MASTER STATUS", 0, 80200),
		},
		Start: func(*model.Sample) { *to = model.LogPosition{} },
		Row:   func(_ *model.Sample, r db.Row) { *to = model.LogPosition{File: r.Text(0, 256), Pos: r.Num(1).Or(0)} },
	}
}

// applied returns the query for a replica's executed source position per channel.
func applied(to map[string]model.LogPosition) *db.Statement {
	form := func(flavours []model.Flavour, since, until model.Release, sql, name, source string) db.Form {
		return db.Form{
			Flavours: flavours, Since: since, Until: until, SQL: sql, ByName: true,
			Columns: []string{name, "Relay_" + source + "_Log_File", "Exec_" + source + "_Log_Pos"},
		}
	}
	return &db.Statement{
		Name: "position of a replica", Grant: "REPLICATION CLIENT",
		Forms: []db.Form{
			form([]model.Flavour{model.FlavourMariaDB}, 0, 0, "SHOW ALL SLAVES STATUS", "Connection_name", "Master"),
			form(db.MySQLFamily, 80022, 0, "SHOW REPLICA STATUS", "Channel_Name", "Source"),
			form(db.MySQLFamily, 0, 80022, "SHOW SLAVE STATUS", "Channel_Name", "Master"),
		},
		Start: func(*model.Sample) {},
		Row: func(_ *model.Sample, r db.Row) {
			to[r.Text(0, 64)] = model.LogPosition{File: r.Text(1, 256), Pos: r.Num(2).Or(0)}
		},
	}
}

// reached reports whether every server has caught up with the positions in was.
func (r *run) reached(ctx context.Context, was []position) (bool, error) {
	group := map[string]int64{}
	for i, s := range r.servers {
		if id := r.group(s); s.excluded == "" && !s.node.WithoutGalera() {
			group[id] = max(group[id], was[i].seqno)
		}
	}
	has := make([]bool, len(r.servers))
	err := r.each(ctx, r.servers, func(ctx context.Context, i int, s *server) error {
		n, err := r.seqno(ctx, s)
		has[i] = n >= group[r.group(s)] || s.node.WithoutGalera()
		feeds := r.feeds(s)
		if err != nil || len(feeds) == 0 {
			return err
		}
		done := map[string]model.LogPosition{}
		err = r.ask(ctx, s, applied(done))
		for _, f := range feeds {
			has[i] = has[i] && (r.servers[f.from].excluded != "" || !done[f.connection].Before(was[f.from].log))
		}
		return err
	})
	for i, s := range r.servers {
		if s.excluded == "" && !has[i] {
			return false, err
		}
	}
	return true, err
}

// How long a difference must persist, depending on whether positions can prove that no write is in flight.
const (
	confirmWithPositions    = 2 * time.Second
	confirmWithoutPositions = 15 * time.Second // longer than maxLagSeconds
)

// confirmTime returns how long a difference between these servers must persist.
func (r *run) confirmTime(was []position) time.Duration {
	roots := map[string]bool{}
	for i, s := range r.servers {
		if s.excluded != "" {
			continue
		}
		if !s.node.WithoutGalera() {
			roots[r.group(s)] = true
		} else if !r.replica(s) {
			roots[strconv.Itoa(i)] = true
		}
		for _, f := range r.feeds(s) {
			if was[f.from].log.File == "" {
				return confirmWithoutPositions
			}
		}
	}
	if len(roots) > 1 { // a ring has none
		return confirmWithoutPositions
	}
	return confirmWithPositions
}

const catchUpTimeout = 10 * time.Second

// settle waits for writes in flight, and reports whether all servers have applied them.
func (r *run) settle(ctx context.Context) (bool, error) {
	was, err := r.positions(ctx)
	if err != nil {
		return false, err
	}
	backoff.Sleep(ctx, r.confirmTime(was))
	for begin := time.Now(); ; {
		has, err := r.reached(ctx, was)
		if has || err != nil || time.Since(begin) > catchUpTimeout || !backoff.Sleep(ctx, 100*time.Millisecond) {
			return has, err
		}
	}
}
