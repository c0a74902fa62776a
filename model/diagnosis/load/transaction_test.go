package load

import (
	"slices"
	"testing"
	"time"

	"github.com/galeratop/galeratop/internal/testkit/modeltest"
	"github.com/galeratop/galeratop/model"
)

func TestNobodySleepsInATransactionForLongerThanItIsOpen(t *testing.T) {
	n := modeltest.Synced("db1", "db1")
	n.Sample.At = modeltest.Noon
	n.Sample.Processes.Rows = []model.Process{{ID: 7, User: "app", Command: "Sleep", Time: 11 * time.Second}}
	n.Sample.Slow.Transactions = &model.Transactions{Reading: model.Reading{At: modeltest.Noon.Add(-2 * time.Second)}, Rows: []model.Transaction{{Thread: 7, Age: 8 * time.Second, Modified: 1}}}
	if got := slices.Collect(clientTransactions(n)); len(got) != 1 || got[0].Age != 11*time.Second {
		t.Errorf("%+v", got)
	}
}
