package panes

import (
	"testing"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/sqltext"
	"github.com/galeratop/galeratop/model/threads"
)

func TestOnlyTheStatementsOfConsolesAreLeftOut(t *testing.T) {
	n := &model.Node{Sample: &model.Sample{Server: model.Server{User: "mon"}}}
	for _, c := range []struct {
		user, query string
		want        bool
	}{
		{"mon", "SHOW GLOBAL STATUS", true},
		{"mon", threads.CausalRead, true},
		{"mon", "SELECT id FROM shop.orders", false},
		{"colleague", threads.CausalRead, true},
		{"colleague", db.Status.Forms[0].SQL, true},
		{"app", "SHOW GLOBAL STATUS", false},
	} {
		p := &model.Process{ID: 7, User: c.user, Command: "Query", Query: c.query}
		if got := threads.OfConsole(p, n.Sample); got != c.want {
			t.Errorf("%s of %s: %t", c.query, c.user, got)
		}
	}
	if !sqltext.IsMonitoring(sqltext.Normalise(threads.CausalRead)) {
		t.Error("the digest of the causal read counts as the application's")
	}
}
