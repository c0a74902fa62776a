package db

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/model"
)

func TestARollbackGetsItsSpeedAndAPreparedTransactionIsNone(t *testing.T) {
	for withoutThread, want := range map[int64][]model.Rollback{
		5000: {{Thread: 7, Rows: 8000, PerSecond: 500}},
		3000: {{Thread: 7, Rows: 8000, PerSecond: 500}, {Rows: 3000, PerSecond: 1000}},
	} {
		var memory rollbackMemory
		read := func(second, aborted, orphaned int64) *model.Transactions {
			list := &model.Transactions{Rows: []model.Transaction{
				{Thread: 7, State: "ROLLING BACK", Modified: aborted},
				{State: "RUNNING", Modified: orphaned},
				{Thread: 8, State: "RUNNING"},
			}}
			memory.note(list, time.Unix(second, 0))
			return list
		}
		read(0, 9000, 5000)
		if got := read(2, 8000, withoutThread); !slices.Equal(got.Rollbacks, want) || len(got.Rows) != 2 {
			t.Errorf("want %v beside two rows, got %+v", want, got)
		}
	}
}
