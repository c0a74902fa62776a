package collector

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/collector/db"
)

func TestARowIsReadAgainByItsThreadInEveryForm(t *testing.T) {
	for _, st := range []*db.Statement{db.ThreadsOf([]uint64{7, 8}), db.TransactionsOf([]uint64{7, 8})} {
		for _, f := range st.Forms {
			if !strings.Contains(f.SQL, " IN (7,8) ") || strings.Contains(f.SQL, "<>") {
				t.Errorf("%s: %s", st.Name, f.SQL)
			}
		}
	}
	if strings.Contains(db.Processes.Forms[0].SQL, "IN (7,8)") {
		t.Error("the statement of the pollers was changed")
	}
}

func TestAProcessKnowsItsOwnConnections(t *testing.T) {
	o := db.OwnThreads{Of: make(map[string][]uint64)}
	o.Add("a", 1)
	o.Add("a", 2)
	o.Add("b", 1)
	o.Remove("a", 1)
	o.Remove("a", 9)
	o.Remove("b", 1)
	if got := o.List("a"); len(got) != 1 || got[0] != 2 || len(o.Of) != 1 {
		t.Errorf("%v", o.Of)
	}
}
