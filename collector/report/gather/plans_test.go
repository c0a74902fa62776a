package gather

import (
	"io"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/galeratop/galeratop/collector/inspect"
	"github.com/galeratop/galeratop/collector/report/servers"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
)

func TestNoPlanIsAskedOfAReleaseThatExplainCanCrash(t *testing.T) {
	const query = "SELECT * FROM orders WHERE id IN (SELECT id FROM carts)"
	for release, want := range map[model.Release]int{100628: 0, 101115: 0, 101116: 1, 110805: 0, 110806: 1} {
		sample := &model.Sample{Server: model.Server{Flavour: model.FlavourMariaDB, Release: release}}
		sample.Processes.Rows = []model.Process{{ID: 7, Query: query}}
		logins := 0
		inspector := inspect.NewInspector(func(string) (*mysql.Config, error) { logins++; return nil, io.EOF })
		snapshot := &model.Snapshot{Nodes: []*model.Node{{ID: "db1", Link: model.LinkUp, Sample: sample}}}
		Plans(t.Context(), inspector, snapshot, []servers.Query{{Text: sqltext.Normalise(query)}})
		if logins != want {
			t.Errorf("release %d is asked %d times, want %d", release, logins, want)
		}
	}
}
