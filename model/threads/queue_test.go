package threads

import (
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestEveryWaiterIsQueuedBehindItsRootBlocker(t *testing.T) {
	n := &model.Node{ID: "db1"}
	thread := func(id, by uint64, blocks int) Thread {
		out := Thread{Node: n, Process: &model.Process{ID: id, User: "app", Host: "h", Command: "Query"}, Blocks: blocks}
		if by != 0 {
			out.Wait = &model.LockWait{Waiter: id, Blocker: by}
		}
		return out
	}
	got := Queues([]Thread{
		thread(1, 0, 2), thread(2, 1, 1), thread(3, 2, 0), // a chain
		thread(4, 5, 1), thread(5, 4, 1), // a circle
		thread(6, 99, 0), // behind somebody who is not in the list
	})
	root := ThreadKey{"db1", 1}
	if len(got) != 2 || got[ThreadKey{"db1", 2}] != root || got[ThreadKey{"db1", 3}] != root {
		t.Errorf("%v", got)
	}
}
