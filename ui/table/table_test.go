package table

import (
	"runtime"
	"testing"
	"weak"
)

func TestAShorterListLetsGoOfTheLongerOne(t *testing.T) {
	type row struct{ node string }
	list := &Table[row]{Prefs: &Prefs{}, Key: func(r *row) RowKey { return RowKey{Node: r.node} }}
	list.Set(make([]row, 10))
	old := weak.Make(&list.All[0])
	list.Set(make([]row, 9))
	runtime.GC()
	if old.Value() != nil {
		t.Error("the table keeps the earlier rows alive, and with them their snapshot")
	}
	runtime.KeepAlive(list)
}
