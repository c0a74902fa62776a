package demo

import (
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/demo/answer"
	"github.com/galeratop/galeratop/internal/demo/group"
	"github.com/galeratop/galeratop/model"
)

func FuzzAnyStatementIsAnsweredOrRefused(f *testing.F) {
	for _, flavour := range []model.Flavour{group.MariaDB, group.PXC} {
		for _, sql := range statementsOf(flavour) {
			f.Add(sql)
		}
	}
	f.Add("SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=1'")
	f.Add("SELECT SUM(1) OVER (), x'a', @@ FROM x.y WHERE a IN (1 AND LIKE ORDER BY 1 LIMIT 0")
	f.Add("KILL QUERY ID 1")
	o := Options{}
	_ = o.defaults()
	e := o.simulate(time.Unix(1_790_000_000, 0), func(*group.Node) string { return "10.0.0.1:3306" })
	f.Fuzz(func(t *testing.T, sql string) {
		s := &answer.Session{Node: e.Nodes[0], Thread: &group.Thread{Node: e.Nodes[0], Opened: group.NoTransaction}}
		if result, err := s.Answer(sql); (result == nil) == (err == nil) {
			t.Errorf("%q: %v, %v", sql, result, err)
		}
	})
}
