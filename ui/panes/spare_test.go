package panes

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/statements"
)

func TestIdleThreadsBeyondTheLimitAreNotCountedTwice(t *testing.T) {
	rows := []model.Process{
		{ID: 1, User: "app", Host: "web1", Command: "Query"}, {ID: 2, User: "app", Host: "web1", Command: "Query"},
	}
	list := model.Processes{Rows: rows, Idle: 1800, Left: 1860}
	n := &model.Node{Link: model.LinkUp, Sample: &model.Sample{Processes: list}}
	n.Sample.Status.ThreadsRunning = model.N(63) // with the two rows, and the thread that asks
	if got := statements.NewBusy(&model.Snapshot{Nodes: []*model.Node{n}}).Unread; got != 60 {
		t.Errorf("%d threads are beyond the limit, want 60", got)
	}
}
