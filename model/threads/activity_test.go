package threads

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestSessionsAreCountedByWhatTheyWaitFor(t *testing.T) {
	var rows []model.Process
	for i, state := range []string{"Updating", "Sending data", "Waiting for certification", "Waiting for table flush"} {
		rows = append(rows, model.Process{ID: uint64(i + 1), User: "app", Host: "web1", Command: "Query", State: state})
	}
	for name, c := range map[string]struct {
		list              model.Processes
		running, rowWaits int64
		want              Load
	}{
		"whole":   {model.Processes{Rows: rows}, 5, 1, Load{1, 2, 1}},
		"cut":     {model.Processes{Rows: rows, Left: 900}, 901, 700, Load{0, 800, 100}},
		"no list": {model.Processes{OwnOnly: true}, 51, 30, Load{20, 30, 0}},
	} {
		n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{Processes: c.list}}
		n.Sample.Status.ThreadsRunning, n.Sample.Status.RowLockWaits = model.N(c.running), model.N(c.rowWaits)
		if got, known := LoadOf(n); got != c.want || !known {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
