package db_test

import (
	"database/sql"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/testkit/actiontest"
	"github.com/galeratop/galeratop/internal/testkit/lab/cluster"
	"github.com/galeratop/galeratop/internal/testkit/tier"
	"github.com/galeratop/galeratop/model"
)

func TestSummariesCountWhatAClientDid(t *testing.T) {
	tier.Nightly(t, tier.On105, tier.On118, tier.OnOtherLTS)
	c := cluster.Start(t, 1, cluster.WithPerformanceSchema(), cluster.WithOption("userstat", "ON"))
	actiontest.Must(t, c.Node(1).Exec(t.Context(), "CREATE DATABASE who", "CREATE TABLE who.`a b` (id INT PRIMARY KEY, n INT)",
		"CREATE PROCEDURE who.fill() INSERT INTO who.`a b` SELECT seq, IF(seq = 1, SLEEP(0.2), 0) FROM who.seq_1_to_50",
		"CREATE USER `Lab`@'%' IDENTIFIED BY 'x'", "GRANT ALL ON who.* TO `Lab`@'%'"))
	client, err := sql.Open("mysql", "Lab:x@tcp("+c.Addresses()[0]+")/who")
	actiontest.Must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	for _, statement := range []string{"CALL fill()", "UPDATE `a b` SET n = 1", "DO 1"} {
		_, err = client.ExecContext(t.Context(), statement)
		actiontest.Must(t, err)
	}
	cfg, err := mysql.ParseDSN("lab:lab@tcp(" + c.Addresses()[0] + ")/")
	actiontest.Must(t, err)
	s, err := db.Open(t.Context(), cfg)
	actiontest.Must(t, err)
	t.Cleanup(s.Close)
	for source, flag := range map[model.SummarySource]model.Flag{model.SummaryPerfSchema: model.On, model.SummaryUserstat: model.Off} {
		s.Server.PerfSchema = flag
		var sample model.Sample
		for _, st := range []*db.Statement{db.ByAccount, db.ByHost, db.BySchema, db.ByTable} {
			actiontest.Must(t, s.AskAll(t.Context(), st, &sample, st.Cadence.Rows))
			if got := *sample.Slow.Summary(st.Subject); got.Source != source {
				t.Fatalf("%s is not from %s: %+v", st.Name, source, got)
			}
		}
		checkSummaries(t, &sample.Slow)
	}
}

func checkSummaries(t *testing.T, s *model.Slow) {
	t.Helper()
	account, schema := model.Who{Name: "Lab"}, model.Who{Name: "who"} // the console's own account is lab
	table := model.Who{Name: "who", Table: "a b"}
	for _, work := range []model.Work{s.ByAccount.Work[account], s.BySchema.Work[schema], s.ByTable.Work[table]} {
		if work[model.FigureChanged].V != 100 || work[model.FigureRead].V < 50 {
			t.Errorf("%s: %+v", s.ByAccount.Source, work)
		}
	}
	idle := model.Clients{Connections: 1}
	if s.ByAccount.Work[account][model.FigureTime].V < 0.2 || s.ByAccount.Clients[account] != idle || s.BySchema.Clients[schema] != idle {
		t.Errorf("by account %+v, by schema %+v", s.ByAccount, s.BySchema)
	}
	for host := range s.ByHost.Clients {
		if _, counted := s.ByHost.Work[host]; !counted {
			t.Errorf("%q is not among %+v", host.Name, s.ByHost.Work)
		}
	}
}
