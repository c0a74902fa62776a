package verify

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

// members are three nodes that have been one group for a day.
func members() []*server {
	out := three()
	for _, s := range out {
		s.node.Sample = &model.Sample{
			Server: model.Server{UUID: "uuid of " + s.node.Name},
			Status: model.Status{ClusterStatus: model.Primary, ClusterStateUUID: "group", ConfID: model.N(7), Uptime: model.N(86400)},
		}
	}
	return out
}

// orders is a table with a key.
func orders(servers []*server) *table {
	t := &table{name: name{"shop", "orders"}, servers: servers, columns: []string{"id"}, key: &index{name: "PRIMARY", columns: []string{"id"}}}
	for range servers {
		t.defs = append(t.defs, &definition{kind: "BASE TABLE", created: "2026-12-21", columns: []column{{name: "id", kind: "int"}}})
	}
	return t
}

// begun returns the comparison of a table, resumed from a checkpoint.
func begun(servers []*server, from *Checkpoint) *tableRun {
	r := &run{Options: Options{From: from}, servers: servers, began: time.Now(), result: &Result{}}
	r.resume()
	t := orders(servers)
	return &tableRun{run: r, t: t, tableHash: t.fingerprint(), result: &Table{}}
}

// left returns a checkpoint after row 500, round-tripped through JSON.
func left(t *testing.T) *Checkpoint {
	t.Helper()
	var out Checkpoint
	w := begun(members(), nil)
	w.Save = func(m *Checkpoint) {
		text, err := json.Marshal(m)
		if err == nil {
			err = json.Unmarshal(text, &out)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	w.count(500)
	w.checkpoint(key{"500"}, false)
	return &out
}

func TestAComparisonResumesAtItsCheckpoint(t *testing.T) {
	if p := begun(members(), left(t)).resumePoint(); p.Rows != 500 || !slices.Equal(p.After, key{"500"}) {
		t.Errorf("%+v", p)
	}
}

func TestNothingIsResumedOnceTheClusterOrTheTableChanged(t *testing.T) {
	for what, change := range map[string]func(*Checkpoint, []*server) []*server{
		"a node left and came back": func(_ *Checkpoint, s []*server) []*server { s[0].node.Sample.Status.ConfID = model.N(9); return s },
		"a server was started":      func(_ *Checkpoint, s []*server) []*server { s[1].node.Sample.Status.Uptime = model.N(0); return s },
		"another server answers":    func(_ *Checkpoint, s []*server) []*server { s[2].node.Sample.Server.UUID = "new"; return s },
		"a node is missing":         func(_ *Checkpoint, s []*server) []*server { return s[:2] },
		"it is days ago":            func(m *Checkpoint, s []*server) []*server { m.At = m.At.Add(-48 * time.Hour); return s },
	} {
		m := left(t)
		if p := begun(change(m, members()), m).resumePoint(); p.Rows > 0 {
			t.Errorf("%s: %+v", what, p)
		}
	}
	for what, change := range map[string]func(*table){
		"a column was added on one node": func(t *table) { t.defs[2].columns = append(t.defs[2].columns, column{name: "a"}) },
		"it was emptied":                 func(t *table) { t.defs[0].created = "2026-12-22" },
		"another index is used":          func(t *table) { t.key = &index{name: "other", columns: []string{"id"}} },
	} {
		w := begun(members(), left(t))
		change(w.t)
		w.tableHash = w.t.fingerprint()
		if p := w.resumePoint(); p.Rows > 0 {
			t.Errorf("%s: %+v", what, p)
		}
	}
}

func TestOnlyEqualRangesAreCheckpointed(t *testing.T) {
	for what, doubt := range map[string]func(*tableRun){
		"rows that still have to be looked at": func(w *tableRun) { w.suspects = []*suspect{{}} },
		"rows that differ":                     func(w *tableRun) { w.result.Examples = []Row{{}} },
		"rows written all the time":            func(w *tableRun) { w.moving = 1 },
		"rows that could not be read":          func(w *tableRun) { w.missed("some") },
		"a server that was left out":           func(w *tableRun) { w.servers[1].excluded = "it does not answer" },
	} {
		w := begun(members(), left(t))
		doubt(w)
		if w.checkpoint(key{"900"}, false); !slices.Equal(w.resumePoint().After, key{"500"}) {
			t.Errorf("%s: the next comparison begins after %v", what, w.resumePoint().After)
		}
	}
}
