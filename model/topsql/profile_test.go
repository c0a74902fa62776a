package topsql

import (
	"strings"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestALongCallCountsOnce(t *testing.T) {
	w := newTopWorld([]string{"db1"}, nil)
	w.call("db1", "CALL `report` ( )", 1, time.Second)
	for second := range 22 {
		switch second {
		case 2:
			w.run("db1", 7, "SELECT SUM(a) FROM orders")
		case 14:
			w.stop()
			w.call("db1", "CALL `report` ( )", 1, 12*time.Second)
		}
		w.second()
	}
	var total time.Duration
	for _, r := range w.top.Rows(false) {
		total += r.All.Total
	}
	if total != 12*time.Second {
		t.Error(total)
	}
}

func TestStatementsInOneCutDigestAreToldApart(t *testing.T) {
	start := "select " + strings.Repeat("customer_attribute, ", 80)
	forms := []string{start + "id from a", start + "id from a", start + "id from a", start + "id from b"}
	w := newTopWorld([]string{"db1"}, nil)
	w.change = func(n *model.Node) {
		p := &model.Profile{}
		for i, form := range forms {
			call := model.Call{Form: form, Whole: true, Process: model.Process{ID: 7, User: "app", Query: form}}
			at := w.at.Add(time.Duration(i-3) * time.Second / 4)
			p.Moments = append(p.Moments, model.Moment{At: at, Calls: []model.Call{call}})
		}
		n.Sample.Slow.Profile = p
	}
	for range 26 {
		w.call("db1", start[:900]+"...", 4, time.Second/4)
		w.second()
	}
	rows := w.top.Rows(false)
	if len(rows) != 2 || rows[0].Text != forms[0] || !rows[0].Whole {
		t.Fatalf("%+v", rows)
	}
	if n := rows[0].All; n.Share.V != 0.75 || n.Margin.V == 0 || n.Rate.Known {
		t.Errorf("an estimate passes for a count: %+v", n)
	}
}
